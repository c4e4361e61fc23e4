using Ambry.Objects.Backups;
using Ambry.Protocol;
using Ambry.Testing.Peers;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Objects;

public sealed class BackupPartsTests : IAsyncLifetime
{
    private BackupWorld _world = null!;

    private BackupSearch Search => new(_world.Objects.Listing, _world.Objects.Routing.Router);

    public async Task InitializeAsync()
    {
        _world = await BackupWorld.CreateAsync();
        await _world.BackUpAsync(1);
        _world.IsByShard = true;
    }

    public Task DisposeAsync() => _world.DisposeAsync().AsTask();

    [Fact]
    public async Task Backups_in_parts_replace_whole_ones_restore_and_leave_nothing_when_deleted()
    {
        await _world.BackUpAsync(BackupWorld.KeptMax + 1);

        var found = await _world.FindAsync();
        found.ShouldBe((await _world.Worker.ReadCatalogAsync(default)).Backups.Reverse());
        BlobId[] parts = await PartsOfAsync(found[0]);
        parts.Length.ShouldBe(_world.Store.ShardCount + 1);
        (await _world.Worker.TryDeleteAsync(parts[0], default)).ShouldBeFalse();
        await _world.RestoreAsync(found[0]);
        (await _world.Objects.ReadAsync("key-6")).ShouldBe([6]);
        await ShouldLeaveNothingAsync();
    }

    [Fact]
    public async Task A_backup_that_is_cut_off_after_any_blob_is_no_backup_and_is_removed()
    {
        for (int allowed = 0; (await _world.FindAsync()).Count == 1; allowed++)
        {
            HashSet<BlobId> written = [];
            _world.Objects.Routing.Peers.FaultBefore = call =>
                call.Operation != PeerOperation.Put || written.Contains(call.Id)
                || (written.Count < allowed && written.Add(call.Id)) ? PeerError.None : PeerError.PartitionReadOnly;
            _world.Objects.Routing.Time.Advance(BackupWorld.Interval);
            var fault = await Record.ExceptionAsync(async () => await _world.Worker.TakeAsync(default));
            (fault is IOException).ShouldBe((await _world.FindAsync()).Count == 1);
            allowed.ShouldBeLessThan(100);
        }

        await ShouldLeaveNothingAsync();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_backup_with_a_damaged_list_or_part_is_replaced_and_removed(bool isList)
    {
        await _world.BackUpAsync(1);
        var damaged = (await _world.FindAsync())[0];
        BlobId blob = isList ? damaged.BlobId : (await PartsOfAsync(damaged)).First(id => id.Kind == BlobKind.Simple);
        Array.ForEach(_world.Objects.Routing.Nodes, node => _world.Objects.Routing.Peers.Corrupt(node, blob));

        await _world.RunAsync();
        await _world.RunAsync();

        (await _world.FindAsync()).ShouldNotContain(damaged);
        await ShouldLeaveNothingAsync();
    }

    private async Task<BlobId[]> PartsOfAsync(StoredBackup backup)
    {
        var labels = await Task.WhenAll(
            _world.BackupBlobIds.Select(async id => (Id: id, (await Search.LabelOfAsync(id, default)).Label)));
        return [.. labels.Where(one => one.Label!.IsPart && one.Label.Id == backup.Label.Id).Select(one => one.Id)];
    }

    private async Task ShouldLeaveNothingAsync()
    {
        foreach (var backup in await _world.FindAsync())
        {
            (await _world.Worker.TryDeleteAsync(backup.BlobId, default)).ShouldBeTrue();
        }

        _world.BackupBlobIds.ShouldBeEmpty();
    }
}
