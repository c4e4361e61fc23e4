using Ambry.Disks;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Log;

public sealed class WakeSignalTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(120);

    /// <summary>A lost wake-up stops both threads, and a sleep that ends early sees the wrong turn.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Two_threads_that_wake_each_other_take_strict_turns(bool usesFutex)
    {
        const int Turns = 4000;
        using WakeSignal first = new(usesFutex), second = new(usesFutex);
        int turn = 0;

        first.Wake();
        await Task.WhenAll(PlayAsync(first, second, 0), PlayAsync(second, first, 1)).WaitAsync(Patience);

        turn.ShouldBe(Turns);

        Task PlayAsync(WakeSignal own, WakeSignal other, int from) => Task.Factory.StartNew(
            () =>
            {
                for (int expected = from; expected < Turns; expected += 2)
                {
                    own.Sleep();
                    turn++.ShouldBe(expected);
                    other.Wake();
                }
            },
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default);
    }
}
