namespace Ambry.Objects;

/// <summary>How work under a <see cref="WorkLease"/> ended.</summary>
public enum LeaseOutcome
{
    /// <summary>The work has returned.</summary>
    Done,

    /// <summary>The work did not begin, because this or another process is running it.</summary>
    Busy,

    /// <summary>Another process took the lease, and continues the work.</summary>
    Lost,
}
