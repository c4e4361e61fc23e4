using Ambry.Metadata;
using Ambry.Metadata.Feed;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Objects.Lifecycle;

/// <summary>The dependencies and settings of one process's lifecycle work. Immutable.</summary>
/// <param name="Parse">Returns the rules of a stored document.</param>
public sealed record LifecycleServices(
    ShardedMetadataStore Metadata,
    Func<ReadOnlyMemory<byte>, IReadOnlyList<LifecycleRule>> Parse,
    IIdSource Ids,
    TimeProvider Time,
    ILogger Logger)
{
    /// <summary>Shorter only on test systems.</summary>
    public TimeSpan Day { get; init; } = TimeSpan.FromDays(1);

    /// <summary>0 for no limit.</summary>
    public int RemovalsPerSecond { get; init; }

    /// <summary>A bucket with nothing due skips a day for so many versions: ten minutes of reading.</summary>
    public long VersionsPerSkippedDay { get; init; } = 10_000_000;

    public ObjectsMetrics? Metrics { get; init; }

    /// <summary>Called after each removal, also concurrently.</summary>
    public Action<BucketRecord, DueItem>? OnRemoved { get; init; }

    /// <summary>False while another site may know better which versions are current. Uploads are local.</summary>
    public Func<CancellationToken, ValueTask<bool>> MayExpireAsync { get; init; } = _ => new(true);

    /// <summary>Whether a site that may not expire versions may abort its own uploads.</summary>
    public Func<CancellationToken, ValueTask<bool>> MayAbortAsync { get; init; } = _ => new(true);

    public IReadOnlyList<IReplicationHolds> Holds { get; init; } = [];

    /// <summary>During an import, rules would judge a key by a part of its versions.</summary>
    public static bool AppliesTo(BucketRecord bucket) =>
        bucket.HasSetting(BucketSettingNames.Lifecycle) && !bucket.HasSetting(BucketSettingNames.Import);

    /// <summary>The bucket's present lifecycle document; empty if it has none or was deleted.</summary>
    public async ValueTask<ReadOnlyMemory<byte>> FindDocumentAsync(BucketRecord bucket, CancellationToken token) =>
        await Metadata.FindRecordAsync(bucket.Ref, token) is { } present
            ? await Metadata.FindBucketSettingAsync(present, BucketSettingNames.Lifecycle, token) ?? default
            : default;

    /// <summary>Leaves out the versions whose replication is pending or has failed, as AWS does.</summary>
    public async ValueTask<List<DueItem>> ExceptHeldAsync(
        BucketRecord bucket, IEnumerable<DueItem> due, CancellationToken token)
    {
        var byKind = due.ToLookup(item => item.Version is not null);
        List<DueItem> versions = [.. byKind[true]];
        foreach (IReplicationHolds holds in Holds.TakeWhile(_ => versions.Count > 0))
        {
            var held = await holds.FindHeldAsync(bucket, [.. versions.Select(one => (one.Key, one.Version!))], token);
            versions = [.. versions.Where((_, index) => !held.Contains(index))];
        }

        return [.. versions, .. byKind[false]];
    }
}
