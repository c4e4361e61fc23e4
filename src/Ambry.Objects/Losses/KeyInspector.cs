using Ambry.Metadata;
using Ambry.Objects.Consistency;
using Ambry.Protocol;

namespace Ambry.Objects.Losses;

/// <summary>
/// Decides about single keys. A key is lost only if a blob of it fails a read, and all replicas of that blob confirm
/// it. The methods throw <see cref="IOException"/> if a shard is unavailable. Thread safe.
/// </summary>
internal sealed class KeyInspector(KeyCheckServices services)
{
    /// <summary>Keeps a few disks busy, and leaves the peers' queues to clients.</summary>
    public const int KeysAtOnce = 8;

    private const int Attempts = 4;

    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(250);

    /// <summary>Looks up each key and all its blobs, and reads those that are known to have a damaged copy.</summary>
    public async Task<List<Inspected>> InspectAsync(IEnumerable<LostKey> keys, CancellationToken token)
    {
        List<Inspected> results = [];
        for (int attempt = 1; ; attempt++)
        {
            var read = await InGroupsAsync(keys, key => ReadAsync(key, token));
            results.AddRange(read.Where(one => one.State != ContentState.Unknown));
            var judged = await JudgeAsync([.. Having(read, ContentState.Unknown)], token);
            results.AddRange(judged.Where(one => one.State != ContentState.Readable));

            // The replicas have what the read missed: they were busy, or are catching up.
            LostKey[] open = [.. Having(judged, ContentState.Readable)];
            if (open is [] || attempt == Attempts)
            {
                return [.. results, .. open.Select(key => new Inspected(key, ContentState.Unknown))];
            }

            keys = open;
            await Task.Delay(RetryPause * attempt, services.Time, token);
        }
    }

    /// <summary>The same for keys whose <see cref="LostKey.Blob"/> has failed a read. A loss needs no read.</summary>
    public async Task<List<Inspected>> ConfirmAsync(IReadOnlyList<LostKey> keys, CancellationToken token)
    {
        var judged = await JudgeAsync(keys, token);
        return
        [
            .. judged.Where(one => one.State != ContentState.Readable),
            .. await InspectAsync(Having(judged, ContentState.Readable), token),
        ];
    }

    /// <summary>The same for keys that may have been overwritten or deleted since.</summary>
    public async Task<List<Inspected>> ReviewAsync(IEnumerable<LostKey> keys, CancellationToken token)
    {
        var found = await InGroupsAsync(keys, async key =>
            new Inspected(key, await ExistsAsync(key, token) ? ContentState.Unknown : ContentState.Released));
        return
        [
            .. found.Where(one => one.State == ContentState.Released),
            .. await ConfirmAsync([.. Having(found, ContentState.Unknown)], token),
        ];
    }

    /// <summary>Returns null unless the key still has exactly this version, with the same blob.</summary>
    public async Task<ObjectVersion?> FindVersionAsync(BucketRecord bucket, LostKey key, CancellationToken token)
    {
        var found = await services.Metadata.FindVersionAsync(bucket, new(key.Key), new VersionRef(key.Number), token);
        Require(found.Error);
        return found.Version?.ReferenceId == key.Reference && found.Version.Blob.Id == key.RootId
            ? found.Version
            : null;
    }

    public static IEnumerable<LostKey> Having(IEnumerable<Inspected> results, ContentState state) =>
        results.Where(one => one.State == state).Select(one => one.Key);

    public static async Task<List<T>> InGroupsAsync<T>(IEnumerable<LostKey> keys, Func<LostKey, Task<T>> work)
    {
        List<T> results = [];
        foreach (LostKey[] some in keys.Chunk(KeysAtOnce))
        {
            results.AddRange(await Task.WhenAll(some.Select(work)));
        }

        return results;
    }

    /// <summary>Throws unless the shard has answered, if only that the item is absent.</summary>
    public static void Require(MetadataError error)
    {
        if (error is not (MetadataError.None or MetadataError.NoSuchBucket or MetadataError.NoSuchKey
            or MetadataError.NoSuchVersion or MetadataError.NoSuchUpload))
        {
            throw new IOException($"The metadata store cannot answer now ({error}); try again.");
        }
    }

    private async Task<List<Inspected>> JudgeAsync(IReadOnlyList<LostKey> keys, CancellationToken token) =>
        keys.Count == 0
            ? []
            : [.. keys.Zip(
                await services.Replicas.JudgeAsync([.. keys.Select(key => key.BlobId)], token),
                (key, state) => new Inspected(key, state))];

    /// <summary>Unknown stands for a failed read. The key comes last, because an overwrite deletes blobs.</summary>
    private async Task<Inspected> ReadAsync(LostKey key, CancellationToken token)
    {
        BlobId? corrupt = key.IsCorrupt ? key.BlobId : null;
        var check = BlobCheck.Unpaced(
            services.Router,
            blob => blob == corrupt || services.Replicas.Damaged.Contains(blob) ? BlobHint.Damaged : BlobHint.None);
        CheckedBlob found = await check.CheckAsync(key.RootId, sizeBytes: null, token);
        return !await ExistsAsync(key, token) ? new Inspected(key, ContentState.Released)
            : found.Fault is null ? new Inspected(key, ContentState.Readable)
            : new Inspected(key.With(found), ContentState.Unknown);
    }

    private async Task<bool> ExistsAsync(LostKey key, CancellationToken token)
    {
        if (await services.Metadata.FindBucketAsync(key.Bucket, token) is not { } bucket)
        {
            return false;
        }

        if (key.Part is not { } number)
        {
            return await FindVersionAsync(bucket, key, token) is not null;
        }

        var page = await services.Metadata.ListPartsAsync(bucket, new(key.Key), key.Reference, number - 1, 1, token);
        Require(page.Error);
        return page.Parts.Any(part => part.Blob == key.RootId);
    }
}

internal readonly record struct Inspected(LostKey Key, ContentState State);
