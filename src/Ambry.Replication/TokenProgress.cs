using Ambry.Protocol;

namespace Ambry.Replication;

/// <summary>
/// Pairs each pulled token with the local LSN of its last record. A token may be persisted only once that record is
/// durable, or a crash would lose records that are never pulled again. No I/O. Thread safe: the pull worker and the
/// checkpoint share it under <c>_gate</c>.
/// </summary>
public sealed class TokenProgress(FindToken durable)
{
    /// <summary>The most tokens that may wait for a sync before the worker stops pulling.</summary>
    public const int MaxPending = 64;

    private readonly Lock _gate = new();
    private readonly Queue<(FindToken Token, long LocalLsn)> _pending = new();
    private FindToken _current = durable;
    private FindToken _durable = durable;

    /// <summary>Where to pull next.</summary>
    public FindToken Current
    {
        get
        {
            lock (_gate)
            {
                return _current;
            }
        }
    }

    /// <summary>The token that may be persisted: everything it covers is durable here.</summary>
    public FindToken Durable
    {
        get
        {
            lock (_gate)
            {
                return _durable;
            }
        }
    }

    /// <summary>Whether the token may advance again without a sync.</summary>
    public bool CanAdvance
    {
        get
        {
            lock (_gate)
            {
                return _pending.Count < MaxPending;
            }
        }
    }

    /// <summary>
    /// Data up to <paramref name="token"/> was applied; its last local record is <paramref name="localLsn"/>.
    /// </summary>
    public void Advance(FindToken token, long localLsn)
    {
        lock (_gate)
        {
            Invariant.Check(_pending.Count < MaxPending);
            Invariant.Check(token.Incarnation != _current.Incarnation || token.Lsn >= _current.Lsn);
            _current = token;
            _pending.Enqueue((token, localLsn));
        }
    }

    /// <summary>Everything local up to an LSN is durable.</summary>
    public void OnDurable(long localLsn)
    {
        lock (_gate)
        {
            while (_pending.TryPeek(out (FindToken Token, long LocalLsn) first) && first.LocalLsn <= localLsn)
            {
                _durable = first.Token;
                _pending.Dequeue();
            }
        }
    }

    /// <summary>Restarts at a token, because the peer's store was replaced or ends before the current one.</summary>
    public void Restart(FindToken token)
    {
        lock (_gate)
        {
            _pending.Clear();
            _current = token;
            if (!token.Covers(_durable))
            {
                _durable = token;
            }
        }
    }
}
