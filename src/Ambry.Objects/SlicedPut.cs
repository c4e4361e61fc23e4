using Ambry.Protocol;
using Ambry.Router;

namespace Ambry.Objects;

/// <summary>
/// Stores content of a known length that may exceed one put, whose list of chunks is limited. Longer content becomes
/// numbered slices under a composite, like the parts of an upload. A failure leaves nothing behind. Used once.
/// </summary>
internal sealed class SlicedPut(
    IBlobRouter router, PendingBlobs pending, ObjectBlobMetadata described, long sliceBytes, BlobPlacement tier)
{
    /// <summary>Below the largest part of an upload, which every store takes in one put.</summary>
    public const long SliceBytesUsual = 4L << 30;

    private readonly List<BlobPart> _slices = [];

    public async ValueTask<PutBlobResult> PutAsync(Stream content, long length, CancellationToken token)
    {
        if (length <= sliceBytes)
        {
            var options = PendingBlobs.ToOptions(described, length, () => described, tier);
            return await router.PutAsync(options, content, token);
        }

        PutBlobResult? whole = null;
        try
        {
            return (whole = await PutSlicesAsync(content, length, token)).Value;
        }
        finally
        {
            foreach (var slice in whole?.Error == RouterError.None ? [] : _slices)
            {
                await pending.DiscardAsync(slice.Id, DeleteScope.Unused);
            }
        }
    }

    private async ValueTask<PutBlobResult> PutSlicesAsync(Stream content, long length, CancellationToken token)
    {
        for (long done = 0; done < length; done += sliceBytes)
        {
            var part = described.ForChunk() with { IsChunk = false, PartNumber = _slices.Count + 1 };
            long bytes = Math.Min(sliceBytes, length - done);
            await using var slice = new Slice(content, bytes);
            var later = PendingBlobs.ToOptions(part, bytes, () => part, tier) with { IsLaterPart = true };
            var put = await router.PutAsync(later, slice, token);
            if (put.Error != RouterError.None)
            {
                return put;
            }

            _slices.Add(new BlobPart(put.Id, put.SizeBytes));
        }

        var options = new PutBlobOptions(ObjectStore.Account, ObjectStore.Container, described.Encode());
        return await router.StitchAsync(options, _slices, token) with { SizeBytes = _slices.Sum(one => one.SizeBytes) };
    }

    private sealed class Slice(Stream whole, long length) : ForwardStream
    {
        private long _rest = length;

        public override async ValueTask<int> ReadAsync(
            Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            var wanted = buffer[..(int)Math.Min(buffer.Length, _rest)];
            int read = wanted.IsEmpty ? 0 : await whole.ReadAsync(wanted, cancellationToken);
            _rest -= read;
            return read;
        }
    }
}
