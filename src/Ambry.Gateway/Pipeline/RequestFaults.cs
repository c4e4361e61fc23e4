using Ambry.S3.Errors;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Ambry.Gateway.Pipeline;

/// <summary>Distinguishes client errors from server errors.</summary>
internal static class RequestFaults
{
    /// <summary>Whether the client has disconnected.</summary>
    public static bool IsClientGone(Exception exception, HttpContext http) => exception switch
    {
        ConnectionResetException or ConnectionAbortedException => true,
        OperationCanceledException or IOException => http.RequestAborted.IsCancellationRequested,
        _ => false,
    };

    /// <summary>Converts a client error to an S3 error; null for a server error.</summary>
    public static S3Exception? ToS3Exception(Exception exception) => exception switch
    {
        S3Exception fault => fault,

        // The body arrived too slowly. SDKs retry on this code, but not on 408.
        BadHttpRequestException { StatusCode: StatusCodes.Status408RequestTimeout } => Closing(S3Errors.RequestTimeout),
        BadHttpRequestException { StatusCode: StatusCodes.Status413PayloadTooLarge } =>
            Closing(S3Errors.EntityTooLarge),
        BadHttpRequestException => Closing(S3Errors.IncompleteBody),
        _ => null,
    };

    /// <summary>Logs a server error and returns the error for the client, which reveals no path or host.</summary>
    public static S3Exception LogServerError(Exception exception, ILogger logger, string requestId, string operation)
    {
        if (exception is IOException)
        {
            // A leaderless shard or a failing disk: a retry may succeed.
            Log.Unavailable(logger, requestId, operation, exception.Message);
            return exception.InnerException is S3Exception shown && shown.Error == S3Errors.ServiceUnavailable
                ? shown
                : new S3Exception(S3Errors.ServiceUnavailable);
        }

        Log.InternalError(logger, exception, requestId, operation);
        return new S3Exception(S3Errors.InternalError);
    }

    private static S3Exception Closing(S3Error error) => new(error) { Headers = [new("Connection", "close")] };
}
