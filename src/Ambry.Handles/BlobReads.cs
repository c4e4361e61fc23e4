using System.Globalization;
using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.Router;
using Ambry.S3.Conditions;
using Ambry.S3.Names;
using Microsoft.AspNetCore.Http;

namespace Ambry.Handles;

/// <summary>
/// GET and HEAD of a blob and of its metadata. The first block is read before 200 is sent; a later failure can only
/// abort the connection. Thread safe.
/// </summary>
internal sealed class BlobReads(IBlobRouter router, BlobLookup lookup, BlobHeaders headers)
{
    public async Task GetInfoAsync(HandleCall call)
    {
        var blob = await lookup.FindAsync(call);
        BlobHeaders.ApplyInfo(call, blob);
        headers.ApplyCaching(call, blob);
    }

    public async Task GetUserMetadataAsync(HandleCall call)
    {
        var blob = await lookup.FindAsync(call);
        BlobHeaders.ApplyUserMetadata(call, blob);
        headers.ApplyCaching(call, blob);
    }

    public async Task GetAsync(HandleCall call)
    {
        var blob = await lookup.FindAsync(call);
        if (IsUnchanged(call, blob))
        {
            call.Http.Response.StatusCode = StatusCodes.Status304NotModified;
            headers.ApplyCaching(call, blob);
            return;
        }

        var range = RangeOf(call, blob);
        if (call.IsHead || range.Length == 0)
        {
            Apply(call, blob, range);
            return;
        }

        var opened = await router.OpenReadAsync(blob.Id, range.Offset, range.Length, blob.Scope, call.Aborted);
        if (opened.Error != RouterError.None)
        {
            throw await lookup.ExplainAsync(blob.Id, opened.Error, call.Aborted);
        }

        await using var reader = ObjectReader.Of(opened.Reader!);
        var block = await reader.ReadAsync(call.Aborted);
        Apply(call, blob, range);
        var sender = new ContentSender(call.Http, TimeProvider.System);
        try
        {
            await sender.SendAsync(reader, block, range.Length, call.Aborted);
        }
        finally
        {
            call.BytesSent = sender.SentBytes;
        }
    }

    private static bool IsUnchanged(HandleCall call, FoundBlob blob) =>
        S3Dates.TryParseHttp(call.Http.Request.Headers.IfModifiedSince.ToString(), out var since)
        && blob.BlobMetadata.CreatedAt.ToUnixTimeSeconds() <= since.ToUnixTimeSeconds();

    private static ByteRange RangeOf(HandleCall call, FoundBlob blob)
    {
        long size = blob.Properties.SizeBytes;
        var request = call.Http.Request.Headers;

        // Blobs have no ETags, so only a date can match If-Range.
        bool isSame = IfRange.Permits(request.IfRange.ToString(), "\0", blob.BlobMetadata.CreatedAt);

        // Content-Range cannot describe an empty range, so such a blob is sent whole.
        bool isResolved = size == 0 && bool.TryParse(request[HandleHeaders.ResolveEmptyRange], out bool isOn) && isOn;
        var range = RangeHeader.Parse(isSame && !isResolved ? request.Range.ToString() : null, size);
        return range.Kind != ByteRangeKind.Unsatisfiable
            ? range
            : throw new HandleException(HandleFault.RangeNotSatisfiable, "The blob has no such bytes.")
            {
                Headers = [new("Content-Range", string.Create(CultureInfo.InvariantCulture, $"bytes */{size}"))],
            };
    }

    private void Apply(HandleCall call, FoundBlob blob, ByteRange range)
    {
        BlobHeaders.ApplyInfo(call, blob);
        headers.ApplyContent(call, blob);
        var response = call.Http.Response;
        response.ContentLength = range.Length;
        if (range.Kind == ByteRangeKind.Single)
        {
            response.StatusCode = StatusCodes.Status206PartialContent;
            response.Headers.ContentRange = string.Create(
                CultureInfo.InvariantCulture,
                $"bytes {range.Offset}-{range.Offset + range.Length - 1}/{blob.Properties.SizeBytes}");
        }
    }
}
