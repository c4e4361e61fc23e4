using Ambry.Store.Index;

namespace Ambry.Store;

/// <summary>
/// Shortens the retention of one account's deleted content while space is short. A retention that compaction has seen
/// end stays ended when the limit is lifted, so no undelete relies on content that a running cycle drops. Thread safe:
/// <c>_gate</c> guards the state, which is kept in memory only.
/// </summary>
internal sealed class ContentRetention
{
    private readonly Lock _gate = new();
    private RetentionLimit _limit;

    public RetentionLimit Current
    {
        get
        {
            lock (_gate)
            {
                return _limit;
            }
        }
    }

    public void Limit(ushort account, TimeSpan retention)
    {
        lock (_gate)
        {
            _limit = _limit with { Account = account, Millis = (long)retention.TotalMilliseconds };
        }
    }

    /// <summary>Ends for good the retentions that the limit ends by a reference time of compaction.</summary>
    public RetentionLimit Freeze(long referenceMillis)
    {
        lock (_gate)
        {
            if (_limit.Account is not null && referenceMillis - _limit.Millis > _limit.EndedBeforeMillis)
            {
                _limit = _limit with { EndedBeforeMillis = referenceMillis - _limit.Millis };
            }

            return _limit;
        }
    }
}

/// <summary>An upper bound on the retention of one account's content. The default value bounds nothing.</summary>
/// <param name="EndedBeforeMillis">The account's earlier deletes have no retention left.</param>
internal readonly record struct RetentionLimit(ushort? Account, long Millis, long EndedBeforeMillis)
{
    /// <summary>The retention of a deleted blob's content, given the store's own.</summary>
    public long Shorten(in IndexEntry deletion, long retentionMillis) =>
        deletion.Id.Account != Account ? retentionMillis
        : deletion.TimeMillis < EndedBeforeMillis ? 0
        : Math.Min(retentionMillis, Millis);
}
