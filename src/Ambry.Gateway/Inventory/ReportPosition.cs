namespace Ambry.Gateway.Inventory;

/// <summary>How far an unfinished report has come. Immutable.</summary>
/// <param name="Key">The key of the last row in the files; empty before the first.</param>
/// <param name="Version">That row's version number.</param>
public sealed record ReportPosition(
    DateTimeOffset StartedAt, ReadOnlyMemory<byte> Key, ulong Version, long Rows, IReadOnlyList<ReportFile> Files)
{
    public static ReportPosition Start(DateTimeOffset now) => new(now, default, 0, 0, []);
}

/// <summary>One stored data file of a report.</summary>
public sealed record ReportFile(Guid Id, long Size, string Md5);
