using Ambry.Protocol;
using Ambry.Router;

namespace Ambry.Objects.Consistency;

/// <summary>The result of a check. The fault is null for a healthy blob.</summary>
internal readonly record struct CheckedBlob(MetadataFaultKind? Fault, BlobId Blob)
{
    public static CheckedBlob Sound { get; } = default;
}

/// <summary>What is known of a blob before it is asked for.</summary>
internal enum BlobHint
{
    None,
    Present,
    Unavailable,

    /// <summary>A copy has failed its checksum, so only a read shows whether another is intact.</summary>
    Damaged,
}

/// <summary>
/// Checks a blob against the size that its object version or list records, and checks all blobs that a composite lists.
/// Thread safe.
/// </summary>
internal sealed class BlobCheck(IBlobRouter router, VerifyOptions options, RateLimit? blobs, RateLimit? bytes)
{
    private const int ReadBytes = 4 * 1024 * 1024;

    private long _blobsAsked;
    private long _bytesRead;

    public long BlobsAsked => Interlocked.Read(ref _blobsAsked);

    public long BytesRead => Interlocked.Read(ref _bytesRead);

    public static BlobCheck Unpaced(IBlobRouter router, Func<BlobId, BlobHint>? hint = null) =>
        new(router, new VerifyOptions { Hint = hint }, blobs: null, bytes: null);

    /// <summary>Whether a check would succeed without a request.</summary>
    public bool IsKnown(BlobId blob) => !blob.IsList && options.Hint?.Invoke(blob) == BlobHint.Present;

    /// <param name="sizeBytes">Null for any.</param>
    public async ValueTask<CheckedBlob> CheckAsync(BlobId blob, long? sizeBytes, CancellationToken token)
    {
        var found = await CheckOneAsync(blob, sizeBytes, MetadataFaultKind.BlobMissing, token);
        return found.Fault is null && blob.IsList ? await CheckListedAsync(blob, isNested: false, token) : found;
    }

    /// <summary>Downloads a blob that counts as lost. Unlike a check, it also reads deleted blobs.</summary>
    public async ValueTask<MetadataFaultKind?> DownloadAsync(BlobId blob, CancellationToken token)
    {
        const ReadScope Scope = ReadScope.IncludeDeleted;
        var read = await router.GetPropertiesAsync(blob, Scope, token);
        if (read.Properties is not { } found)
        {
            return read.Error is RouterError.Busy ? MetadataFaultKind.Unavailable : MetadataFaultKind.BlobMissing;
        }

        // A live blob with too few fragments is unavailable to a read, and its replicas have judged it already.
        var fault = (await ReadAsync(blob, found.SizeBytes, MetadataFaultKind.BlobMissing, Scope, token)).Fault;
        return fault == MetadataFaultKind.Unavailable
            && (await router.GetPropertiesAsync(blob, token)).Error == RouterError.None
                ? MetadataFaultKind.BlobMissing
                : fault;
    }

    private static MetadataFaultKind FaultOf(RouterError error, MetadataFaultKind missing) => error switch
    {
        RouterError.NotFound => missing,
        RouterError.Corrupt => MetadataFaultKind.Corrupt,
        _ => MetadataFaultKind.Unavailable,
    };

    private async ValueTask<CheckedBlob> CheckOneAsync(
        BlobId blob, long? sizeBytes, MetadataFaultKind missing, CancellationToken token)
    {
        BlobHint hint = options.Hint?.Invoke(blob) ?? BlobHint.None;
        if (hint is BlobHint.Present or BlobHint.Unavailable)
        {
            return hint == BlobHint.Present ? CheckedBlob.Sound : new CheckedBlob(MetadataFaultKind.Unavailable, blob);
        }

        await (blobs?.SpendAsync(1, token) ?? ValueTask.CompletedTask);
        Interlocked.Increment(ref _blobsAsked);
        var read = await router.GetPropertiesOfReadableAsync(blob, token);
        bool reads = !blob.IsList && (options.ReadsContent || hint == BlobHint.Damaged);
        return read.Properties is not { } properties ? new CheckedBlob(FaultOf(read.Error, missing), blob)
            : properties.SizeBytes != (sizeBytes ?? properties.SizeBytes)
                ? new CheckedBlob(MetadataFaultKind.SizeDiffers, blob)
            : reads ? await ReadAsync(blob, properties.SizeBytes, missing, ReadScope.Live, token)
            : CheckedBlob.Sound;
    }

    private async ValueTask<CheckedBlob> CheckListedAsync(BlobId composite, bool isNested, CancellationToken token)
    {
        var list = await router.GetPartsAsync(composite, ReadScope.Live, token);
        if (list.Error != RouterError.None)
        {
            return new CheckedBlob(FaultOf(list.Error, MetadataFaultKind.PartMissing), composite);
        }

        foreach (var part in list.Parts)
        {
            var found = await CheckOneAsync(part.Id, part.SizeBytes, MetadataFaultKind.PartMissing, token);
            if (found.Fault is null && part.Id.IsList)
            {
                // A nested composite must not contain lists; a shared part may.
                found = isNested && composite.Kind == BlobKind.Composite
                    ? new CheckedBlob(MetadataFaultKind.Corrupt, part.Id)
                    : await CheckListedAsync(part.Id, isNested: true, token);
            }

            if (found.Fault is not null)
            {
                return found;
            }
        }

        return CheckedBlob.Sound;
    }

    private async ValueTask<CheckedBlob> ReadAsync(
        BlobId blob, long sizeBytes, MetadataFaultKind missing, ReadScope scope, CancellationToken token)
    {
        for (long at = 0; at < sizeBytes; at += ReadBytes)
        {
            long length = Math.Min(ReadBytes, sizeBytes - at);
            await (bytes?.SpendAsync(length, token) ?? ValueTask.CompletedTask);
            var opened = await router.OpenReadAsync(blob, at, length, scope, token);
            if (opened.Reader is not { } reader)
            {
                return new CheckedBlob(FaultOf(opened.Error, missing), blob);
            }

            await using (reader)
            {
                (long read, RouterError error) = await DrainAsync(reader, token);
                Interlocked.Add(ref _bytesRead, read);
                if (error != RouterError.None)
                {
                    return new CheckedBlob(FaultOf(error, missing), blob);
                }

                if (read != length)
                {
                    return new CheckedBlob(MetadataFaultKind.SizeDiffers, blob);
                }
            }
        }

        return CheckedBlob.Sound;
    }

    private static async ValueTask<(long Read, RouterError Error)> DrainAsync(
        IBlobReader reader, CancellationToken token)
    {
        long sum = 0;
        try
        {
            while (await reader.ReadAsync(token) is { Length: > 0 } block)
            {
                sum += block.Length;
            }
        }
        catch (BlobReadException fault)
        {
            return (sum, fault.Error);
        }

        return (sum, RouterError.None);
    }
}
