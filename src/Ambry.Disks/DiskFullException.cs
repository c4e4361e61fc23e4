namespace Ambry.Disks;

/// <summary>The device has no room: free some, or stop writing. What was written before stays readable.</summary>
public sealed class DiskFullException(string message, Exception? inner)
    : DiskException(DiskFault.Full, message, inner)
{
    /// <summary>
    /// A sync found no room, as where blocks are allocated late: which of the writes before it are durable is unknown.
    /// Else only the call that failed has not been carried out, or in part.
    /// </summary>
    public bool IsOfSync { get; init; }
}
