namespace Ambry.Objects.Consistency;

/// <summary>The options of a replay. A restore has the defaults.</summary>
public sealed class RebuildOptions
{
    /// <summary>Only reports what it would do.</summary>
    public bool IsDryRun { get; set; }

    /// <summary>Blobs examined per second; 0 for no limit, since nothing else is running.</summary>
    public double BlobsPerSecond { get; set; }

    /// <summary>
    /// The number of objects' blobs in memory, at about 400 bytes each. More blobs take more passes over all of them.
    /// </summary>
    public int KeysPerPass { get; set; } = 500_000;

    /// <summary>An ETag that was not stored is computed from contents up to this size.</summary>
    public long ETagBytesMax { get; set; } = 64L * 1024 * 1024;

    /// <summary>How many unusable blobs are listed. The rest are only counted.</summary>
    public int ListMax { get; set; } = 1000;

    /// <exception cref="ArgumentOutOfRangeException">A value is out of its range.</exception>
    public void Validate()
    {
        ArgumentOutOfRangeException.ThrowIfNegative(BlobsPerSecond);
        ArgumentOutOfRangeException.ThrowIfLessThan(KeysPerPass, 1);
        ArgumentOutOfRangeException.ThrowIfNegative(ETagBytesMax);
        ArgumentOutOfRangeException.ThrowIfNegative(ListMax);
    }
}
