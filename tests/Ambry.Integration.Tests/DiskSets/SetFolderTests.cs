using Ambry.ClusterMap;
using Ambry.Configuration;
using Ambry.Disks;
using Ambry.Host.Dev;
using Ambry.Identity.Secrets;
using Ambry.Node;
using Ambry.Node.Cluster;
using Ambry.Node.DiskSets;
using Ambry.Node.Formation;
using Ambry.Protocol;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.Integration.Tests.DiskSets;

/// <summary>What a start does with the folders, before any node opens.</summary>
public sealed class SetFolderTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("ambry-folders-").FullName;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact]
    public async Task The_order_of_the_folders_does_not_matter()
    {
        await StartAsync(1, 2, 3);

        (await StartAsync(3, 1, 2)).Folders.Select(folder => folder.Node!.Value.Port).ShouldBe([6669, 6667, 6668]);
    }

    [Fact]
    public async Task A_missing_key_ring_is_copied_and_an_edit_of_one_copy_is_neither_used_nor_overwritten()
    {
        await StartAsync(1, 2, 3);
        await File.WriteAllTextAsync(PathOf(2, "keys"), KeyRing.NewKey());

        await StartAsync(1, 2, 3);
        (await File.ReadAllTextAsync(PathOf(3, "keys"))).ShouldBe(await File.ReadAllTextAsync(PathOf(2, "keys")));

        string edit = KeyRing.NewKey();
        await File.WriteAllTextAsync(PathOf(3, "keys"), edit);
        RunningSet set = await StartAsync(1, 2, 3);

        set.Warnings.ShouldContain(line => line.Contains("the copies of the key ring ('keys') differ"));
        set.FindText("keys").ShouldBe(await File.ReadAllTextAsync(PathOf(2, "keys")));
        (await File.ReadAllTextAsync(PathOf(3, "keys"))).ShouldBe(edit);

        await File.WriteAllTextAsync(PathOf(1, "keys"), edit);
        await File.WriteAllTextAsync(PathOf(2, "keys"), KeyRing.NewKey());
        (await RefuseAsync(1, 2, 3)).ShouldContain("the copies of the key ring ('keys') differ");
    }

    [Fact]
    public async Task Foreign_files_stop_a_new_set_and_only_take_one_disk_from_an_existing_one()
    {
        Directory.CreateDirectory(PathOf(4, "photos"));
        (await RefuseAsync(1, 2, 4)).ShouldContain("it holds 'photos'");
        Directory.Exists(PathOf(1)).ShouldBeFalse();

        await StartAsync(1, 2, 3);
        (await StartAsync(1, 2, 4)).Warnings.ShouldContain($"{PathOf(4)} is not empty: it holds 'photos'");
        Directory.GetFileSystemEntries(PathOf(4)).Length.ShouldBe(1);
    }

    [Fact]
    public async Task A_disk_of_another_store_is_refused()
    {
        await StartAsync(1, 2, 3);
        await StartAsync(4, 5, 6);

        (await RefuseAsync(1, 2, 6)).ShouldStartWith($"{PathOf(6)} is a disk of the store");
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public async Task A_growth_that_ended_before_a_new_disk_had_its_label_goes_on(int firstEmpty)
    {
        using (var disk = new FileDisk(PathOf(1)))
        {
            await DevLayout.LoadAsync(disk, default);
        }

        await StartAsync(1, 2, 3);
        for (int number = firstEmpty; number <= 3; number++)
        {
            Directory.Delete(PathOf(number), recursive: true);
            Directory.CreateDirectory(PathOf(number));
        }

        RunningSet set = await StartAsync(1, 2, 3);

        set.Slots.ShouldAllBe(slot => slot.Entry != null);
        set.Roster.Members.ShouldBe([DevLayout.Node]);
        set.Roster.Disks.Count(disk => disk.IsAdded).ShouldBe(2);
    }

    [Fact]
    public async Task A_growth_that_the_map_cannot_take_leaves_the_single_store_as_it_was()
    {
        using (var disk = new FileDisk(PathOf(1)))
        {
            await DevLayout.LoadAsync(disk, default);
        }

        (await Should.ThrowAsync<StartupException>(() => StartAsync([1, 2, 3], parity: 2))).Message
            .ShouldContain("parity 2 is impossible");
        File.Exists(PathOf(1, DiskLabel.FileName)).ShouldBeFalse();
    }

    [Theory]
    [InlineData(true, 1, 1L << 50, null)]
    [InlineData(false, 1, 1L << 50, "no disk is mounted there")]
    [InlineData(true, 2, 1L << 50, "is not filled because 2 of the 3 disks")]
    [InlineData(true, 1, 1L << 20, "a disk of a set needs 160 MB")]
    [InlineData(true, 1, 420_000_000L, "less than half of the former disk")]
    public async Task A_running_set_fills_an_empty_folder_only_when_that_is_safe(
        bool isMounted, int lost, long bytes, string? fault)
    {
        RunningSet set = await StartAsync(1, 2, 3);
        RosterEntry[] absent =
            [.. set.Roster.Disks.Take(lost).Select(disk => disk with { Place = disk.Place with { IsMounted = true } })];
        var facts = new FolderFacts(absent[0].Place with { IsMounted = isMounted }, FolderKind.Empty)
        {
            TotalBytes = bytes,
        };

        (RosterEntry? entry, string? found) = SetRules.Admit(facts, set.Roster, set.Layout, absent, []);

        (entry?.Generation).ShouldBe(fault is null ? 2 : null);
        (found ?? "none").ShouldContain(fault ?? "none");
    }

    [Theory]
    [InlineData(true, true, "the next start adds it as a new disk")]
    [InlineData(true, false, "is retired; leave it out")]
    [InlineData(false, true, "is retired; leave it out")]
    public async Task A_running_set_does_not_miss_a_retired_disk(bool isReadable, bool isMounted, string fault)
    {
        RunningSet set = await StartAsync(1, 2, 3, 4);
        RosterEntry last = set.Roster.Disks[3];
        SetRoster roster = set.Roster with
        {
            Disks = [.. set.Roster.Disks.Take(3)],
            Retired = [last with { Place = last.Place with { IsMounted = true } }],
        };
        FolderFacts facts = isReadable
            ? new(last.Place with { IsMounted = isMounted }, FolderKind.Empty)
            : FolderFacts.Unusable(last.Place.Folder, "cannot be read");

        (RosterEntry? entry, string? found) = SetRules.Admit(facts, roster, set.Layout, [], []);

        entry.ShouldBeNull();
        found.ShouldNotBeNull().ShouldContain(fault);
    }

    [Fact]
    public async Task An_empty_disk_in_the_place_of_a_retired_one_does_not_stop_a_set_that_lacks_a_disk()
    {
        RunningSet set = await StartAsync(1, 2, 3, 4, 5);
        await set.ChangeRosterAsync(
            roster => roster with { Disks = [.. roster.Disks.Take(4)], Retired = [roster.Disks[4]] });
        Directory.Delete(PathOf(5), recursive: true);
        Directory.CreateDirectory(PathOf(5));
        Directory.Move(PathOf(4), PathOf(9));

        (await StartAsync(1, 2, 3, 4, 5)).Roster.Disks.Count.ShouldBe(4);

        Directory.Move(PathOf(9), PathOf(4));
        (await StartAsync(1, 2, 3, 4, 5)).Roster.Disks.Count.ShouldBe(5);
    }

    [Fact]
    public async Task Fragments_that_may_still_be_empty_do_not_stand_in_for_the_full_replica()
    {
        ClusterLayout layout = (await StartAsync(1, 2, 3, 4)).Layout;
        PartitionEntry coded = layout.PartitionLayout.Partitions.First(partition => partition.Coding is not null);
        DataNodeId[] lost = [new(coded.Replicas[0].Hostname, coded.Replicas[0].Port)];

        LossWith(ReplicaState.Standby).ShouldBe("the remaining disks cannot rebuild all objects");
        LossWith(ReplicaState.Inactive).ShouldBeNull();

        string? LossWith(ReplicaState state)
        {
            ReplicaEntry full = coded.Replicas[0] with { Fragment = null, ReplicaState = state };
            PartitionEntry converting = coded with { Replicas = [full, .. coded.Replicas.Skip(1)] };
            return SetRules.FindContentLoss(
                layout with { PartitionLayout = layout.PartitionLayout with { Partitions = [converting] } },
                lost,
                lost);
        }
    }

    [Theory]
    [InlineData(true, false, true)]
    [InlineData(true, true, false)]
    [InlineData(false, false, false)]
    public async Task An_empty_machine_refills_onto_the_root_file_system_only_if_it_was_there_before(
        bool isOnRoot, bool wasOnRoot, bool isRefused)
    {
        SetPlan plan = (await StartAsync(1, 2, 3)).Plan;
        var former = new RosterEntry(new("other", 1), 1, new FolderPlace("/d", IsMounted: false, wasOnRoot));

        // An earlier release has reported the same disk without its place.
        SetRoster roster = plan.Roster.WithOthers([new(former.Node, 1)]).WithOthers([KnownDisk.Of(former)]);
        StoreSeed seed = ClusterSeeds.ToStore(ClusterSeeds.ToWire(SetFolders.SeedOf(plan with { Roster = roster })));

        (SetRules.FindUnmounted(seed, former.Node, former.Place with { IsOnRoot = isOnRoot }) is not null)
            .ShouldBe(isRefused);
    }

    [Theory]
    [InlineData(1_000_000, "is on a full disk")]
    [InlineData(150_000_000, "none")]
    public void A_new_store_needs_free_space(long freeBytes, string fault)
    {
        var facts = new FolderFacts(new("/d", true, false), FolderKind.Empty) { TotalBytes = 1L << 40 };

        (SetRules.FindNoRoom(facts with { FreeBytes = freeBytes }) ?? "none").ShouldContain(fault);
    }

    [Fact]
    public async Task The_former_disk_of_a_machine_that_came_back_empty_is_refused()
    {
        await StartAsync(1, 2, 3);
        using (var former = new SetFolders([PathOf(1), PathOf(2), PathOf(3)], Machine.Real))
        using (var empty = new SetFolders([PathOf(4), PathOf(5), PathOf(6)], Machine.Real))
        {
            SetPlan plan = SetPlan.Make(await former.SurveyAsync(), default, Guid.Empty)!;
            await empty.WriteSeedAsync(SetFolders.SeedOf(plan), [.. plan.Roster.Nodes]);
        }

        (await RefuseAsync(4, 5, 3)).ShouldContain("is the former disk of node");
    }

    [Fact]
    public async Task A_start_finishes_a_restore_that_ended_at_its_commit_and_a_late_disk_follows()
    {
        RunningSet before = await StartAsync(1, 2, 3);
        Array.ForEach([1, 2, 3], disk => Directory.CreateDirectory(PathOf(disk, "mapping/old")));
        Directory.CreateDirectory(PathOf(3, "built/new"));
        using (var folder = new SetFolder(PathOf(3), Machine.Real))
        {
            DiskLabel label = (await folder.SurveyAsync(readsMap: false)).Label!;
            await SetEpochs.CommitAsync(folder, label, before.Seed with { Epoch = 7, Members = [label.Node] }, "built");
        }

        await StartAsync(9, 2, 3);
        await StartAsync(1, 2, 3);

        Directory.GetDirectories(_root, "old", SearchOption.AllDirectories).Order()
            .ShouldBe(Enumerable.Range(1, 3).Select(disk => PathOf(disk, "mapping.former-1/old")));
        Directory.Exists(PathOf(3, "mapping/new")).ShouldBeTrue();
    }

    private string PathOf(int disk, string name = "") => Path.Combine($"{_root}/d{disk}", name);

    private async Task<string> RefuseAsync(params int[] disks) =>
        (await Should.ThrowAsync<StartupException>(() => StartAsync(disks))).Message;

    private Task<RunningSet> StartAsync(params int[] disks) => StartAsync(disks, parity: null);

    private async Task<RunningSet> StartAsync(int[] disks, int? parity)
    {
        ServerOptions options = DevDefaults.For(PathOf(disks[0])) with
        {
            DiskSet = new DiskSetOptions([.. disks.Select(disk => PathOf(disk))], parity),
        };
        var node = new NodeContext(options, Machine.Real, NullLoggerFactory.Instance, meters: null);
        await using (node.Lifetime)
        {
            return await RunningSet.OpenAsync(node);
        }
    }
}
