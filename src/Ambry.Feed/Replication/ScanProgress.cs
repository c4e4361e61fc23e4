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

    /// <summary>The progress at another server counts for nothing.</summary>
    /// <param name="target">Null for any.</param>
    public static ScanProgress Parse(ReadOnlyMemory<byte> note, Guid? target) =>
        !note.IsEmpty && JsonSerializer.Deserialize<ScanProgress>(note.Span) is { Done: not null } stored
        && stored.Target == (target ?? stored.Target)
            ? stored
            : new(target ?? default, [], null);

    /// <summary>Returns a reader's note by which a bucket is scanned at once.</summary>
    /// <param name="bucket">Null for all.</param>
    public static byte[] Restart(FeedReader reader, BucketId? bucket)
    {
        ScanProgress stored = Parse(reader.Note, target: null);
        var next = stored with
        {
            Done = [.. stored.Done.Where(Stays)],
            Running = stored.Running is { } running && Stays(running) ? running : null,
        };
        return QueueNote.Of(reader).AddTo(next.Encode()).ToArray();

        bool Stays(BucketScan scan) => bucket is { } id && scan.Bucket != id.Value;
    }

    public byte[] Encode() => JsonSerializer.SerializeToUtf8Bytes(this);
}

/// <param name="Stamp">Of the rules that the scan applies.</param>
/// <param name="From">Where it goes on; null at its start.</param>
internal sealed record BucketScan(uint Bucket, ulong Stamp, DateTimeOffset Began, byte[]? From);
