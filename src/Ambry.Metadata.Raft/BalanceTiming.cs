namespace Ambry.Metadata.Raft;

/// <summary>
/// How often a member tries to give up leadership that is more than its share. Each try leaves a shard without a leader
/// for a moment, and who is elected then is the group's affair: under load it may well be the same member. So a try
/// that changed nothing doubles the rounds until the next one. Single caller: the loop of care.
/// </summary>
internal sealed class BalanceTiming
{
    /// <summary>With rounds of five seconds, one try in five minutes.</summary>
    internal const int PauseMax = 64;

    private int _ledBefore = int.MaxValue;
    private int _pause = 1;
    private int _rounds = 1;

    /// <summary>Counts a round, and says whether to try in it.</summary>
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

    /// <summary>A shard was given up while this member led so many.</summary>
    public void Tried(int led)
    {
        _rounds = _pause;
        _pause = Math.Min(2 * _pause, PauseMax);
        _ledBefore = led;
    }
}
