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
    public static GarbageScanCheckpoint Of(GarbageScanReport report) => new(
        [.. report.Positions.Select(ScanPosition.Of)],
        report.Results,
        report.Deleted,
        report.Former,
        [.. report.Listed.Select(b => new Blob(b.Id.ToString(), b.CreatedAt, b.SizeBytes, b.Result, b.Bucket))]);

    public sealed record Blob(
        string Id, DateTimeOffset CreatedAt, long SizeBytes, GarbageScanResult Result, string Bucket);
}
