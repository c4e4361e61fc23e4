using Ambry.Disks;
using Ambry.Protocol;
using Ambry.Store;
using Ambry.Testing;
using Shouldly;
using Xunit;
using static Ambry.Tests.Store.StoreKit;

namespace Ambry.Tests.Store;

public sealed class BatchDeleterTests
{
    private readonly SimDisk _disk = new();

    [Fact]
    public async Task Only_live_blobs_of_the_partition_are_deleted_and_stay_so_after_a_power_cut()
    {
        await using BlobStore store = await FillAsync(_disk, blobs: 4);
        await DeleteAsync(store, 1);
        var foreign = new BlobId(Id(3).Origin, 1, 2, new PartitionId(8), BlobKind.Simple, Id(3).Uuid);

        bool[] deleted = await store.DeleteTogetherAsync([Id(0), Id(1), Id(9), Id(0), foreign, Id(2)], Start);

        deleted.ShouldBe([true, false, false, false, false, true]);
        await using BlobStore again = await OpenAsync(_disk.CrashedCopy(TestSeed.Value));
        (await ErrorsAsync(again, 4)).ShouldBe([PeerError.Deleted, PeerError.Deleted, PeerError.Deleted, default]);
        again.DeleteCount.ShouldBe(3);
    }

    [Fact]
    public async Task A_blob_that_was_undeleted_is_deleted_in_its_new_life()
    {
        await using BlobStore store = await FillAsync(_disk, blobs: 1);
        await DeleteAsync(store, 0);
        (await UndeleteAsync(store, 0)).ShouldBe(PeerError.None);

        (await store.DeleteTogetherAsync([Id(0)], Start)).ShouldBe([true]);

        (await store.FindSinceAsync(0, 10, default)).Entries[^1].LifeVersion.ShouldBe((ushort)1);
        (await ErrorOfAsync(store, 0)).ShouldBe(PeerError.Deleted);
    }

    [Fact]
    public async Task It_skips_a_blob_that_is_being_changed_and_later_changes_wait_for_its_sync()
    {
        await using BlobStore store = await FillAsync(_disk, blobs: 2);
        var sync = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _disk.SyncBarrier = sync.Task;

        Task<PeerError> before = DeleteAsync(store, 0);
        Task<bool[]> batch = store.DeleteTogetherAsync([Id(0), Id(1)], Start).AsTask();
        Task<PeerError> after = DeleteAsync(store, 1);

        batch.IsCompleted.ShouldBeFalse();
        sync.SetResult();
        (await batch).ShouldBe([false, true]);
        (await before, await after).ShouldBe((PeerError.None, PeerError.Deleted));
    }

    [Fact]
    public async Task The_look_ups_of_old_blobs_wait_for_the_disk_together()
    {
        var disk = new HeldReadsDisk(_disk);
        await (await FillAsync(disk, blobs: 9, rollEntries: 2)).DisposeAsync();
        await using BlobStore store = await OpenAsync(disk, Options(rollEntries: 2));
        disk.HoldsReads = true;

        Task<bool[]> batch = store.DeleteTogetherAsync([Id(0), Id(2), Id(4)], Start).AsTask();

        int held = disk.Held;
        disk.HoldsReads = false;
        while (disk.Held > 0)
        {
            disk.Release(0);
        }

        (await batch).ShouldBe([true, true, true]);
        held.ShouldBe(3);
    }

    [Fact]
    public async Task A_full_disk_deletes_nothing_and_leaves_the_blobs_unlocked()
    {
        await using BlobStore store = await FillAsync(_disk, blobs: 2);
        _disk.WriteFault = path => new DiskFullException($"No room for {path}.", null);

        (await store.DeleteTogetherAsync([Id(0), Id(1)], Start)).ShouldBe([false, false]);

        _disk.WriteFault = null;
        (await ErrorsAsync(store, 2)).ShouldBe([PeerError.None, PeerError.None]);
        (await store.DeleteTogetherAsync([Id(0), Id(1)], Start)).ShouldBe([true, true]);
    }

    [Fact]
    public async Task A_failed_sync_is_no_success_and_fails_the_store()
    {
        await using BlobStore store = await FillAsync(_disk, blobs: 50);
        BlobId[] ids = [.. Enumerable.Range(0, 50).Select(Id)];
        _disk.SyncFault = _ => new IOException("The device failed.");

        (await store.DeleteTogetherAsync(ids, Start)).ShouldNotContain(true);

        store.Status.State.ShouldBe(StoreState.Failed);
        (await store.DeleteTogetherAsync(ids, Start)).ShouldNotContain(true);
    }

    private static async Task<BlobStore> FillAsync(IDisk disk, int blobs, int rollEntries = 10_000)
    {
        BlobStore store = await OpenAsync(disk, Options(rollEntries));
        for (int i = 0; i < blobs; i++)
        {
            (await PutAsync(store, i, Content(i, 100))).ShouldBe(PeerError.None);
        }

        return store;
    }

    private static Task<PeerError[]> ErrorsAsync(BlobStore store, int blobs) =>
        Task.WhenAll(Enumerable.Range(0, blobs).Select(number => ErrorOfAsync(store, number)));
}
