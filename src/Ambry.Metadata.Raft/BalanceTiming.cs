namespace Ambry.Metadata.Raft;

/// <summary>
/// Paces a Raft member's attempts to shed excess leadership. Each attempt leaves a shard briefly leaderless, and under
/// load the group may re-elect the same member. An attempt that changed nothing therefore doubles the rounds until the
/// next. Only the supervision loop calls it.
/// </summary>
internal sealed class BalanceTiming
{
    /// <summary>With rounds of five seconds, one try in five minutes.</summary>
    internal const int PauseMax = 64;

    private int _ledBefore = int.MaxValue;
    private int _pause = 1;
    private int _rounds = 1;

    /// <summary>Counts a round, and returns whether to try in it.</summary>
    /// <param name="led">The shards that this member leads now.</param>
    public bool IsDue(int led)
    {
        if (led < _ledBefore)
        {
            _pause = 1;
            _rounds = 1;
            _ledBefore = int.MaxValue;
        }

        return --_rounds <= 0;
    }

    /// <summary>Records an attempt, with the number of shards led at the time.</summary>
    public void Tried(int led)
    {
        _rounds = _pause;
        _pause = Math.Min(2 * _pause, PauseMax);
        _ledBefore = led;
    }
}
