using Ambry.Disks;

namespace Ambry.Metadata.Cuts;

/// <summary>A metadata store that can show all its shards at one moment; see ADR 0175. Thread safe.</summary>
public interface IMetadataCuts
{
    /// <summary>Pauses all writes for a moment, and copies the state of that moment to a file.</summary>
    /// <param name="spool">The path of the file, which is overwritten. The caller deletes it after the cut.</param>
    /// <exception cref="OlderReleaseException">A shard's leader cannot take part in a cut.</exception>
    /// <exception cref="IOException">A shard is unavailable, or the file cannot be written.</exception>
    ValueTask<MetadataCut> CutAsync(IDisk disk, string spool, CancellationToken token);
}
