using Ambry.Metadata.Codec;

namespace Ambry.Metadata.Shards;

/// <summary>The limits of a shard's queue and log entries, and its metrics.</summary>
internal readonly record struct ShardLimits(
    int QueueCommands, int QueueBytes, int BatchCommands, int BatchBytes, int CommandBytes)
{
    /// <summary>Leaves room for the length prefixes of a batch's commands.</summary>
    private const int MaxBatchCommands = 16 * 1024;

    public MetadataMetrics Metrics { get; init; } = MetadataMetrics.None;

    /// <summary>A log entry always fits a segment, even with the most commands or the largest one.</summary>
    public static ShardLimits From(MetadataOptions options) => new(
        options.QueueMaxCommands,
        options.QueueMaxBytes,
        Math.Clamp(options.BatchMaxCommands, 1, MaxBatchCommands),
        Math.Min(options.BatchMaxBytes, options.LogSegmentBytes / 2),
        Math.Min(RecordLimits.CommandBytes, options.LogSegmentBytes / 4 * 3))
    {
        Metrics = options.Metrics,
    };
}
