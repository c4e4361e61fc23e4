using Ambry.Backup;
using Ambry.Backup.Format;
using Ambry.Backup.Upkeep;
using Shouldly;
using Xunit;
using static Ambry.Tests.Backup.BackupModel;

namespace Ambry.Tests.Backup;

public sealed class PruningTests
{
    private static readonly BackupMarks Incomplete = new(false, true, ["photos/a"]);

    private readonly MemoryTarget _target = new();
    private readonly BackupModel _model;

    public PruningTests() => _model = new BackupModel(_target);

    [Theory]
    [InlineData("7d,4w,12m", "7d,4w,12m")]
    [InlineData(" 6M, 30D", "30d,0w,6m")]
    [InlineData("", null)]
    [InlineData("7", null)]
    [InlineData("-1d", null)]
    [InlineData("1d,2d", null)]
    [InlineData("1y", null)]
    [InlineData("99999999999d", null)]
    public void Retention_is_parsed(string text, string? expected) =>
        (Retention.TryParse(text, out Retention? keep) ? $"{keep}" : null).ShouldBe(expected);

    [Fact]
    public void Each_day_week_and_month_keeps_its_last_backup() =>
        Choose(new(2, 2, 3), "01-10", "02-27", "02-28", "03-20", "03-21", "03-22", "03-23", "03-24", "03-24 02:00")
            .ShouldBe(["01-10", "02-28", "03-21", "03-23", "03-24 02:00"]);

    [Fact]
    public void An_outage_expires_nothing() =>
        Choose(new(3, 0, 0), "01-01", "01-02", "11-30").ShouldBe(["01-01", "01-02", "11-30"]);

    [Fact]
    public void Backups_with_a_mark_displace_no_good_one() =>
        Choose(new(2, 0, 0), "01-01", "01-02", "01-03", "01-03 09:00!", "01-04!", "01-05!", "01-06!")
            .ShouldBe(["01-02", "01-03", "01-05!", "01-06!"]);

    [Fact]
    public void A_backup_from_the_future_expires_like_any_other() =>
        Choose(new(2, 0, 0), "12-31", "01-02", "01-03").ShouldBe(["01-02", "01-03"]);

    [Fact]
    public async Task Expired_backups_go_with_the_packs_that_only_they_need()
    {
        string[] ids = await BackUpDaysAsync(5);
        string[] foreign = ["packs/0000000001/notes.txt", "manifests/README", $"packs/0000000009/{Guid.Empty:N}"];
        string[] torn = [$"packs/0000000002/{Guid.Empty:N}.tmp", $"manifests/{ids[1]}.tmp"];
        Array.ForEach([.. foreign, .. torn], path => _target.Files[path] = [1]);

        PruneResult result = await PruneAsync(new(2, 0, 0), options => options with { Pinned = [ids[1]] });

        result.Forgotten.ShouldBe([ids[0], ids[2]]);
        result.Kept.Select(one => one.Id).ShouldBe([ids[1], ids[3], ids[4]]);
        result.FreedBytes.ShouldBeGreaterThan(2 * 200_000);
        _target.Files.Keys.Intersect([.. foreign, .. torn]).ShouldBe(foreign, ignoreOrder: true);
        await Task.WhenAll(result.Kept.Select(one => _model.ShouldRestoreAsync(one.Id)));
    }

    [Fact]
    public async Task Pruning_that_stops_anywhere_leaves_only_whole_backups()
    {
        await BackUpDaysAsync(4);
        int changes = 0;
        _target.Changing = async _ =>
        {
            changes++;
            foreach (string id in await _model.Repository.ListIdsAsync(default))
            {
                await _model.ShouldRestoreAsync(id);
            }
        };

        await PruneAsync(new(1, 0, 0));

        changes.ShouldBeGreaterThan(6);
    }

    [Fact]
    public async Task A_former_runs_late_pruning_spares_later_runs()
    {
        await BackUpDaysAsync(2);
        BackupSummary former = _model.Last!.Backup;
        string[] later = await BackUpDaysAsync(2);
        _model.Put("new", 900_000);
        _model.Added = _ => _model.Repository.PruneAsync(new PruneOptions(former, new(0, 0, 0)), default);

        foreach (string id in (string[])[former.Id, .. later, (await _model.BackUpAsync()).Backup.Id])
        {
            await _model.ShouldRestoreAsync(id);
        }
    }

    [Fact]
    public async Task An_unreadable_manifest_stops_pruning_until_it_is_forgotten()
    {
        string[] ids = await BackUpDaysAsync(3);
        string[] files = [.. _target.Files.Keys];
        _target.Files[$"manifests/{ids[1]}"][^1] ^= 1;

        (await FaultOfAsync(() => PruneAsync(new(2, 0, 0)))).ShouldBe(BackupFault.Damaged);

        _target.Files.Keys.ShouldBe(files);
        await _model.Repository.ForgetAsync(ids[1], default);
        (await PruneAsync(new(2, 0, 0))).FreedBytes.ShouldBeGreaterThan(200_000);
    }

    [Fact]
    public async Task A_listing_without_the_committed_manifest_prunes_nothing()
    {
        string[] ids = await BackUpDaysAsync(2);
        _target.Files.Remove($"manifests/{ids[1]}");
        _target.Changing = path => throw new InvalidOperationException(path);

        (await FaultOfAsync(() => PruneAsync(new(1, 0, 0)))).ShouldBe(BackupFault.Missing);
    }

    [Fact]
    public async Task A_backup_that_lost_a_pack_does_not_displace_the_last_whole_one()
    {
        string[] ids = await BackUpDaysAsync(2);
        _target.Files.Remove(_target.Packs[^1]);
        await _model.BackUpAsync(Incomplete);

        (await PruneAsync(new(0, 0, 0))).Forgotten.ShouldBe([ids[1]]);
    }

    [Fact]
    public async Task Every_locked_backup_outlives_the_deletion_of_all_that_the_locks_allow()
    {
        var plain = _model.Options;
        _model.Options = run => plain(run) with { Lock = TimeSpan.FromDays(10) };
        _model.Put("old", 500_000);
        List<string> ids = [];
        for (int day = 0; day < 30; day++, _target.Now += TimeSpan.FromDays(1))
        {
            ids.AddRange(await BackUpDaysAsync(1));
            (await PruneAsync(new(1, 0, 0))).Kept.Select(one => one.Id).ShouldBe(ids.TakeLast(10));
            MemoryTarget left = _target.Copy();
            DateTimeOffset lastMoment = _target.Now.AddDays(10).AddSeconds(-1);
            foreach (string path in _target.Files.Keys.Where(path => _target.Locks[path] <= lastMoment))
            {
                left.Files.Remove(path);
            }

            await _model.ShouldRestoreAsync(ids[^1], left);
            left.Files.Keys.ShouldContain("ambry-backup");
        }

        (await FaultOfAsync(() => _model.Repository.ForgetAsync(ids[^1], default))).ShouldBe(BackupFault.Refused);

        // The marker each day, and the packs of "old" and "same" once in eight days.
        _target.Extensions.ShouldBeLessThan(30 + 30);
    }

    [Fact]
    public async Task A_hundred_turns_read_every_pack_and_each_reads_few()
    {
        _model.Options = run => run with { PackBytes = 1000 };
        _model.Put("large", 300_000);
        BackupManifest manifest = await _model.BackUpAsync();
        Array.ForEach(_target.Packs, path => _target.Files[path][^1] ^= 1);
        HashSet<string> found = [];

        for (int turn = 57; turn < 157; turn++)
        {
            VerifyResult result = await Verification.CheckSomeAsync(_model.Repository, manifest, turn, default);
            result.Packs.ShouldBeInRange(1, 20);
            found.UnionWith(result.DamagedPacks);
        }

        found.Count.ShouldBe(manifest.Packs.Count);
    }

    [Fact]
    public async Task Verification_reads_each_pack_once_and_names_the_backups_with_damage()
    {
        string[] ids = await BackUpDaysAsync(3);
        List<(long Read, long Total)> progress = [];
        Task<VerifyResult> VerifyAsync() =>
            Verification.CheckAllAsync(_model.Repository, (read, total) => progress.Add((read, total)), default);
        (await VerifyAsync()).IsIntact.ShouldBeTrue();
        (progress.Count, progress[^1].Read).ShouldBe((_target.Packs.Length, progress[^1].Total));

        _target.Files[_target.Packs[^1]][200] ^= 1;
        _target.Files[$"manifests/{ids[0]}"][40] ^= 1;

        (await VerifyAsync()).DamagedBackups.ShouldBe([ids[2], ids[0]]);
        _target.Reading = path => _ = path[0] == 'p' ? throw new BackupException(BackupFault.Unavailable, "slow") : 0;
        (await FaultOfAsync(VerifyAsync)).ShouldBe(BackupFault.Unavailable);
    }

    /// <param name="times">In 2027, by ascending run. An exclamation mark makes a backup incomplete.</param>
    private static string[] Choose(Retention keep, params string[] times)
    {
        BackupSummary[] all =
        [
            .. times.Select((time, run) => new BackupSummary(
                $"{run:D10}-{time}",
                StoreId,
                DateTimeOffset.Parse($"2027-{time.TrimEnd('!')}Z", System.Globalization.CultureInfo.InvariantCulture),
                default,
                false,
                time.EndsWith('!') ? Incomplete : BackupMarks.None,
                0,
                0,
                0)),
        ];
        return [.. keep.Choose(all).Order(StringComparer.Ordinal).Select(id => id[11..])];
    }

    /// <summary>Each day replaces one object that fills a pack, and keeps another.</summary>
    private async Task<string[]> BackUpDaysAsync(int days)
    {
        if (_model.Run == 0)
        {
            _model.Put("same", 200_000);
        }

        string[] ids = new string[days];
        for (int day = 0; day < days; day++)
        {
            _model.Remove("daily");
            _model.Put("daily", 200_000);
            _model.Moment += TimeSpan.FromDays(1);
            ids[day] = (await _model.BackUpAsync()).Backup.Id;
        }

        return ids;
    }

    private Task<PruneResult> PruneAsync(Retention keep, Func<PruneOptions, PruneOptions>? change = null)
    {
        var options = new PruneOptions(_model.Last!.Backup, keep);
        return _model.Repository.PruneAsync(change?.Invoke(options) ?? options, default);
    }
}
