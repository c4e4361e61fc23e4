namespace Ambry.Tests.Store;

/// <summary>A wall clock that a test can set, also backwards. Timers run on real time.</summary>
internal sealed class SettableClock(DateTimeOffset now) : TimeProvider
{
    public DateTimeOffset Now { get; set; } = now;

    public override DateTimeOffset GetUtcNow() => Now;
}
