using Ambry.S3.Errors;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;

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

    private static S3Exception Closing(S3Error error) => new(error) { Headers = [new("Connection", "close")] };
}
