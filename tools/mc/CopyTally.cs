namespace Ambry.Mc;

/// <summary>Reports each file of `cp` or `mirror`, and then their sum. Not thread safe.</summary>
internal sealed class CopyTally(Invocation run, bool isMirror)
{
    private readonly long _began = TimeProvider.System.GetTimestamp();
    private long _count;
    private long _bytes;

    /// <param name="from">Empty if the target was removed.</param>
    public void Add(string from, string target, long size)
    {
        string source = from != "" && run.FindTarget(from) is null ? Path.GetFullPath(from) : from;
        (_count, _bytes, string? none) = (_count + 1, _bytes + size, isMirror ? "" : null);
        run.Report(
            new { source, target, size, totalCount = _count, totalSize = _bytes, eventTime = none, eventType = none },
            from == "" ? $"Removed `{target}`" : $"`{from}` -> `{target}`");
    }

    public void Finish()
    {
        long duration = Math.Max(1, (long)TimeProvider.System.GetElapsedTime(_began).TotalNanoseconds);
        run.Report(new { total = _bytes, transferred = _bytes, duration, speed = _bytes * 1e9 / duration });
    }
}
