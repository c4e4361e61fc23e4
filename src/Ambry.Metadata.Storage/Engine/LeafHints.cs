namespace Ambry.Metadata.Storage.Engine;

/// <summary>
/// Bounds the memory of the filters, fences and summaries that leaves keep beyond the cache. It counts only additions,
/// and recounts when they reach the budget, so a leaf needs no entry here. A dropped hint costs one read of its leaf.
/// Any thread may add; the engine thread trims.
/// </summary>
internal sealed class LeafHints(long bytesMax)
{
    private long _bytes;
    private int _firstPage;

    public static long BytesOf(LeafRef leaf) => (leaf.Filter?.MemoryBytes ?? 0) + ScanBytesOf(leaf);

    public void Add(LeafRef leaf, LeafSummary summary)
    {
        leaf.Summary = summary;
        Charge(summary.MemoryBytes);
    }

    public void Charge(long bytes) => Interlocked.Add(ref _bytes, Math.Max(0, bytes));

    /// <summary>
    /// Leaves three quarters of a spent budget in use. Filters come first: they are small, and save a read for each
    /// new key. Each call prefers another part of the keys.
    /// </summary>
    public void Trim(LeafDirectory directory)
    {
        long counted = Interlocked.Read(ref _bytes);
        if (counted <= bytesMax)
        {
            return;
        }

        var pages = directory.Pages;
        _firstPage = (_firstPage + 1 + (pages.Length / 8)) % pages.Length;
        var leaves = pages.Skip(_firstPage).Concat(pages.Take(_firstPage)).SelectMany(page => page.Leaves);
        long kept = 0;
        foreach (var leaf in leaves)
        {
            if (kept >= bytesMax / 2)
            {
                leaf.Filter = null;
            }

            kept += leaf.Filter?.MemoryBytes ?? 0;
        }

        foreach (var leaf in leaves)
        {
            if (kept >= bytesMax / 4 * 3)
            {
                (leaf.Fences, leaf.Summary) = (null, null);
            }

            kept += ScanBytesOf(leaf);
        }

        Interlocked.Add(ref _bytes, kept - counted);
    }

    private static long ScanBytesOf(LeafRef leaf) => (leaf.Fences?.MemoryBytes ?? 0) + (leaf.Summary?.MemoryBytes ?? 0);
}
