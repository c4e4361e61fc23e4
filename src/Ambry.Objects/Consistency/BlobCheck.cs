using Ambry.Protocol;
using Ambry.Router;

namespace Ambry.Objects.Consistency;

/// <summary>The result of a check. The fault is null for a healthy blob.</summary>
internal readonly record struct CheckedBlob(MetadataFaultKind? Fault, BlobId Blob)
{
    public static CheckedBlob Sound { get; } = default;
}

/// <summary>
/// Checks a blob against the size that its object version or list records, and checks all blobs that a composite lists.
/// One task at a time.
/// </summary>
internal sealed class BlobCheck(IBlobRouter router, VerifyOptions options, RateLimit blobs, RateLimit bytes)
{
    private const int ReadBytes = 4 * 1024 * 1024;

    public long BlobsAsked { get; private set; }

    public long BytesRead { get; private set; }

    public async ValueTask<CheckedBlob> CheckAsync(BlobId blob, long sizeBytes, CancellationToken token)
    {
        var found = await CheckOneAsync(blob, sizeBytes, MetadataFaultKind.BlobMissing, token);
        if (found.Fault is null && blob.IsList)
        {
            found = await CheckListedAsync(blob, isNested: false, token);
        }

        return found.Fault is null && options.ReadsContent ? await ReadAsync(blob, sizeBytes, token) : found;
    }

    private static MetadataFaultKind FaultOf(RouterError error, MetadataFaultKind missing) => error switch
    {
        RouterError.NotFound => missing,
        RouterError.Corrupt => MetadataFaultKind.Corrupt,
        _ => MetadataFaultKind.Unavailable,
    };

    private async ValueTask<CheckedBlob> CheckOneAsync(
        BlobId blob, long sizeBytes, MetadataFaultKind missing, CancellationToken token)
    {
        await blobs.SpendAsync(1, token);
        BlobsAsked++;
        var read = await router.GetPropertiesOfReadableAsync(blob, token);
        return read.Properties is not { } properties ? new CheckedBlob(FaultOf(read.Error, missing), blob)
            : properties.SizeBytes != sizeBytes ? new CheckedBlob(MetadataFaultKind.SizeDiffers, blob)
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

    private async ValueTask<CheckedBlob> ReadAsync(BlobId blob, long sizeBytes, CancellationToken token)
    {
        for (long at = 0; at < sizeBytes; at += ReadBytes)
        {
            long length = Math.Min(ReadBytes, sizeBytes - at);
            await bytes.SpendAsync(length, token);
            var opened = await router.OpenReadAsync(blob, at, length, ReadScope.Live, token);
            if (opened.Reader is not { } reader)
            {
                return new CheckedBlob(FaultOf(opened.Error, MetadataFaultKind.BlobMissing), blob);
            }

            await using (reader)
            {
                (long read, RouterError error) = await DrainAsync(reader, token);
                BytesRead += read;
                if (error != RouterError.None)
                {
                    return new CheckedBlob(FaultOf(error, MetadataFaultKind.PartMissing), blob);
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
