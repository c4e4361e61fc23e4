namespace Ambry.Configuration;

/// <summary>A role of a process; a process may have several.</summary>
internal enum NodeRole
{
    /// <summary>Stores replicas on disks and serves peers.</summary>
    Data,

    /// <summary>Serves S3 or handle API clients from the data nodes.</summary>
    Gateway,

    /// <summary>Holds the metadata store, which maps keys to blobs.</summary>
    Metadata,
}
