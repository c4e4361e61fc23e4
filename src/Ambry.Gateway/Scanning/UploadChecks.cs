using Ambry.Access;
using Ambry.Gateway.Encryption;
using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Errors;

namespace Ambry.Gateway.Scanning;

/// <summary>
/// Applies a bucket's upload check. The scanner always receives the whole plaintext of the future object, so a finding
/// cannot hide between parts or appends. A refusal is an S3Exception. Thread safe.
/// </summary>
internal sealed class UploadChecks(IObjectStore store, ObjectEncryption encryption, Scanners? scanners)
{
    private static readonly S3Error ContentRejected = new("ContentRejected", 403, "The content was rejected.");

    /// <summary>The store's own logs and reports are exempt: a client could put a signature into a key.</summary>
    public static bool AppliesTo(OperationCall call) =>
        call.Approved.HasSetting(BucketSettingNames.Scan) && call.Caller.Kind != PrincipalKind.LogDelivery;

    /// <summary>Returns the content as it must be stored.</summary>
    public static ObjectContent Through(ContentScan? scan, ObjectContent content) =>
        scan is null ? content : content with { Stream = scan.Through(content.Stream) };

    /// <summary>Returns null if the bucket has no check. The caller disposes the scan.</summary>
    public async ValueTask<ContentScan?> BeginAsync(OperationCall call, long? lengthBytes)
    {
        if (!AppliesTo(call) || await ScanRule.FindAsync(store, call.Approved, call.Aborted) is not { } rule)
        {
            return null;
        }

        var request = new ScanRequest(rule, call.Approved.Name, lengthBytes, call.Ids.RequestId, ToException);
        if (call.Caller.IsOfAccount)
        {
            request = request with { Caller = CallerId.Of(call.Caller) };
        }

        return scanners is null
            ? throw ToException(new ScanVerdict(ScanOutcome.Unavailable))
            : await scanners.BeginAsync(request, call.Aborted);
    }

    /// <summary>Checks an object that gets another key, and returns its blob.</summary>
    /// <param name="dataKey">Null if the caller has not unwrapped it.</param>
    public async Task<BlobReference> CheckObjectAsync(OperationCall call, StoredObject source, byte[]? dataKey)
    {
        await CheckAsync(call, [source], dataKey);
        return source.Version.Blob;
    }

    public Task CheckPartsAsync(OperationCall call, UploadRecord upload, IReadOnlyList<PartRecord> parts) =>
        AppliesTo(call)
            ? CheckAsync(call, [.. parts.Select(part => StoredObject.OfPart(call.Path, upload, part))], dataKey: null)
            : Task.CompletedTask;

    /// <summary>Sends stored content, unless there is no scan or it has ended.</summary>
    public async Task SendAsync(OperationCall call, ContentScan? scan, StoredObject source)
    {
        long size = source.Version.SizeBytes;
        if (scan is not { IsRunning: true } || size == 0)
        {
            return;
        }

        var opened = await store.OpenReadAsync(source, 0, size, call.Aborted);
        await scan.WriteAsync(opened.Require(call), size, call.Aborted);
    }

    private static S3Exception ToException(ScanVerdict verdict) => new(
        verdict.Outcome switch
        {
            ScanOutcome.Rejected => ContentRejected,
            ScanOutcome.TooLarge => S3Errors.EntityTooLarge,
            ScanOutcome.Busy => S3Errors.SlowDown,
            _ => S3Errors.ServiceUnavailable,
        },
        verdict.Message);

    private async Task CheckAsync(OperationCall call, IReadOnlyList<StoredObject> pieces, byte[]? dataKey)
    {
        await using ContentScan? scan = await BeginAsync(call, pieces.Sum(piece => piece.Version.SizeBytes));
        if (scan is not { IsRunning: true })
        {
            return;
        }

        foreach (StoredObject piece in pieces)
        {
            dataKey ??= await encryption.UnlockForScanAsync(call, piece.Version.Fields);
            await SendAsync(call, scan, piece.WithDataKey(dataKey));
        }

        await scan.FinishAsync(call.Aborted);
    }
}
