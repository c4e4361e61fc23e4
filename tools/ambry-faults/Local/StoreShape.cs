namespace Ambry.Faults.Local;

/// <summary>The shapes of docs/operations/shapes.md.</summary>
internal enum StoreShape
{
    OwnMap,
    OneDisk,

    /// <summary>One machine with four disks.</summary>
    DiskSet,

    /// <summary>Three machines with two disks each.</summary>
    Urls,
}
