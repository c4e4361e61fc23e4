using Ambry.Metadata;

namespace Ambry.Backup.Format;

/// <summary>What a run must read of one version. Immutable.</summary>
public sealed class ContentPlan
{
    internal ContentPlan(string bucket, ObjectKey key, ObjectVersion version, StoredContent? earlier, long readBytes) =>
        (Bucket, Key, Version, Earlier, ReadBytes) = (bucket, key, version, earlier, readBytes);

    public string Bucket { get; }

    public ObjectKey Key { get; }

    public ObjectVersion Version { get; }

    /// <summary>0 if the base has all the content. Less than the stored size if it has some.</summary>
    public long ReadBytes { get; }

    /// <summary>Whether all stored bytes will be read, by one call from offset 0.</summary>
    public bool ReadsAll => Earlier is null && ReadBytes > 0;

    internal StoredContent? Earlier { get; }
}
