using Ambry.Disks;
using Microsoft.Extensions.Time.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Log;

public sealed class QueueDepthTests
{
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(30);

    private readonly FakeTimeProvider _time = new();

    [Theory]
    [InlineData(1, 8)]
    [InlineData(8, 8)]
    [InlineData(24, 32)]
    [InlineData(1000, 64)]
    public void The_depth_follows_the_calls_that_the_device_serves_at_once(int served, int expected)
    {
        var depth = new QueueDepth(8, 64, _time);

        Serve(depth, served, hasBacklog: true);

        depth.Current.ShouldBe(expected);
    }

    [Fact]
    public void The_depth_stays_while_no_call_waits()
    {
        var depth = new QueueDepth(8, 64, _time);

        Serve(depth, served: 1000, hasBacklog: false);

        depth.Current.ShouldBe(8);
    }

    [Fact]
    public void A_device_that_slows_down_gets_fewer_calls_and_a_new_trial_after_a_pause()
    {
        var depth = new QueueDepth(8, 64, _time);
        Serve(depth, served: 1000, hasBacklog: true);

        Serve(depth, served: 1, hasBacklog: true);
        Serve(depth, served: 1000, hasBacklog: true);
        depth.Current.ShouldBe(8);

        _time.Advance(TimeSpan.FromSeconds(10));
        Serve(depth, served: 1000, hasBacklog: true);
        depth.Current.ShouldBe(64);
    }

    [Fact]
    public void Trials_become_rare_on_a_device_that_fails_each()
    {
        var depth = new QueueDepth(8, 64, _time);
        int trials = 0;

        // A minute of a hard disk that serves 400 calls a second.
        for (int call = 0; call < 24_000; call++)
        {
            int before = depth.Current;
            _time.Advance(TimeSpan.FromMilliseconds(2.5));
            depth.OnCall(1000L * depth.Current, hasBacklog: true);
            trials += depth.Current > before ? 1 : 0;
        }

        trials.ShouldBeInRange(5, 15);
    }

    [Fact]
    public void A_single_stall_delays_the_next_trial_only_briefly()
    {
        var depth = new QueueDepth(8, 64, _time);
        for (int stall = 0; stall < 20; stall++)
        {
            Serve(depth, served: 1000, hasBacklog: true);
            depth.Current.ShouldBe(64);

            depth.OnCall(1_000_000, hasBacklog: true);
            Serve(depth, served: 1000, hasBacklog: true);
            depth.Current.ShouldBe(32);
            _time.Advance(TimeSpan.FromMilliseconds(50));
        }
    }

    [Fact]
    public void A_hard_disk_that_first_spins_up_does_not_pass_for_a_deep_device()
    {
        var depth = new QueueDepth(8, 64, _time);

        depth.OnCall(100_000_000, hasBacklog: true);
        Serve(depth, served: 1, hasBacklog: true);

        depth.Current.ShouldBeLessThanOrEqualTo(16);
    }

    [Fact]
    public async Task Threads_are_added_under_a_backlog_and_end_when_the_disk_is_idle()
    {
        TimeSpan limit = TimeSpan.FromSeconds(30);
        using var threads = new DiskThreads("test", 2, hungMax: 2, pieceBytes: 16, queuedMax: 2000, limit, _time)
        {
            Depth = new QueueDepth(2, 8, _time),
        };
        using var device = new ManualResetEventSlim();
        using var all = new CountdownEvent(8);
        Task[] calls =
        [
            .. Enumerable.Range(0, 1000).Select(_ => Run(device.Wait)),
            .. Enumerable.Range(0, 8).Select(_ => Run(() => (all.Signal() || all.Wait(WaitMax)).ShouldBeTrue())),
        ];

        device.Set();
        await Task.WhenAll(calls);
        threads.Count.ShouldBe(8);

        SpinWait.SpinUntil(() => threads.BusySince == DiskThreads.Idle, WaitMax).ShouldBeTrue();
        _time.Advance(limit / 10);
        SpinWait.SpinUntil(() => threads.Count == 2, WaitMax).ShouldBeTrue();
        await Run(() => { });

        Task Run(Action call) => threads.RunToEndAsync(new DiskAction(call)).AsTask();
    }

    /// <param name="served">Further calls queue in the device.</param>
    private static void Serve(QueueDepth depth, int served, bool hasBacklog)
    {
        for (int call = 0; call < 10_000; call++)
        {
            depth.OnCall(1000L * Math.Max(served, depth.Current) / served, hasBacklog);
        }
    }
}
