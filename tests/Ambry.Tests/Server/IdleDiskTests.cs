using Ambry.Disks;
using Ambry.Protocol;
using Ambry.Server;
using Ambry.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Server;

/// <summary>The disk of an idle process, under a fake clock.</summary>
public sealed class IdleDiskTests : IAsyncLifetime
{
    private readonly DiskWorld _world = new(disks: 1);
    private SimDiskMount _mount = null!;

    private SimDisk Disk => _world.Disks[0];

    private ProcessActivity Activity => _world.Activity!;

    public async Task InitializeAsync()
    {
        _world.Activity = new ProcessActivity(_world.Time, ProcessActivity.IdleAfter);
        _world.Replace(0, _mount = new SimDiskMount(Disk));
        _world.Options.Maintenance.ScrubBytesPerSecond = 0;
        await _world.OpenAsync();
        (await _world.PutAsync(0, 1)).ShouldBe(PeerError.None);
        await PassAsync(TimeSpan.FromMinutes(3));
        Activity.IsIdle.ShouldBeTrue();
    }

    public async Task DisposeAsync() => await _world.DisposeAsync();

    [Fact]
    public async Task No_worker_writes_or_reads_until_the_slow_probe_finds_a_silent_failure()
    {
        (int changes, int reads) = (Disk.MutatingCalls, 0);
        Disk.ReadFault = _ => new DiskException(DiskFault.Device, $"EIO {++reads}", null);

        await PassAsync(TimeSpan.FromHours(5.9));
        (Disk.MutatingCalls, reads, _world.Node.HasUnprobedDisk).ShouldBe((changes, 0, true));
        _world.Node.DiskWorkers[0].ProbeAge.TotalHours.ShouldBeInRange(5.9, 6);

        await PassAsync(TimeSpan.FromHours(0.2));
        (_world.StatusOf(0).State, Activity.IsIdle).ShouldBe((DiskState.Failed, false));
    }

    [Theory]
    [InlineData("read")]
    [InlineData("question")]
    [InlineData("kernel")]
    public async Task A_disk_that_takes_no_writes_is_found_at_once_by(string cause)
    {
        Disk.SyncFault = _ => new DiskException(DiskFault.Device, "EIO", null);
        await _world.RunAsync(0);
        _world.StatusOf(0).State.ShouldBe(DiskState.Healthy);

        _mount.DeviceState = cause == "kernel" ? "offline" : _mount.DeviceState;
        await (cause == "read" ? _world.GetAsync(0, 1) : Task.CompletedTask);
        if (cause == "question")
        {
            Activity.Note();
        }

        await _world.RunAsync(0);
        (_world.StatusOf(0).State, _world.Node.HasUnprobedDisk).ShouldBe((DiskState.Failed, false));
    }

    [Theory]
    [InlineData(20, DiskState.Healthy)]
    [InlineData(40, DiskState.Failed)]
    public async Task The_first_probe_gives_the_disk_time_to_spin_up(int seconds, DiskState state)
    {
        var spinning = new TaskCompletionSource();
        (Disk.SyncBarrier, Disk.Stall) = (spinning.Task, TimeSpan.FromSeconds(seconds));
        Activity.Note();

        Task probing = _world.RunAsync(0).AsTask();
        _world.Time.Advance(TimeSpan.FromSeconds(seconds));
        spinning.SetResult();
        await probing;

        _world.StatusOf(0).State.ShouldBe(state);
    }

    private async Task PassAsync(TimeSpan span)
    {
        for (TimeSpan passed = default; passed < span; passed += ProcessActivity.WaitMax)
        {
            _world.Time.Advance(ProcessActivity.WaitMax);
            foreach (NodeWorker worker in _world.Node.Workers)
            {
                await worker.RunOnceAsync(default);
            }
        }
    }
}
