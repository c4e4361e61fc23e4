using Ambry.Backup;
using Ambry.Backup.Format;
using Ambry.Backup.Targets;
using Ambry.Backup.Upkeep;
using Ambry.Disks;
using Ambry.Testing;
using Shouldly;
using Xunit;
using static Ambry.Tests.Backup.BackupModel;

namespace Ambry.Tests.Backup;

public sealed class FolderTargetTests
{
    private readonly SimDisk _disk = new();
    private readonly BackupModel _model;

    public FolderTargetTests()
    {
        _model = new BackupModel(Open(_disk));
        _model.Put("first", 250_000);
    }

    [Fact]
    public async Task A_power_cut_at_any_call_of_a_run_and_its_pruning_leaves_only_whole_backups()
    {
        await _model.BackUpAsync();
        _model.Remove("first");
        _model.Put("second", 250_000);
        List<SimDisk> cuts = [];
        _disk.CallBegun = _ => cuts.Add(_disk.Fork());

        BackupManifest second = await _model.BackUpAsync();
        SimDisk finished = _disk.Fork();
        await _model.Repository.PruneAsync(new PruneOptions(second.Backup, new(1, 0, 0)), default);

        cuts.Count.ShouldBeGreaterThan(30);
        for (int seed = TestSeed.Value; seed < TestSeed.Value + 4; seed++)
        {
            await _model.ShouldRestoreAsync(second.Backup.Id, Open(finished.CrashedCopy(seed)));
            foreach (FolderTarget left in cuts.Select(cut => Open(cut.CrashedCopy(seed))))
            {
                IReadOnlyList<string> ids = await new BackupRepository(left, _model.Key).ListIdsAsync(default);
                ids.ShouldNotBeEmpty($"seed {seed}");
                await Task.WhenAll(ids.Select(id => _model.ShouldRestoreAsync(id, left)));
            }
        }
    }

    [Theory]
    [InlineData(DiskFault.Full, BackupFault.Full)]
    [InlineData(DiskFault.ReadOnly, BackupFault.Refused)]
    [InlineData(DiskFault.Gone, BackupFault.NotFound)]
    [InlineData(DiskFault.Hung, BackupFault.Unavailable)]
    [InlineData(DiskFault.Device, BackupFault.Unavailable)]
    public async Task A_failed_write_has_a_type_and_leaves_no_file(DiskFault cause, BackupFault expected)
    {
        string first = (await _model.BackUpAsync()).Backup.Id;
        _model.Put("second", 250_000);
        _disk.WriteFault = _ =>
            cause == DiskFault.Full ? new DiskFullException("", null) : new DiskException(cause, "", null);

        (await FaultOfAsync(() => _model.BackUpAsync())).ShouldBe(expected);

        _disk.ListFiles("packs/0000000002").ShouldBeEmpty();
        await _model.ShouldRestoreAsync(first);
    }

    [Fact]
    public async Task A_bad_sector_is_the_loss_of_one_pack_and_a_dead_device_is_not()
    {
        BackupManifest first = await _model.BackUpAsync();
        string pack = first.Pages[0].Extents[0].Pack;
        var error = new DiskException(DiskFault.Device, "Input/output error", null);
        _disk.ReadFault = path => path[0] == 'm' ? null : error;
        Task<VerifyResult> VerifyAsync() => Verification.CheckAllAsync(_model.Repository, (_, _) => { }, default);
        (await FaultOfAsync(VerifyAsync)).ShouldBe(BackupFault.Unavailable);

        _disk.ReadFault = path => path == $"packs/{pack}" ? error : null;

        (await VerifyAsync()).DamagedPacks.ShouldBe([pack]);
        await _model.ShouldRestoreAsync((await _model.BackUpAsync()).Backup.Id);
    }

    private static FolderTarget Open(SimDisk disk) => new(disk, new(TimeProvider.System, 0));
}
