namespace Ambry.Feed.Delivery;

/// <summary>
/// Decides whether a failure is the item's or the target's. No status proves either, so a failure counts against its
/// item only while the target takes other items at their first attempt. Times are ticks of <see cref="Begin"/>. Not
/// thread safe.
/// </summary>
internal sealed class FaultEvidence
{
    /// <summary>So many keys that begin to fail after the last success suggest an outage.</summary>
    private const int OutageKeys = 3;

    /// <summary>More failed items that arrive after all show a target that recovers or is overloaded.</summary>
    private const int RecoveriesMax = 4;

    /// <summary>Ends the attempts at a target that is never free of other failures, after half an hour or so.</summary>
    private const int DoubtsMax = 360;

    private long _clock;
    private long _success;
    private long _promptSuccess;
    private long _recoveries;
    private int _failingKeys;

    public bool SuggestsOutage => _failingKeys >= OutageKeys;

    /// <summary>Returns the time of an attempt that begins now.</summary>
    public long Begin() => ++_clock;

    public void Succeeded(long began, bool hadFailed)
    {
        (_success, _failingKeys) = (Math.Max(_success, began), 0);
        if (!hadFailed)
        {
            _promptSuccess = Math.Max(_promptSuccess, began);
        }

        _recoveries += hadFailed ? 1 : 0;
    }

    /// <param name="former">Null for the first failure.</param>
    /// <param name="weight">The attempts that the failure counts as.</param>
    public FailureHistory Failed(FailureHistory? former, long began, int weight)
    {
        if (former is null)
        {
            _failingKeys += began > _success ? 1 : 0;
            return new FailureHistory(began, Begin(), _recoveries, _recoveries) { Failures = weight, Counted = weight };
        }

        bool counts = WouldCount(former);
        var next = former with
        {
            Last = Begin(),
            RecoveriesAtLast = _recoveries,
            Failures = former.Failures + weight,
            Counted = (_recoveries == former.RecoveriesAtLast ? former.Counted : 0) + (counts ? weight : 0),
            HasCounted = counts,
        };
        return IsInDoubt(former)
            ? next with { Since = next.Last, RecoveriesAtSince = _recoveries, Doubts = former.Doubts + 1 }
            : next;
    }

    /// <summary>Whether a further failure would count against the item.</summary>
    public bool WouldCount(FailureHistory history) => history.Doubts >= DoubtsMax
        ? _success > history.Last
        : !IsInDoubt(history) && _promptSuccess > (SuggestsOutage ? history.Last : history.Since);

    /// <summary>Whether a further attempt can go at once, instead of being one of the few probes of a target.</summary>
    public bool IsPromising(FailureHistory history) =>
        WouldCount(history) || (_success > history.Last && history.Doubts < 2);

    /// <summary>Whether only a later change of the key could show that the target works.</summary>
    public bool IsUndecided(FailureHistory history, int attempts) =>
        history.Failures >= attempts && _success < history.Last && history.Doubts < 2 && !WouldCount(history);

    public static bool IsProven(FailureHistory history, int attempts) =>
        history.HasCounted && (history.Counted >= attempts || history.Doubts >= DoubtsMax);

    private bool IsInDoubt(FailureHistory history) => _recoveries - history.RecoveriesAtSince > RecoveriesMax;
}

/// <summary>The consecutive failures of one key. Immutable.</summary>
/// <param name="Since">Only later successes of other items are evidence.</param>
/// <param name="Last">The end of the last failure.</param>
internal sealed record FailureHistory(long Since, long Last, long RecoveriesAtSince, long RecoveriesAtLast)
{
    public int Failures { get; init; }

    /// <summary>The failures that count against the item.</summary>
    public int Counted { get; init; }

    /// <summary>Whether the last one did.</summary>
    public bool HasCounted { get; init; }

    /// <summary>How often the recovery of other items has voided the evidence.</summary>
    public int Doubts { get; init; }
}
