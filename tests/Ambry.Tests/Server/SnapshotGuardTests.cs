using Ambry.Disks;
using Ambry.Protocol;
using Ambry.Server;
using Ambry.Store.Compaction;
using Ambry.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Server;

/// <summary>A disk with segments of 64 KiB, which 660 blobs fill to just over 90 %.</summary>
[Trait("Speed", "Slow")]
public sealed class SnapshotGuardTests : IAsyncLifetime
{
    private const int Blobs = 660;
    private const long SegmentBytes = 64 << 10;
    private const long GarbageBytes = Blobs / 3 * 5000;

    private readonly DiskWorld _world = new(disks: 1, partitions: 1, 1 << 30)
    {
        Options = new()
        {
            SegmentBytesMin = SegmentBytes,
            SegmentBytesMax = SegmentBytes,
            Maintenance = new() { ObjectAccount = 1, CompactionRate = ThrottleOptions.Fixed(0) },
        },
    };

    private SnapshotDisk _disk = null!;

    private CompactionWorker Worker => _world.Node.Maintenance.Compaction[0];

    private bool IsHeld => _world.StatusOf(0).IsHeldBySnapshots;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _world.DisposeAsync();

    [Theory]
    [InlineData(BlockSharing.Visible)]
    [InlineData(BlockSharing.Hidden)]
    public async Task Compaction_stops_under_a_snapshot_and_resumes_without_it(BlockSharing sharing)
    {
        await FillAsync(sharing);
        _disk.TakeSnapshot();
        await DeleteEveryThirdAsync();
        long free = _disk.FreeBytes;

        await RunAsync(seconds: 600);
        await Worker.TryRunNowAsync(default);

        // Without the guard, the copies would take twice the garbage.
        long trial = sharing == BlockSharing.Hidden ? (2 * SegmentBytes) + (free / 32) : 0;
        (free - _disk.FreeBytes).ShouldBeLessThan(trial + SegmentBytes);
        long settled = _disk.FreeBytes;
        _world.Time.Advance(TimeSpan.FromHours(12));
        await RunAsync(seconds: 120);
        _disk.FreeBytes.ShouldBe(settled);
        IsHeld.ShouldBeTrue();
        (await _world.PutAsync(0, -1)).ShouldBe(PeerError.None);

        _disk.DeleteSnapshot();
        await RunAsync(seconds: 30);

        (_disk.FreeBytes - free).ShouldBeGreaterThan(GarbageBytes / 2);
        IsHeld.ShouldBeFalse();
        (await _world.GetAsync(0, 1)).ShouldBe(PeerError.None);
    }

    [Theory]
    [InlineData(BlockSharing.Visible)]
    [InlineData(BlockSharing.Hidden)]
    public async Task Undo_yields_only_once_its_content_is_known_to_be_outside_snapshots(BlockSharing sharing)
    {
        await FillAsync(sharing);
        _disk.TakeSnapshot();

        (await UndoYieldsWithinAsync(seconds: 600)).ShouldBeFalse();
        IsHeld.ShouldBeTrue();

        _disk.DeleteSnapshot();

        (await UndoYieldsWithinAsync(seconds: 30)).ShouldBeTrue();
    }

    [Fact]
    public async Task A_filling_disk_asks_nothing_of_undo_while_the_set_can_write_elsewhere()
    {
        await FillAsync(BlockSharing.None);
        var (bytes, isFilling) = Worker.FindRoom(getsPartitions: true).ShouldNotBeNull();
        isFilling.ShouldBeTrue();

        Worker.NoteKept(share: 0.33, isGrowing: false, new(bytes, IsAmple: false)).NeedsSpace.ShouldBeTrue();
        Worker.NoteKept(share: 0.33, isGrowing: false, new(1 << 30, IsAmple: true)).ShouldBe(default);

        // Without a planner, the partitions of a full disk would lose a replica.
        Worker.FindRoom(getsPartitions: false);
        Worker.NoteKept(share: 0.33, isGrowing: false, new(1 << 30, IsAmple: true)).NeedsSpace.ShouldBeTrue();
    }

    [Fact]
    public async Task Undo_yields_during_a_long_round_until_a_snapshot_is_taken()
    {
        await FillAsync(BlockSharing.Visible);
        await DeleteEveryThirdAsync();
        bool yields = false;
        _disk.OnNextDelete = () =>
        {
            _world.Time.Advance(TimeSpan.FromSeconds(20));
            yields = Worker.NoteKept(share: 0.33, isGrowing: false).NeedsSpace;
            _disk.TakeSnapshot();
        };

        await Worker.RunIfFillingAsync(default);

        yields.ShouldBeTrue();
        Worker.NoteKept(share: 0.33, isGrowing: false).NeedsSpace.ShouldBeFalse();
    }

    [Theory]
    [InlineData(BlockSharing.Visible)]
    [InlineData(BlockSharing.Hidden)]
    public async Task A_disk_with_room_is_compacted_under_a_snapshot(BlockSharing sharing)
    {
        await FillAsync(sharing);
        _world.Disks[0].CapacityBytes *= 4;
        _disk.TakeSnapshot();
        await DeleteEveryThirdAsync();

        (await Worker.TryRunNowAsync(default))!.BytesFreed.ShouldBeGreaterThan(GarbageBytes / 2);
        IsHeld.ShouldBeFalse();
    }

    [Theory]
    [InlineData(BlockSharing.Visible)]
    [InlineData(BlockSharing.Hidden)]
    public async Task A_small_store_on_a_volume_that_others_fill_is_compacted_under_a_snapshot(BlockSharing sharing)
    {
        await FillAsync(sharing);
        long? capacity = _world.Disks[0].CapacityBytes *= 40;
        using IDiskFile other = _world.Disks[0].Open("other", create: true);
        other.Preallocate(capacity.Value * 83 / 100);
        _disk.TakeSnapshot();
        await DeleteEveryThirdAsync();

        (await Worker.TryRunNowAsync(default))!.BytesFreed.ShouldBeGreaterThan(GarbageBytes / 2);
        IsHeld.ShouldBeFalse();
    }

    [Fact]
    public async Task A_file_system_that_frees_lazily_is_compacted_and_no_snapshot_is_named()
    {
        long free = await FillAsync(BlockSharing.Hidden);
        await DeleteEveryThirdAsync();

        for (int commit = 0; commit < 20; commit++)
        {
            _disk.TakeSnapshot();
            await RunAsync(seconds: 30);
            IsHeld.ShouldBeFalse();
            _disk.DeleteSnapshot();
        }

        (_disk.FreeBytes - free).ShouldBeGreaterThan(GarbageBytes / 3);
    }

    [Fact]
    public async Task Another_writer_stops_compaction_only_for_minutes()
    {
        long free = await FillAsync(BlockSharing.Hidden);
        await DeleteEveryThirdAsync();
        const long Taken = 4 * SegmentBytes;
        _disk.OnNextDelete = () => _world.Disks[0].CapacityBytes -= Taken;

        await RunAsync(seconds: 600);

        (_disk.FreeBytes + Taken - free).ShouldBeGreaterThan(GarbageBytes / 2);
        IsHeld.ShouldBeFalse();
    }

    [Fact]
    public async Task A_disk_with_only_its_reserve_is_reported_before_an_upload_is_refused()
    {
        long free = await FillAsync(BlockSharing.None);
        _world.StatusOf(0).HasOnlyReserve.ShouldBeFalse();
        await _world.Node.DisposeAsync();
        _world.Disks[0].CapacityBytes -= free - SegmentBytes;

        await _world.OpenAsync();

        (_world.StatusOf(0).State, _world.StatusOf(0).HasOnlyReserve).ShouldBe((DiskState.Healthy, true));
    }

    private async Task<long> FillAsync(BlockSharing sharing)
    {
        (_world.Disks[0].KeepsReservations, _world.Disks[0].CapacityBytes) = (true, 16 << 20);
        _world.Replace(0, _disk = new SnapshotDisk(_world.Disks[0], sharing));
        await _world.OpenAsync();
        for (int number = 0; number < Blobs; number++)
        {
            (await _world.PutAsync(0, number)).ShouldBe(PeerError.None);
        }

        while (Worker.ObjectRetention > TimeSpan.FromMinutes(1))
        {
            _world.Disks[0].CapacityBytes -= SegmentBytes / 2;
            _world.Time.Advance(TimeSpan.FromMinutes(2));
            await _world.RunAsync(0);
        }

        await RunAsync(seconds: 5);
        return _disk.FreeBytes;
    }

    private async Task DeleteEveryThirdAsync()
    {
        for (int number = 0; number < Blobs; number += 3)
        {
            var request = new DeleteBlobRequest(DiskWorld.Blob(0, number), _world.Time.GetUtcNow());
            (await _world.Node.DeleteAsync(request, default)).ShouldBe(PeerError.None);
        }

        _world.Time.Advance(TimeSpan.FromDays(8));
    }

    private async Task<bool> UndoYieldsWithinAsync(int seconds)
    {
        for (int passed = 0; passed < seconds; passed += 5)
        {
            await RunAsync(seconds: 5);
            if (Worker.NoteKept(share: 0.33, isGrowing: false).NeedsSpace)
            {
                return true;
            }
        }

        return false;
    }

    private async Task RunAsync(int seconds)
    {
        for (int passed = 0; passed < seconds; passed += 5)
        {
            _world.Time.Advance(TimeSpan.FromSeconds(5));
            await _world.RunAsync(0);
            await Worker.RunIfFillingAsync(default);
        }
    }

    /// <summary>As on ZFS, the size shrinks by each deleted segment that the snapshot has.</summary>
    private sealed class SnapshotDisk(SimDisk inner, BlockSharing sharing) : DelayedDisk(inner), IDisk, ISnapshotView
    {
        private readonly SimDisk _inner = inner;
        private HashSet<string> _snapshot = [];
        private long _heldBytes;

        public BlockSharing Sharing => sharing;

        public Action? OnNextDelete { get; set; }

        public bool IsShared(string path) => sharing == BlockSharing.Visible && _snapshot.Contains(path);

        public void TakeSnapshot() => _snapshot =
        [
            .. from partition in ListDirectories("partitions")
               from name in ListFiles($"partitions/{partition}/log")
               where name.EndsWith(".log", StringComparison.Ordinal)
               select $"partitions/{partition}/log/{name}",
        ];

        public void DeleteSnapshot() =>
            (_inner.CapacityBytes, _heldBytes, _snapshot) = (_inner.CapacityBytes + _heldBytes, 0, []);

        void IDisk.Delete(string path)
        {
            long before = FreeBytes;
            Delete(path);
            if (_snapshot.Remove(path))
            {
                _heldBytes += FreeBytes - before;
                _inner.CapacityBytes -= FreeBytes - before;
            }

            if (path.EndsWith(".log", StringComparison.Ordinal))
            {
                OnNextDelete?.Invoke();
                OnNextDelete = null;
            }
        }

        protected override ValueTask WaitAsync() => ValueTask.CompletedTask;
    }
}
