using Ambry.Metadata;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Objects.Consistency;

/// <summary>
/// Finds and releases references that belong to no key, left by a crash between adding the reference and committing the
/// key. They would keep their blobs forever. Only timestamped ids are considered, and each is checked against all keys
/// twice. Beyond one batch, a further walk first fills a filter with the references that have keys, so the number of
/// walks does not grow with them. The filter's errors only postpone a release. Bounded memory; one run at a time.
/// </summary>
internal sealed class ReferenceScan(IMetadataStore metadataStore, TimeProvider time, ILogger logger)
{
    private const int Walks = 2;
    private const int FilterBitsPerBatchId = 512;

    /// <summary>The ids checked in one scan of all keys: about 100 MB.</summary>
    public int BatchMax { get; init; } = 1_000_000;

    /// <summary>Older references are kept, because the store may have lost their keys.</summary>
    public DateTimeOffset MadeAfter { get; init; }

    /// <summary>Returns null if a shard was unavailable. Unchecked references are not released.</summary>
    public async ValueTask<ReferenceTally?> RunAsync(GarbageScanOptions options, CancellationToken token)
    {
        var tally = default(ReferenceTally);
        var batch = new Dictionary<Guid, Kept>();
        ReferenceFilter? used = null;
        var before = time.GetUtcNow() - options.MinAge - options.ClockSkewMax;
        for (int shard = 0; shard < metadataStore.ShardCount; shard++)
        {
            ReadOnlyMemory<byte> from = default;
            do
            {
                var page = await metadataStore.ListSharedAsync(shard, from, token);
                if (page.Error != MetadataError.None)
                {
                    return null;
                }

                foreach (var reference in page.References)
                {
                    if (SharingId.MadeAt(reference.ReferenceId) is { } madeAt && madeAt <= before
                        && madeAt > MadeAfter && used?.MayContain(reference.ReferenceId) != true)
                    {
                        batch[reference.ReferenceId] = new Kept(shard, reference.Blob);
                    }
                }

                from = page.Next;
                if (batch.Count >= BatchMax && used is null)
                {
                    used = new ReferenceFilter(BatchMax * FilterBitsPerBatchId, salt: before.UtcTicks);
                    if (!await StrikeReferencedAsync(batch, used, token))
                    {
                        return null;
                    }
                }

                if (batch.Count >= BatchMax)
                {
                    if (await SettleAsync(batch, options.IsDryRun, token) is not { } part)
                    {
                        return null;
                    }

                    tally = tally.With(part);
                    batch.Clear();
                }
            }
            while (!from.IsEmpty);
        }

        return await SettleAsync(batch, options.IsDryRun, token) is { } last ? tally.With(last) : null;
    }

    private async ValueTask<ReferenceTally?> SettleAsync(
        Dictionary<Guid, Kept> batch, bool isDryRun, CancellationToken token)
    {
        for (int walk = 0; walk < Walks && batch.Count > 0; walk++)
        {
            if (!await StrikeReferencedAsync(batch, used: null, token))
            {
                return null;
            }
        }

        long released = 0;
        foreach (var (referenceId, kept) in batch)
        {
            if (isDryRun)
            {
                continue;
            }

            var error = await metadataStore.ReleaseSharedAsync(
                kept.Shard, new ReferenceKey(kept.Blob, referenceId), token);
            if (error == MetadataError.None)
            {
                released++;
                Log.ReferenceReleased(logger, kept.Blob);
            }
        }

        return new ReferenceTally(batch.Count, released);
    }

    /// <summary>Returns false if a shard was unavailable.</summary>
    private async ValueTask<bool> StrikeReferencedAsync(
        Dictionary<Guid, Kept> batch, ReferenceFilter? used, CancellationToken token)
    {
        for (int shard = 0; shard < metadataStore.ShardCount && (batch.Count > 0 || used is not null); shard++)
        {
            ReadOnlyMemory<byte> from = default;
            do
            {
                var page = await metadataStore.ListVersionReferencesAsync(shard, from, token);
                if (page.Error != MetadataError.None)
                {
                    return false;
                }

                foreach (var reference in page.References)
                {
                    batch.Remove(reference.ReferenceId);
                    if (used is not null && SharingId.MadeAt(reference.ReferenceId) is not null)
                    {
                        used.Add(reference.ReferenceId);
                    }
                }

                from = page.Next;
            }
            while (!from.IsEmpty);
        }

        return true;
    }

    private readonly record struct Kept(int Shard, BlobId Blob);
}

/// <summary>Counts the references that belong to no key.</summary>
/// <param name="Released">None in a dry run.</param>
public readonly record struct ReferenceTally(long Found, long Released)
{
    internal ReferenceTally With(ReferenceTally other) => new(Found + other.Found, Released + other.Released);
}
