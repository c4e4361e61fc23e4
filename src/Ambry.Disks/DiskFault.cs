namespace Ambry.Disks;

/// <summary>The kind of disk failure, derived from its errors. It determines the operator's action.</summary>
public enum DiskFault
{
    /// <summary>An error unrelated to the disk's health, such as too many open files.</summary>
    None,

    /// <summary>Out of space or over quota. Existing data stays readable.</summary>
    Full,

    /// <summary>Writes are refused: the disk is mounted or remounted read-only, or permission is missing.</summary>
    ReadOnly,

    /// <summary>The device reports errors or is no longer attached.</summary>
    Device,

    /// <summary>The root folder is missing: nothing is mounted there.</summary>
    Gone,

    /// <summary>A call timed out.</summary>
    Hung,
}
