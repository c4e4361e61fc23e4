using Ambry.Disks;
using Ambry.Protocol;
using Ambry.Server;
using Ambry.Testing;
using Ambry.Testing.Peers;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Server;

/// <summary>An empty mount point is no new disk, and a new disk is none that is missing.</summary>
public sealed class MountRegisterTests
{
    private static readonly TimeSpan BadInterval = new DiskHealthOptions().ProbeIntervalWhenBad;
    private readonly SimDisk _data = new();
    private readonly SimDisk _first = new() { IsMounted = true };

    [Fact]
    public async Task A_disk_that_is_not_mounted_is_failed_its_mount_point_stays_empty_and_it_comes_back()
    {
        await using (DiskWorld before = await OpenAsync(_first))
        {
            (await before.PutAsync(0, 1)).ShouldBe(PeerError.None);
        }

        SimDisk mountPoint = new();
        var mount = new SimDiskMount(mountPoint);
        await using DiskWorld world = await OpenAsync(mount);

        world.StatusOf(0).State.ShouldBe(DiskState.Failed);
        world.StatusOf(0).Reason!.ShouldContain("nothing is mounted at /d0");
        (mountPoint.ListFiles("").Count, mountPoint.ListDirectories("").Count).ShouldBe((0, 0));
        (await world.PutAsync(1, 1)).ShouldBe(PeerError.None);

        mount.Mounted = _first;
        world.Time.Advance(BadInterval);
        await world.RunAsync(0);
        world.StatusOf(0).State.ShouldBe(DiskState.Healthy);
        (await world.GetAsync(0, 1)).ShouldBe(PeerError.None);
    }

    [Fact]
    public async Task A_disk_that_was_added_and_is_still_empty_is_missed_too()
    {
        MountRegister mounts = await MountRegister.OpenAsync(_data, new SequentialIds(seed: 5), default);
        await mounts.NoteAsync(
            ["/d0", "/d1"], path => path == "/d0" ? _first : throw new IOException("missing"), default);

        SimDisk mountPoint = new();
        await using DiskWorld world = await OpenAsync(mountPoint);

        world.StatusOf(0).State.ShouldBe(DiskState.Failed);
        mountPoint.ListFiles("").ShouldBeEmpty();
    }

    [Fact]
    public async Task A_disk_that_is_unmounted_while_the_node_runs_leaves_its_mount_point_empty()
    {
        var mount = new SimDiskMount(_first);
        await using DiskWorld world = await OpenAsync(mount);
        SimDisk mountPoint = new();
        mount.Mounted = mountPoint;
        world.Time.Advance(new DiskHealthOptions().ProbeInterval);
        await world.RunAsync(0);

        world.StatusOf(0).State.ShouldBe(DiskState.Failed);
        mountPoint.ListFiles("").ShouldBeEmpty();
    }

    [Fact]
    public async Task An_empty_mount_point_that_is_bound_onto_itself_is_no_new_disk()
    {
        await (await OpenAsync(_first)).DisposeAsync();
        SimDisk bound = new() { IsMounted = true };

        await using DiskWorld world = await OpenAsync(bound);

        world.StatusOf(0).State.ShouldBe(DiskState.Failed);
        world.StatusOf(0).Reason!.ShouldContain("ambryctl disk replace /d0");
        (await world.PutAsync(0, 1)).ShouldNotBe(PeerError.None);
        (bound.ListFiles("").Count, bound.ListDirectories("").Count).ShouldBe((0, 0));

        // The other disk of the world is a plain folder, which the register does not know.
        world.StatusOf(1).State.ShouldBe(DiskState.Healthy);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Another_disk_takes_the_place_when_the_operator_replaces_the_first(bool whileRunning)
    {
        await (await OpenAsync(_first)).DisposeAsync();
        SimDisk second = new() { IsMounted = true };
        var mount = new SimDiskMount(whileRunning ? _first : new SimDisk());
        await using (DiskWorld world = await OpenAsync(mount, new ReplicaPositions([])))
        {
            world.Node.UpdatePositions();
            mount.Mounted = new SimDisk();
            await ProbeAsync(world);
            (await world.Node.ReplaceDiskAsync("/d0", default)).ShouldBe(DiskReplacement.NotMounted);
            (await world.Node.ReplaceDiskAsync("/d1", default)).ShouldBe(DiskReplacement.NotFailed);
            (await world.Node.ReplaceDiskAsync("/d2", default)).ShouldBe(DiskReplacement.UnknownPath);
            mount.Mounted = second;
            await ProbeAsync(world);
            world.StatusOf(0).State.ShouldBe(DiskState.Failed);

            world.Replace(0, second);
            (await world.Node.ReplaceDiskAsync("/d0", default)).ShouldBe(DiskReplacement.Replaced);

            await ProbeAsync(world);
            (await world.PutAsync(0, 1)).ShouldBe(PeerError.None);
        }

        await using (DiskWorld restarted = await OpenAsync(second))
        {
            (await restarted.GetAsync(0, 1)).ShouldBe(PeerError.None);
        }

        await using DiskWorld swapped = await OpenAsync(_first);
        swapped.StatusOf(0).State.ShouldBe(DiskState.Failed);
    }

    [Fact]
    public async Task A_disk_of_before_is_marked_when_it_is_opened()
    {
        await using (var before = new DiskWorld())
        {
            before.Replace(0, _first);
            await before.OpenAsync();
            (await before.PutAsync(0, 1)).ShouldBe(PeerError.None);
        }

        _first.FileExists(MountRegister.MarkName).ShouldBeFalse();
        await using DiskWorld world = await OpenAsync(_first);
        _first.FileExists(MountRegister.MarkName).ShouldBeTrue();
        (await world.GetAsync(0, 1)).ShouldBe(PeerError.None);
    }

    private static async Task ProbeAsync(DiskWorld world)
    {
        world.Time.Advance(new DiskHealthOptions().ProbeInterval);
        await world.RunAsync(0);
    }

    private async Task<DiskWorld> OpenAsync(IDisk disk, ReplicaPositions? positions = null)
    {
        var world = new DiskWorld
        {
            Mounts = await MountRegister.OpenAsync(_data, new SequentialIds(seed: 5), default),
            Positions = positions,
        };
        world.Replace(0, disk);
        await world.OpenAsync();
        return world;
    }
}
