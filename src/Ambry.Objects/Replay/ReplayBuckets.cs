using Ambry.Metadata;
using Ambry.Metadata.Undo;

namespace Ambry.Objects.Replay;

/// <summary>
/// Creates, changes and deletes the buckets of a replay. The newest bucket of a name gets the name. An earlier one
/// becomes NAME-earlier-N, because a copy or an undo may still have used its objects. A bucket of the base cannot be
/// renamed, so it is deleted again. Not thread safe.
/// </summary>
internal sealed class ReplayBuckets(ShardedMetadataStore metadata, TimeProvider time, ReplayReport report)
{
    /// <summary>A name has up to 63 characters.</summary>
    private const int StemLengthMax = 46;

    public required KeyRules Rules { get; init; }

    public required bool IsDryRun { get; init; }

    /// <summary>Returns the buckets that take part, oldest first, with their names and successors.</summary>
    public static List<ReplayBucket> Choose(ReplayCensus census)
    {
        var byName = census.Buckets.Where(bucket => bucket.IsDated).ToLookup(bucket => bucket.FirstName);
        foreach (var undated in census.Buckets.Where(bucket => !bucket.IsDated))
        {
            if (byName[undated.FirstName].FirstOrDefault(dated => dated.Ids.Overlaps(undated.Ids)) is { } same)
            {
                undated.Join(same);
            }
        }

        List<ReplayBucket> chosen = [.. census.Buckets
            .Where(bucket => bucket.Base is not null
                || (bucket.Main == bucket && !bucket.IsGone && !bucket.Writers.All(census.IsStranger)))
            .OrderBy(one => (one.Base is null, one.IsDated, one.CreatedAt, one.Ids.DefaultIfEmpty().Max()))
            .ThenBy(bucket => bucket.FirstName, StringComparer.Ordinal)];
        HashSet<string> names = [.. chosen.Select(bucket => bucket.FirstName)];
        foreach (var ofName in chosen.GroupBy(bucket => bucket.FirstName))
        {
            var (stem, number) = (ofName.Key[..Math.Min(ofName.Key.Length, StemLengthMax)].TrimEnd('.', '-'), 0);
            foreach (var earlier in ofName.Reverse().Skip(1))
            {
                earlier.Successor = earlier.Base is null ? null : ofName.Last();
                while (earlier.Base is null && !names.Add(earlier.Name))
                {
                    earlier.Name = FormattableString.Invariant($"{stem}-earlier-{++number}");
                }
            }
        }

        return chosen;
    }

    /// <summary>Earlier buckets come last, newest first, because an owner's buckets are limited.</summary>
    public async Task CreateAsync(IEnumerable<ReplayBucket> buckets, CancellationToken token)
    {
        var byAge = buckets.Where(bucket => bucket.Base is null).ToLookup(bucket => bucket.Name != bucket.FirstName);
        foreach (var bucket in byAge[false].Concat(byAge[true].Reverse()))
        {
            var seed = new BucketSeed(bucket.Name, bucket.Owner, bucket.Region, ShardCount: 0, bucket.CreatedAt);
            (var error, bucket.Record) =
                IsDryRun ? new(MetadataError.None, null) : await metadata.CreateBucketAsync(seed, token);
            bucket.IsLeftOut = error != MetadataError.None;
            bool isEarlier = bucket.Name != bucket.FirstName;
            if (bucket.IsLeftOut)
            {
                bool isMissed = !isEarlier || error != MetadataError.TooManyBuckets;
                report.RefusedBuckets.UnionWith(isMissed ? [bucket.Name] : []);
                continue;
            }

            report.CreatedBuckets.Add(bucket.Name);
            if (isEarlier)
            {
                report.EarlierBuckets[bucket.Name] = bucket.FirstName;
            }
        }
    }

    /// <summary>Gives a bucket the settings that some writes show, before they are committed.</summary>
    public async Task PrepareAsync(ReplayBucket bucket, List<KeyEntry> added, bool hasLock, CancellationToken token)
    {
        if (added.Count == 0 || bucket.Record is not { } record)
        {
            return;
        }

        if (bucket.Ids.Any(id => id != record.Id.Value) && !bucket.IsMarked)
        {
            // A garbage scan would look for these blobs' keys under the other id.
            ReplayRefusedException.ThrowIfAny(await metadata.MarkRebuiltAsync(token));
            bucket.IsMarked = true;
        }

        if (!record.HasSetting(BucketSettings.Imported) && added.Exists(one => one.GoesBelow || one.Blob!.IsImported))
        {
            ReplayRefusedException.ThrowIfAny(await metadata.Imports.RequireUpgradeAsync(token));
            await SetAsync(BucketSettings.Imported, new byte[] { 0 });
        }

        if (record.Versioning != VersioningMode.Enabled && (hasLock || added.Exists(
            one => one.Blob!.Mode == VersionMode.On || (!one.IsNull && record.Versioning == VersioningMode.Off))))
        {
            await SetAsync(BucketSettings.Versioning, BucketSettings.ToBytes(VersioningMode.Enabled));
            report.ChangedBuckets.Add(bucket.Name);
        }

        if (hasLock && BucketLock.Of(record) is null)
        {
            await SetAsync(BucketSettings.ObjectLock, default(BucketLock).Encode());
            report.ChangedBuckets.Add(bucket.Name);
        }

        async Task SetAsync(string name, ReadOnlyMemory<byte>? value)
        {
            var result = await metadata.SetBucketSettingAsync(bucket.Record!, name, value, token);
            ReplayRefusedException.ThrowIfAny(result.Error);
            bucket.Record = result.Bucket;
        }
    }

    /// <summary>
    /// Frees the name of a bucket of the base. Its successor shows that it was emptied, so with undo its remaining
    /// versions become rows, unless one was locked then. Otherwise it stays, and the successor cannot be created.
    /// </summary>
    public async Task MakeWayAsync(ReplayBucket bucket, CancellationToken token)
    {
        var check = new LockCheck(bucket.Successor!.CreatedAt, BypassesGovernance: true);
        bool isEmpty = bucket.Totals.Objects == 0;
        if (isEmpty || (Rules.KeepsRows && bucket.CreatedAt < check.Now
            && !await metadata.WalkVersionsAsync(bucket.Record!, VersionWalk.All, token)
                .AnyAsync(item => ObjectLock.Of(item.Version!).Protects(check), token)))
        {
            report.Removed += bucket.Totals.Objects;
            var at = isEmpty ? Rules.Log.FindBucket(bucket.FirstName, bucket.CreatedAt) : null;
            await DeleteAsync(bucket.Record!, at ?? Rules.Now, check, token);
        }
    }

    /// <summary>Repeats the log's deletion of a bucket, unless one of its objects stays.</summary>
    public async Task RepeatDeletionAsync(ReplayBucket bucket, CancellationToken token)
    {
        if (bucket.IsLeftOut || bucket.Totals.Objects > 0
            || Rules.Log.FindBucket(bucket.FirstName, bucket.CreatedAt) is not { } at)
        {
            return;
        }

        if (bucket.Record is { } record)
        {
            await DeleteAsync(record, at, new(Rules.Now), token);
        }

        report.DeletedBuckets.Add(bucket.Name);
        report.CreatedBuckets.Remove(bucket.Name);
        report.EarlierBuckets.Remove(bucket.Name);
    }

    private async Task DeleteAsync(BucketRecord bucket, DateTimeOffset at, LockCheck check, CancellationToken token)
    {
        Attribution? removal = Rules.KeepsRows ? new(at, Rules.Caller) : null;
        await foreach (var some in metadata.WalkVersionsAsync(bucket, VersionWalk.All, token)
            .Chunk(MetadataReplay.InFlight))
        {
            var results = await Task.WhenAll(some.Select(item =>
                metadata.Repeats.RemoveAsync(bucket, new(item.Key), item.Version!, check, removal, token).AsTask()));
            Array.ForEach(results, result => ReplayRefusedException.ThrowIfAny(result.Error));
        }

        await new BucketOperations(metadata, time).AbortUploadsOfEmptyAsync(bucket, token);
        ReplayRefusedException.ThrowIfAny(await metadata.Repeats.DeleteBucketAsync(bucket, removal, token));
    }
}
