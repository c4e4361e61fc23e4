using Ambry.Metadata;

namespace Ambry.Objects.Consistency;

/// <summary>
/// When blobs of former generations may be judged as if this mapping had written them. What it was restored from is the
/// only other place where their names may be, so there has to be time to go back to that. Pure.
/// </summary>
internal sealed class GivingUp(GarbageScanOptions options, MetadataIdentity identity, DateTimeOffset now)
{
    /// <summary>A mapping that writes to the same data nodes does so once in this time, or is taken for gone.</summary>
    private static readonly TimeSpan DayMin = TimeSpan.FromHours(24);

    /// <summary>Of this mapping, before anything is given up: a day, or more when blobs have to be older.</summary>
    private readonly TimeSpan _ageMin = options.MinAge > DayMin ? options.MinAge : DayMin;

    /// <summary>How the scan looks that tells who wrote what, up to almost now.</summary>
    public GarbageScanOptions Rehearsal => new()
    {
        MinAge = TimeSpan.FromHours(1),
        ClockSkewMax = options.ClockSkewMax,
        BlobsPerSecond = options.BlobsPerSecond,
        PageRecords = options.PageRecords,
        ListMax = 0,
    };

    /// <exception cref="IOException">Not in this mapping, or not yet.</exception>
    public void Check(bool isRebuilt)
    {
        if (isRebuilt)
        {
            throw new IOException(
                "the metadata store was made anew out of blobs, or restored from a backup of the first format: what "
                + "has no name may still be needed, and nothing is given up");
        }

        if (now - identity.BornAt < _ageMin)
        {
            throw new IOException(FormattableString.Invariant(
                $"the metadata store was restored at {identity.BornAt:u}: what was written before can be given up ")
                + FormattableString.Invariant($"from {identity.BornAt + _ageMin:u} on"));
        }
    }

    /// <param name="found">By a scan that gave nothing up.</param>
    /// <exception cref="IOException">A generation is none, or writes on.</exception>
    public void Check(GarbageScanReport found)
    {
        if (!found.IsComplete)
        {
            throw new IOException(
                $"partitions were not walked: {string.Join(", ", found.SkippedPartitions)}; nothing is given up, "
                + "because who still writes is not known");
        }

        foreach (var id in options.GivenUp)
        {
            var generation = found.Former.FirstOrDefault(former => former.Id == id);
            if (generation.Id != id || id == Guid.Empty)
            {
                throw new IOException($"no old blob is of a former generation {id}");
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
