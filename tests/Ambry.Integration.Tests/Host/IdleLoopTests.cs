using Ambry.Integration.Tests.Support;
using Ambry.Node.Workers;
using Ambry.Protocol;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Ambry.Integration.Tests.Host;

public sealed class IdleLoopTests
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    private readonly FakeTimeProvider _time = new();
    private readonly ProcessActivity _activity;

    public IdleLoopTests()
    {
        _activity = new ProcessActivity(_time, ProcessActivity.IdleAfter);
        _time.Advance(ProcessActivity.IdleAfter);
    }

    [Fact]
    public async Task A_note_ends_a_wait_for_work_and_keeps_the_process_active_for_a_while()
    {
        Task waiting = _activity.WaitForWorkAsync(Pause, ProcessActivity.WaitMax, default);
        _time.Advance(ProcessActivity.WaitMax - Pause);
        waiting.IsCompleted.ShouldBeFalse();

        _activity.Note();
        await waiting.WaitAsync(Poll.Limit);

        waiting = _activity.WaitForWorkAsync(Pause, ProcessActivity.WaitMax, default);
        _time.Advance(Pause);
        await waiting.WaitAsync(Poll.Limit);
        _time.Advance(ProcessActivity.IdleAfter - (2 * Pause));
        _activity.IsIdle.ShouldBeFalse();
        _time.Advance(Pause);
        _activity.IsIdle.ShouldBeTrue();
    }

    [Fact]
    public async Task Pauses_share_a_tick_which_a_note_does_not_advance()
    {
        Task first = _activity.PauseAsync(ProcessActivity.Tick, default);
        _time.Advance(Pause);
        Task second = _activity.PauseAsync(ProcessActivity.Tick, default);
        _activity.Note();
        (first.IsCompleted, second.IsCompleted).ShouldBe((false, false));

        _time.Advance(ProcessActivity.Tick - Pause);

        await Task.WhenAll(first, second).WaitAsync(Poll.Limit);
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(0, true)]
    public async Task A_worker_with_a_backlog_or_a_fault_keeps_its_pace(long backlog, bool fails)
    {
        var timers = new ManualTimers();
        WorkerStatus status = new WorkerRegistry(_time) { Activity = _activity }.Add("worker", () => backlog);

        await using var loop = new BackgroundLoop(
            status, RunAsync, LoopInterval.WhenIdle(Pause).OrUntilWork(), timers, NullLogger.Instance);

        (await timers.NextAsync()).DueTime.ShouldBe(Pause);

        ValueTask<int> RunAsync(CancellationToken token)
        {
            if (fails)
            {
                WorkerStatus.Fail("a fault");
            }

            return default;
        }
    }
}
