namespace Ambry.Server;

/// <summary>Whether a disk serves.</summary>
public enum DiskState
{
    Healthy,

    /// <summary>A write failed for lack of space. Reads continue, and writes are still attempted.</summary>
    Full,

    /// <summary>The disk refuses writes. Each store serves reads until one of its own writes fails.</summary>
    ReadOnly,

    /// <summary>The disk failed its probe or did not open. Its replicas do not serve.</summary>
    Failed,
}
