namespace Ambry.Node.Layout;

/// <summary>Each move stops a shard for an election, so moves that do not last become rarer. For one loop.</summary>
internal sealed class LeaderMoves(TimeProvider time)
{
    public static readonly TimeSpan PauseMin = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan PauseMax = TimeSpan.FromMinutes(5);

    private TimeSpan _pause;
    private long _movedAt;

    public bool IsDue => time.GetElapsedTime(_movedAt) >= _pause;

    public void Note(int moved)
    {
        _pause = TimeSpan.FromTicks(moved == 0 ? 0 : Math.Clamp(2 * _pause.Ticks, PauseMin.Ticks, PauseMax.Ticks));
        _movedAt = time.GetTimestamp();
    }
}
