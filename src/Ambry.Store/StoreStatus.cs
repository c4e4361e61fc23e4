namespace Ambry.Store;

/// <summary>Whether a store serves, and if not, why not.</summary>
public enum StoreState
{
    Running,

    /// <summary>
    /// The data on disk is inconsistent. The store refuses reads and writes until the replica is rebuilt.
    /// </summary>
    Quarantined,

    /// <summary>The disk failed while the store was running. Only reopening determines the durable state.</summary>
    Failed,

    Closed,
}

/// <summary>A store's state; the reason is for operators and set when the store does not serve.</summary>
public readonly record struct StoreStatus(StoreState State, string? Reason = null);
