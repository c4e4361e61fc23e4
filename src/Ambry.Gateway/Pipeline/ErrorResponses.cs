using Ambry.Gateway.Websites;
using Ambry.S3.Errors;
using Ambry.S3.Xml;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Pipeline;

/// <summary>
/// Writes errors: status, headers and the document that SDKs switch on. HEAD and 304 carry no document. Called only
/// before the response has started, or during keep-alive, when only the document can report the error.
/// </summary>
internal sealed class ErrorResponses(GatewayOptions options, Action<S3Call> applyStandardHeaders)
{
    public async Task WriteAsync(S3Call call, S3Exception exception)
    {
        call.ErrorCode = exception.Error.Code;
        if (call.IsKeptAlive)
        {
            await ResponseDocuments.WriteAsync(call, exception.Error.Status, Describe(call, exception));
            return;
        }

        var response = call.Http.Response;
        response.Clear();
        applyStandardHeaders(call);
        foreach (var header in exception.Headers)
        {
            response.Headers[header.Key] = header.Value;
        }

        // SDKs that signed for another region learn the right one from this header.
        if (exception.Error.Status is StatusCodes.Status400BadRequest or StatusCodes.Status403Forbidden)
        {
            response.Headers["x-amz-bucket-region"] = options.Region;
        }

        UnreadBody.CloseIfLong(call, options.DrainBytesMax);
        if (exception.Error.Status is StatusCodes.Status500InternalServerError
            or StatusCodes.Status503ServiceUnavailable)
        {
            response.Headers.RetryAfter = "1";
        }

        if (exception.Error.Status != StatusCodes.Status304NotModified)
        {
            // By default a CDN caches a 404 for minutes, and the object may exist a moment later.
            response.Headers.CacheControl = "no-store";
        }

        if (call.Http.Request.Method == HttpMethods.Head || exception.Error.Status == StatusCodes.Status304NotModified)
        {
            response.StatusCode = exception.Error.Status;
            return;
        }

        if (call.Website is null)
        {
            await WriteXmlAsync(call, exception);
        }
        else
        {
            await WebsiteErrorPage.WriteAsync(call, exception);
        }
    }

    private static Task WriteXmlAsync(S3Call call, S3Exception exception)
    {
        IXmlDocument document = call.IsControl
            ? new ControlErrorDocument(exception.Error.Code, exception.Message, call.Ids.RequestId)
            : Describe(call, exception);
        return ResponseDocuments.WriteAsync(call, exception.Error.Status, document);
    }

    private static ErrorDocument Describe(S3Call call, S3Exception exception) => new(
        exception.Error.Code,
        exception.Message,
        exception.Extras,
        call.Resource,
        call.Ids.RequestId,
        call.Ids.HostId);
}
