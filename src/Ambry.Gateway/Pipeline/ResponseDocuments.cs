using Ambry.S3.Xml;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Pipeline;

/// <summary>Sends documents, with their length.</summary>
internal static class ResponseDocuments
{
    public const string ContentType = "application/xml";

    public static async Task WriteAsync(S3Call call, int status, IXmlDocument document)
    {
        using var buffer = new DocumentBuffer();
        document.WriteTo(new XmlOutput(buffer));
        await WriteAsync(call, status, buffer.Written);
    }

    /// <summary>Sends an already serialised document.</summary>
    public static async Task WriteAsync(
        S3Call call, int status, ReadOnlyMemory<byte> document, string contentType = ContentType)
    {
        var response = call.Http.Response;
        if (call.IsKeptAlive)
        {
            // The status and the declaration are already sent.
            var rest = document[XmlOutput.Declaration.Length..];
            await response.BodyWriter.WriteAsync(rest, call.Aborted);
            call.BytesSent += rest.Length;
            return;
        }

        response.StatusCode = status;
        response.ContentType = contentType;
        response.ContentLength = document.Length;
        await response.BodyWriter.WriteAsync(document, call.Aborted);
        call.BytesSent += document.Length;
    }

    /// <summary>
    /// Sends a response without a body. A 200 gets an explicit length, or clients would wait for a body.
    /// </summary>
    public static Task WriteEmptyAsync(S3Call call, int status)
    {
        call.Http.Response.StatusCode = status;
        if (status is not (StatusCodes.Status204NoContent or StatusCodes.Status304NotModified))
        {
            call.Http.Response.ContentLength = 0;
        }

        return Task.CompletedTask;
    }
}
