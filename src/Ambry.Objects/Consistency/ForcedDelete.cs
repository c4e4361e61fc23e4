using Ambry.Metadata;

namespace Ambry.Objects.Consistency;

/// <summary>
/// Guards the forced delete, which treats blobs of former generations as this store's own. Their keys may exist only in
/// the store from before the restore, so the operator needs time to return to it. Pure.
/// </summary>
internal sealed class ForcedDelete(GarbageScanOptions options, MetadataIdentity identity, DateTimeOffset now)
{
    /// <summary>
    /// Another metadata store on the same data nodes is presumed gone after this long without a write.
    /// </summary>
    private static readonly TimeSpan DayMin = TimeSpan.FromHours(24);

    /// <summary>
    /// This store's minimum age for a forced delete: a day, or the minimum blob age if that is longer.
    /// </summary>
    private readonly TimeSpan _ageMin = options.MinAge > DayMin ? options.MinAge : DayMin;

    /// <summary>The options of the dry run that finds each generation's writes, including recent ones.</summary>
    public GarbageScanOptions Rehearsal => new()
    {
        MinAge = TimeSpan.FromHours(1),
        ClockSkewMax = options.ClockSkewMax,
        BlobsPerSecond = options.BlobsPerSecond,
        PageRecords = options.PageRecords,
        ListMax = 0,
    };

    /// <exception cref="IOException">This store does not allow a forced delete, or not yet.</exception>
    public void Check(bool isRebuilt)
    {
        if (isRebuilt)
        {
            throw new IOException(
                "the metadata store was made anew out of blobs, or restored from a backup of the first format: what "
                + "has no key may still be needed, and nothing is given up");
        }

        if (now - identity.BornAt < _ageMin)
        {
            throw new IOException(FormattableString.Invariant(
                $"the metadata store was restored at {identity.BornAt:u}: what was written before can be given up ")
                + FormattableString.Invariant($"from {identity.BornAt + _ageMin:u} on"));
        }
    }

    /// <param name="found">The report of a scan without a forced delete.</param>
    /// <exception cref="IOException">The scan is incomplete, or a generation is unknown or still writing.</exception>
    public void Check(GarbageScanReport found)
    {
        if (!found.IsComplete)
        {
            throw new IOException(
                $"partitions were not walked: {string.Join(", ", found.SkippedPartitions)}; nothing is given up, "
                + "because who still writes is not known");
        }

        foreach (var id in options.ForcedGenerations)
        {
            var generation = found.Former.FirstOrDefault(former => former.Id == id);
            if (generation.Id != id || id == Guid.Empty)
            {
                throw new IOException($"no old blob is of a former generation {id}");
            }

            if (generation.HasLockedBlobs)
            {
                throw new IOException($"generation {id} has blobs that an object lock protects; nothing is given up");
            }

            if (generation.LastAt - options.ClockSkewMax >= identity.BornAt)
            {
                throw new IOException(FormattableString.Invariant(
                    $"generation {id} wrote at {generation.LastAt:u}, after this metadata store was restored: it is ")
                    + "another metadata store's, or a gateway's that ran on meanwhile; restart that one");
            }
        }
    }
}
