using Ambry.Protocol;
using Microsoft.AspNetCore.Http;

namespace Ambry.Handles;

/// <summary>The state of one handle API request. One thread at a time.</summary>
internal sealed class HandleCall(HttpContext http, string requestId)
{
    public HttpContext Http { get; } = http;

    public string RequestId { get; } = requestId;

    public HandleRoute Route { get; set; }

    /// <summary>The request's effective fields; for a signed URL, only the signed ones.</summary>
    public HandleFields Fields { get; set; } = HandleFields.FromHeaders(new HeaderDictionary());

    /// <summary>The upload size limit of a signed URL; null when none applies.</summary>
    public long? UploadBytesMax { get; set; }

    /// <summary>The blob that the request has changed, and the size of a new one.</summary>
    public (BlobId Id, long SizeBytes)? Changed { get; set; }

    public long BytesSent { get; set; }

    public string Operation { get; set; } = "-";

    public bool IsHead => HttpMethods.IsHead(Http.Request.Method);

    public CancellationToken Aborted => Http.RequestAborted;
}
