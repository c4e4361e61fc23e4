namespace Ambry.S3.Embedded;

/// <summary>The parts of a store in a data folder.</summary>
[Flags]
public enum StoreParts
{
    /// <summary>No part.</summary>
    None = 0,

    /// <summary>The key ring, which opens stored access keys and encrypted objects.</summary>
    Keys = 1,

    /// <summary>The metadata store, which holds buckets and the keys of objects.</summary>
    Metadata = 2,

    /// <summary>The content of objects.</summary>
    Content = 4,
}
