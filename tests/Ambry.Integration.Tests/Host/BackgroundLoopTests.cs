using Ambry.Node.Workers;
using Ambry.Protocol;
using Ambry.Testing;

namespace Ambry.Integration.Tests.Host;

public sealed class BackgroundLoopTests
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private static readonly LoopInterval Pace = LoopInterval.WhenIdle(Pause);

    private readonly ManualTimers _time = new();
    private readonly RecordingLogger _logger = new();

    [Fact]
    public async Task Work_goes_on_at_once_and_idleness_pauses()
    {
        var runs = 0;
        await using var loop = new BackgroundLoop(
            Named("worker"), _ => ValueTask.FromResult(++runs % 3 == 0 ? 0 : 1), Pace, _time, _logger);
        for (var round = 1; round <= 4; round++)
        {
            var timer = await _time.NextAsync();
            timer.DueTime.ShouldBe(Pause);
            runs.ShouldBe(3 * round);
            timer.Fire();
        }

        _logger.Texts.ShouldBeEmpty();
    }

    [Fact]
    public async Task A_rare_worker_repeats_a_run_with_a_handled_fault_sooner()
    {
        int runs = 0;
        var rare = LoopInterval.AfterEveryRun(TimeSpan.FromSeconds(100));
        await using var loop = new BackgroundLoop(Named("worker"), RunAsync, rare, _time, _logger);

        foreach (int seconds in new[] { 30, 60, 100, 100, 30 })
        {
            var timer = await _time.NextAsync();
            timer.DueTime.ShouldBe(TimeSpan.FromSeconds(seconds));
            timer.Fire();
        }

        ValueTask<int> RunAsync(CancellationToken token)
        {
            if (++runs != 4)
            {
                WorkerStatus.Fail("handled");
            }

            return ValueTask.FromResult(0);
        }
    }

    [Fact]
    public async Task The_status_has_thrown_and_handled_faults_and_keeps_the_last_after_a_recovery()
    {
        var runs = new Queue<Action>(
        [
            () => throw new IOException("thrown\nfault"),
            () => Array.ForEach(["first", "second"], WorkerStatus.Fail),
            () => { },
        ]);
        await using var loop = new BackgroundLoop(Named("worker"), RunAsync, Pace, _time, _logger);

        foreach (var expected in new[] { (true, 1L, "thrown fault"), (true, 2L, "second"), (false, 2L, "second") })
        {
            var timer = await _time.NextAsync();
            WorkerStatus.Fail("outside a run");
            WorkerReport report = loop.Status.ToReport();
            (report.IsFailing, report.Failures, report.LastError!).ShouldBe(expected);
            (report.LastRunAt is null, report.RunningSince is null, report.Backlog).ShouldBe((false, true, null));
            if (runs.Count > 0)
            {
                timer.Fire();
            }
        }

        async ValueTask<int> RunAsync(CancellationToken token)
        {
            await Task.Yield();
            runs.Dequeue()();
            return 0;
        }
    }

    [Fact]
    public async Task Work_in_bulk_pauses_after_a_small_run()
    {
        var done = new Queue<int>([10, 11, 9, 10]);
        await using var loop = new BackgroundLoop(
            Named("worker"), _ => ValueTask.FromResult(done.Dequeue()), LoopInterval.WhenFewerThan(10, Pause),
            _time, _logger);

        (await _time.NextAsync()).DueTime.ShouldBe(Pause);
        done.ShouldBe([10]);
    }

    [Fact]
    public async Task Loops_of_one_owner_stop_together_though_one_waits_for_the_other()
    {
        using var stopping = new CancellationTokenSource();
        var held = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var begun = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var holds = new BackgroundLoop(Named("holds"), HoldAsync, Pace, _time, _logger, stopping.Token);
        var waits = new BackgroundLoop(Named("waits"), WaitAsync, Pace, _time, _logger, stopping.Token);

        // A loop that is stopped before it ran would never let go of what the other waits for.
        await begun.Task;
        await stopping.CancelAsync();
        await waits.DisposeAsync();
        await holds.DisposeAsync();

        _logger.Texts.ShouldBeEmpty();

        async ValueTask<int> HoldAsync(CancellationToken token)
        {
            await using var end = token.Register(() => held.TrySetResult());
            begun.TrySetResult();
            await held.Task;
            return 0;
        }

        async ValueTask<int> WaitAsync(CancellationToken token)
        {
            await held.Task;
            return 0;
        }
    }

    [Fact]
    public async Task Periodic_work_pauses_after_every_run_however_much_it_did()
    {
        var runs = 0;
        await using var loop = new BackgroundLoop(
            Named("worker"), _ => ValueTask.FromResult(++runs), LoopInterval.AfterEveryRun(Pause), _time, _logger);
        for (var round = 1; round <= 4; round++)
        {
            var timer = await _time.NextAsync();
            timer.DueTime.ShouldBe(Pause);
            runs.ShouldBe(round);
            timer.Fire();
        }

        _logger.Texts.ShouldBeEmpty();
    }

    [Fact]
    public async Task A_failure_is_logged_and_pauses_longer_each_time_up_to_a_limit()
    {
        await using var loop = new BackgroundLoop(
            Named("worker"), _ => throw new InvalidOperationException("broken"), Pace, _time, _logger);
        foreach (var seconds in (int[])[2, 4, 8, 16, 30, 30, 30])
        {
            var timer = await _time.NextAsync();
            timer.DueTime.ShouldBe(TimeSpan.FromSeconds(seconds));
            timer.Fire();
        }

        _logger.Texts.Length.ShouldBeGreaterThanOrEqualTo(7);
        _logger.Texts.ShouldAllBe(line => line.Contains("'worker' failed", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_success_forgets_the_failures_before_it()
    {
        var runs = 0;
        await using var loop = new BackgroundLoop(
            Named("worker"),
            _ => ++runs is 1 or 2 or 4 ? throw new InvalidOperationException("broken") : ValueTask.FromResult(0),
            Pace,
            _time,
            _logger);
        foreach (var seconds in (int[])[2, 4, 1, 2, 1])
        {
            var timer = await _time.NextAsync();
            timer.DueTime.ShouldBe(TimeSpan.FromSeconds(seconds));
            timer.Fire();
        }
    }

    [Fact]
    public async Task Dispose_ends_a_pause_and_waits_for_the_run_under_way()
    {
        var idle = new BackgroundLoop(Named("idle"), _ => ValueTask.FromResult(0), Pace, _time, _logger);
        await _time.NextAsync();
        await idle.DisposeAsync();

        var begun = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var end = new TaskCompletionSource<int>(TaskCreationOptions.RunContinuationsAsynchronously);
        var busy = new BackgroundLoop(
            Named("busy"),
            async token =>
            {
                begun.TrySetResult();
                var done = await end.Task;
                token.IsCancellationRequested.ShouldBeTrue();
                return done;
            },
            Pace,
            _time,
            _logger);
        await begun.Task;
        var disposal = busy.DisposeAsync().AsTask();
        disposal.IsCompleted.ShouldBeFalse();
        end.SetResult(1);
        await disposal;
        _logger.Texts.ShouldBeEmpty();
    }

    private WorkerStatus Named(string name) => new(name, _time);
}
