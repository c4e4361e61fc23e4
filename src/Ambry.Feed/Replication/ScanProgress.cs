using System.Text.Json;

namespace Ambry.Feed.Replication;

/// <summary>The scans of one shard for one target. Layout: docs/formats.md, "Targets". Immutable.</summary>
internal sealed class ScanProgress(Guid target, IReadOnlyList<BucketScan> done, BucketScan? running)
{
    /// <summary>As many as a reader's note holds. Further buckets are scanned again after each restart.</summary>
    private const int StoredMax = 2000;

    private readonly Dictionary<uint, BucketScan> _done = done.ToDictionary(scan => scan.Bucket);

    public BucketScan? Running => running;

    public byte[] Encoded =>
        field ??= JsonSerializer.SerializeToUtf8Bytes(new Stored(target, [.. _done.Values.Take(StoredMax)], running));

    /// <summary>The progress at another server counts for nothing.</summary>
    public static ScanProgress Parse(ReadOnlyMemory<byte> note, Guid target) =>
        !note.IsEmpty && JsonSerializer.Deserialize<Stored>(note.Span) is { } stored && stored.Target == target
            ? new(target, stored.Done, stored.Running)
            : new(target, [], null);

    public BucketScan? Find(uint bucket) => _done.GetValueOrDefault(bucket);

    public ScanProgress With(BucketScan? running) => new(target, [.. _done.Values], running);

    public ScanProgress WithDone(BucketScan scan) =>
        new(target, [.. _done.Values.Where(one => one.Bucket != scan.Bucket), scan with { From = null }], null);

    private sealed record Stored(Guid Target, IReadOnlyList<BucketScan> Done, BucketScan? Running);
}

/// <param name="Stamp">Of the rules that the scan applies.</param>
/// <param name="From">Where it goes on; null at its start.</param>
internal sealed record BucketScan(uint Bucket, ulong Stamp, DateTimeOffset Began, byte[]? From);
