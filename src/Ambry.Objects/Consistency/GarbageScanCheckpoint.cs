namespace Ambry.Objects.Consistency;

/// <summary>
/// A garbage scan between two pages, as plain values that a job stores: docs/formats.md, "Jobs". Immutable.
/// </summary>
public sealed record GarbageScanCheckpoint(
    IReadOnlyList<ScanPosition> Positions,
    IReadOnlyDictionary<GarbageScanResult, BlobTally> Results,
    BlobTally Deleted,
    IReadOnlyList<FormerGeneration> Former,
    IReadOnlyList<GarbageScanCheckpoint.Blob> Listed)
{
    /// <summary>The finished partitions. Another replica of one would be counted again from its start.</summary>
    public IReadOnlyList<uint> Done { get; init; } = [];

    public static GarbageScanCheckpoint Of(GarbageScanProgress progress)
    {
        GarbageScanReport report = progress.ToReport();
        return new(
            [.. report.Positions.Select(ScanPosition.Of)],
            report.Results,
            report.Deleted,
            report.Former,
            [.. report.Listed.Select(b => new Blob(b.Id.ToString(), b.CreatedAt, b.SizeBytes, b.Result, b.Bucket))])
        {
            Done = [.. report.Positions.Select(at => at.Partition).Where(progress.IsDone).Select(id => id.Value)],
        };
    }

    public sealed record Blob(
        string Id, DateTimeOffset CreatedAt, long SizeBytes, GarbageScanResult Result, string Bucket);
}
