namespace Ambry.Disks;

/// <summary>The device is full: free space or stop writing. Existing data stays readable.</summary>
public sealed class DiskFullException(string message, Exception? inner)
    : DiskException(DiskFault.Full, message, inner)
{
    /// <summary>
    /// True if a sync ran out of space, as with delayed allocation: it is unknown which earlier writes are durable.
    /// Otherwise only the failed call is affected, and it may have been partly carried out.
    /// </summary>
    public bool IsOfSync { get; init; }
}
