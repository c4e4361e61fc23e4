using System.Buffers;
using Ambry.Gateway.Limits;
using Ambry.S3.Xml;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Pipeline;

/// <summary>Sends documents, with their length.</summary>
internal static class ResponseDocuments
{
    public const string ContentType = "application/xml";

    /// <summary>Not asynchronous, so that a wait for the client keeps neither the document nor its buffer.</summary>
    public static Task WriteAsync(S3Call call, int status, IXmlDocument document)
    {
        using var buffer = new DocumentBuffer();
        document.WriteTo(new XmlOutput(buffer));
        return WriteAsync(call, status, buffer.Written);
    }

    /// <summary>Sends an already serialised document. It is copied before this method returns.</summary>
    public static Task WriteAsync(
        S3Call call, int status, ReadOnlyMemory<byte> document, string contentType = ContentType)
    {
        var response = call.Http.Response;
        if (call.IsKeptAlive)
        {
            // The status and the declaration are already sent.
            document = document[XmlOutput.Declaration.Length..];
        }
        else
        {
            response.StatusCode = status;
            response.ContentType = contentType;
            response.ContentLength = document.Length;
        }

        // Once the response has started, the server takes the bytes without buffering them twice.
        var starting = response.StartAsync(call.Aborted);
        return starting.IsCompletedSuccessfully
            ? SendAsync(call, document.Span)
            : SendWhenStartedAsync(call, starting, document.ToArray());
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

    private static async Task SendWhenStartedAsync(S3Call call, Task starting, byte[] document)
    {
        await starting;
        await SendAsync(call, document);
    }

    private static Task SendAsync(S3Call call, ReadOnlySpan<byte> document)
    {
        var output = call.Http.Response.BodyWriter;
        RequestShares.NoteAnswer(call, document.Length);
        output.Write(document);
        call.BytesSent += document.Length;
        return output.FlushAsync(call.Aborted).AsTask();
    }
}
