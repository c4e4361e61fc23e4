using Microsoft.Extensions.Time.Testing;

namespace Ambry.Tests.Server;

/// <summary>A clock that advances by exactly the delays of one task, however slow the machine is.</summary>
internal sealed class SkippingClock : FakeTimeProvider
{
    private long _delayTicks;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        ITimer timer = base.CreateTimer(callback, state, dueTime, period);
        Interlocked.Exchange(ref _delayTicks, Math.Max(0, dueTime.Ticks));
        return timer;
    }

    public async Task<T> SkipDelaysAsync<T>(Task<T> work)
    {
        while (!work.IsCompleted)
        {
            Advance(TimeSpan.FromTicks(Interlocked.Exchange(ref _delayTicks, 0)));
            await Task.Yield();
        }

        return await work;
    }
}
