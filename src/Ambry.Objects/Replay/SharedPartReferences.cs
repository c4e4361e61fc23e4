using Ambry.Metadata;
using Ambry.Protocol;
using Ambry.Router;

namespace Ambry.Objects.Replay;

/// <summary>
/// Gives shared parts their references in sources that the store has already, so that deleting a source keeps their
/// bytes. A failure throws <see cref="IOException"/>. It reads the buckets once. Not thread safe.
/// </summary>
internal sealed class SharedPartReferences(IBlobRouter router, ShardedMetadataStore metadata)
{
    private ILookup<string, BucketRecord>? _buckets;

    /// <summary>Adds the references of all shared parts that some objects list.</summary>
    public async ValueTask AddOfObjectsAsync(IEnumerable<BlobId> objects, CancellationToken token)
    {
        List<ReferenceRelease> keyless = [];
        HashSet<BlobId> seen = [.. objects.Where(blob => blob.Kind == BlobKind.Composite)];
        for (Queue<BlobId> lists = new(seen); lists.TryDequeue(out var composite);)
        {
            var list = await router.GetPartsAsync(composite, ReadScope.Live, token);
            Require(list.Error);
            foreach (var part in list.Parts.Where(part => part.Id.Kind == BlobKind.Loan))
            {
                var read = await router.GetPropertiesAsync(part.Id, token);
                Require(read.Error);
                if (ObjectBlobMetadata.TryDecode(read.UserMetadata, out var found) && found!.SharedPart is { } shared
                    && await AddToKeysAsync([shared], token) is [_])
                {
                    // The source may share the content of a row in turn, whose release would delete it.
                    keyless.Add(shared);
                    if (shared.Blob.Kind == BlobKind.Composite && seen.Add(shared.Blob)
                        && (await router.GetPropertiesAsync(shared.Blob, token)).Error != RouterError.NotFound)
                    {
                        lists.Enqueue(shared.Blob);
                    }
                }
            }
        }

        await AddToSetsAsync(keyless, token);
    }

    /// <summary>Adds the references whose source is a version or a row of its first key. Returns the others.</summary>
    public async ValueTask<List<ReferenceRelease>> AddToKeysAsync(
        IEnumerable<ReferenceRelease> parts, CancellationToken token) =>
        await parts.ToAsyncEnumerable()
            .Where(async (one, stop) => !await TryAddToVersionAsync(one, stop) && !await TryAddToTrashAsync(one, stop))
            .ToListAsync(token);

    /// <summary>Adds the references whose source only copies or other parts still use.</summary>
    public async ValueTask AddToSetsAsync(List<ReferenceRelease> parts, CancellationToken token)
    {
        var bySource = parts.ToLookup(shared => shared.Blob);
        HashSet<BlobId> open = [.. parts.Select(shared => shared.Blob)];
        for (int shard = 0; shard < metadata.ShardCount && open.Count > 0; shard++)
        {
            await AddToSetsAsync(shard, bySource, open, token);
        }

        if (open.Count > 0)
        {
            // These sources have no reference at all. The mark keeps an operator from giving them up as garbage.
            ReplayRefusedException.ThrowIfAny(await metadata.MarkRebuiltAsync(token));
        }
    }

    /// <summary>An object that undo keeps here may have been shared since. A later bucket has a new id.</summary>
    private async ValueTask<bool> TryAddToTrashAsync(ReferenceRelease shared, CancellationToken token)
    {
        _buckets ??= (await metadata.Trash.ListBucketsAsync(token)).Select(deleted => deleted.Record)
            .Concat(await metadata.ListBucketsAsync(token)).ToLookup(bucket => bucket.Name);
        return await _buckets[shared.OwningKey.Bucket.Name].Append(shared.OwningKey.Bucket).ToAsyncEnumerable()
            .AnyAsync((bucket, stop) => TryAddToRowAsync(bucket, shared, stop), token);
    }

    private async ValueTask<bool> TryAddToRowAsync(
        BucketRecord bucket, ReferenceRelease shared, CancellationToken token)
    {
        var key = shared.OwningKey.Key;
        var row = await metadata.Trash.WalkAsync(new(bucket, key.Bytes, IsKey: true), token)
            .FirstOrDefaultAsync(row => row.Version.Blob.Id == shared.Blob, token);
        if (row is null || !await metadata.Trash.TryShareAsync(bucket, row, token))
        {
            return false;
        }

        ReplayRefusedException.ThrowIfAny(
            await metadata.AddReferenceAsync(bucket, key, row.Version, shared.ReferenceId, token));
        return true;
    }

    private static void Require(RouterError error)
    {
        if (error != RouterError.None)
        {
            throw new IOException($"A part of a later object can no longer be read: {error}.");
        }
    }

    private async ValueTask<bool> TryAddToVersionAsync(ReferenceRelease shared, CancellationToken token)
    {
        var key = shared.OwningKey.Key;
        if (await metadata.FindBucketAsync(shared.OwningKey.Bucket.Name, token) is not { } bucket)
        {
            return false;
        }

        var source = await metadata.WalkVersionsAsync(bucket, VersionWalk.All with { Prefix = key.Bytes }, token)
            .TakeWhile(item => item.Key.Length == key.Bytes.Length)
            .Select(item => item.Version!)
            .FirstOrDefaultAsync(version => version.Blob.Id == shared.Blob, token);
        if (source is not null)
        {
            ReplayRefusedException.ThrowIfAny(
                await metadata.AddReferenceAsync(bucket, key, source, shared.ReferenceId, token));
        }

        return source is not null;
    }

    private async ValueTask AddToSetsAsync(
        int shard, ILookup<BlobId, ReferenceRelease> bySource, HashSet<BlobId> open, CancellationToken token)
    {
        ReadOnlyMemory<byte> from = default;
        do
        {
            var page = await metadata.ListSharedAsync(shard, from, token);
            ReplayRefusedException.ThrowIfAny(page.Error);
            foreach (var present in page.References.Where(reference => open.Remove(reference.Blob)))
            {
                foreach (var (blob, owner, id) in bySource[present.Blob])
                {
                    // Only the blob and the reference id of the source count.
                    var source = ObjectVersion.Marker(new(present.ReferenceId, default, "")) with { Blob = new(blob) };
                    ReplayRefusedException.ThrowIfAny(
                        await metadata.AddReferenceAsync(owner.Bucket, owner.Key, source, id, token));
                }
            }

            from = page.Next;
        }
        while (!from.IsEmpty);
    }
}
