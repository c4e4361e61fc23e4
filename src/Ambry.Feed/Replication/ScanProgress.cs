using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using Ambry.Feed.Delivery;
using Ambry.Metadata;
using Ambry.Metadata.Feed;

namespace Ambry.Feed.Replication;

/// <summary>The scans of one shard for one target. Layout: docs/formats.md, "Targets". Immutable.</summary>
internal sealed record ScanProgress(Guid Target, IReadOnlyList<BucketScan> Done, BucketScan? Running)
{
    /// <summary>As many as a reader's note holds. Further buckets are scanned again after each restart.</summary>
    public const int StoredMax = 1200;

    /// <summary>The buckets that need another scan soon, each with the number of its keys that have failed.</summary>
    public IReadOnlyDictionary<uint, long> Failed { get; init; } = new Dictionary<uint, long>();

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ResyncProgress? Resync { get; init; }

    /// <summary>The last sequence that may be lost unread. Null after a worker that sends no deletions.</summary>
    public ulong? Dropped { get; init; }

    /// <summary>By bucket, the value of <see cref="Dropped"/> that an operator has accepted.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ImmutableDictionary<uint, ulong>? Accepted { get; init; }

    /// <summary>The progress at another server counts for nothing.</summary>
    /// <param name="target">Null for any.</param>
    public static ScanProgress Parse(ReadOnlyMemory<byte> note, Guid? target) =>
        note.IsEmpty || JsonSerializer.Deserialize<ScanProgress>(note.Span) is not { Done: not null } stored
            ? new(target ?? default, [], null)
        : stored.Target == (target ?? stored.Target) ? stored
        : new(target!.Value, [], null) { Dropped = stored.Dropped, Accepted = stored.Accepted };

    /// <summary>Returns a reader's note by which some buckets are scanned at once.</summary>
    public static byte[] Restart(FeedReader reader, IEnumerable<BucketId> buckets, ScanLooks looks = ScanLooks.None)
    {
        ScanProgress stored = Parse(reader.Note, target: null);
        var ids = buckets.Select(bucket => bucket.Value).ToHashSet();
        var former = stored.Done.Append(stored.Running).OfType<BucketScan>()
            .ToLookup(one => one.Bucket, one => one.Looks);
        var orders = ids.Select(id => BucketScan.Order(id, former[id].Append(looks).Max()));
        var next = stored with
        {
            Done =
            [
                .. orders.Where(one => one.Looks != ScanLooks.None)
                    .Concat(stored.Done.Where(one => !ids.Contains(one.Bucket))).Take(StoredMax),
            ],
            Running = stored.Running is { } running && !ids.Contains(running.Bucket) ? running : null,
        };
        return next.ToNoteOf(reader);
    }

    /// <summary>Keeps the reader's queue.</summary>
    public byte[] ToNoteOf(FeedReader reader) => QueueNote.Of(reader).AddTo(Encode()).ToArray();

    public byte[] Encode() => JsonSerializer.SerializeToUtf8Bytes(this);
}

/// <param name="Stamp">Of the rules that the scan applies.</param>
/// <param name="From">Where it goes on; null at its start.</param>
internal sealed record BucketScan(uint Bucket, ulong Stamp, DateTimeOffset Began, byte[]? From)
{
    /// <summary>In <see cref="ScanProgress.Done"/>, it applies to the next scan.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public ScanLooks Looks { get; init; }

    /// <summary>An entry of <see cref="ScanProgress.Done"/> that is due at once.</summary>
    public static BucketScan Order(uint bucket, ScanLooks looks) =>
        new(bucket, Stamp: 0, DateTimeOffset.UnixEpoch, From: null) { Looks = looks };
}

/// <summary>The keys whose current object a scan looks for at the destination. Notes store the values.</summary>
internal enum ScanLooks
{
    None = 0,

    /// <summary>Those for which undo keeps a removed delete marker.</summary>
    Uncovered = 1,

    All = 2,
}
