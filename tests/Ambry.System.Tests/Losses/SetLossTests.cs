using Ambry.Configuration;
using Ambry.Host.Dev;
using Ambry.Integration.Tests.Losses;
using Ambry.Integration.Tests.Support;
using Ambry.Node.Cluster;
using Ambry.Server;
using Xunit.Abstractions;

namespace Ambry.SystemTests.Losses;

/// <summary>Starts of a set of three disks that lack parts. The set has three copies and the code 2+1.</summary>
public sealed class SetLossTests : IAsyncLifetime
{
    private const int CodedBytes = 1 << 19;
    private const string OutOfService = "serves without the disk";

    private readonly string _root = Directory.CreateTempSubdirectory("ambry-set-loss-").FullName;
    private readonly StoredData _data = new();
    private readonly HashSet<uint> _codedIds = [];
    private readonly ITestOutputHelper _output;
    private readonly TestNode _set;
    private FolderImage _older = null!;
    private FolderImage _whole = null!;

    // The folders of two partitions that have grown since _older, relative to a disk.
    private string _replicated = null!;
    private string _coded = null!;

    public SetLossTests(ITestOutputHelper output)
    {
        ServerOptions dev = DevDefaults.For($"{_root}/d1");
        _output = output;
        _set = new TestNode(dev with
        {
            DiskSet = new DiskSetOptions([$"{_root}/d1", $"{_root}/d2", $"{_root}/d3"], Parity: null),
            S3 = dev.S3! with { Listen = dev.S3.Listen with { Port = 0 } },
            SegmentBytes = DevLayout.SegmentBytesMin,
            MetadataStore = dev.MetadataStore with
            {
                SegmentBytes = 10 << 20,
                Shards = 2,
                ElectionTimeout = TestNode.ElectionTimeout,
            },
            Variables = _ => null,
        });
    }

    /// <summary>Leaves a stopped set whose replicas are equal.</summary>
    public async Task InitializeAsync()
    {
        ReplicaStatus[] before = await GrowAsync("first");
        _older = new FolderImage(_root);
        ReplicaStatus[] after = await GrowAsync("second");
        _whole = new FolderImage(_root);
        ILookup<bool, string> grown = after
            .Where(replica => before.Any(old => old.Partition == replica.Partition && old.LastLsn < replica.LastLsn))
            .Select(replica => replica.Partition.Value)
            .ToLookup(_codedIds.Contains, id => $"disk0/partitions/{id}");
        (_replicated, _coded) = (grown[false].First(), grown[true].First());
    }

    public async Task DisposeAsync()
    {
        await _set.DisposeAsync();
        Directory.Delete(_root, recursive: true);
    }

    [Fact]
    public async Task Content_that_too_many_disks_lack_stops_every_start_until_it_is_put_back()
    {
        (string Path, int Disks)[] parts =
        [
            ("disk0", 3), (_replicated, 3), ($"{_replicated}/log", 3), ($"{_replicated}/store.descriptor", 3),
            (_coded, 2), ($"{_coded}/log", 2),
        ];
        foreach ((string part, int disks) in parts)
        {
            string[] paths = [.. Enumerable.Range(1, disks).Select(disk => $"d{disk}/{part}")];
            foreach ((string name, Action<string> damage) in DamagesOf(paths[0]))
            {
                Array.ForEach(paths, damage);

                // The second start shows that the first one has kept the record of the loss.
                for (int start = 0; start < 2; start++)
                {
                    string refusal = (await _set.TryStartAsync()).ShouldNotBeNull($"{part} {name}");
                    _output.WriteLine($"{part} {name}: {refusal}");
                    refusal.ShouldContain("--accept-loss content");
                }

                Array.ForEach(paths, _whole.PutBack);
            }
        }

        await _set.StartAsync();
        await _data.ShouldReadBackAsync(_set);
    }

    [Fact]
    public async Task A_refusal_creates_no_missing_folder_and_counts_a_missing_disk()
    {
        _whole.Remove("d3");
        _whole.Remove($"d1/{_coded}");

        (await _set.RefuseAsync()).ShouldStartWith($"{_root}/d1/{_coded} is missing");
        Directory.Exists($"{_root}/d1/{_coded}").ShouldBeFalse();

        _whole.PutBack("d3");
        await _set.StartAsync();
        await _data.ShouldReadBackAsync(_set);
    }

    [Fact]
    public async Task Content_that_the_other_disks_can_rebuild_needs_no_flag()
    {
        _whole.Remove($"d1/{_replicated}");
        _older.PutBack($"d2/{_replicated}");
        _whole.Remove($"d3/{_coded}");
        await _set.StartAsync();
        await _set.StopAsync();

        // Only the rebuilt replicas can refill these.
        _whole.Remove($"d3/{_replicated}");
        _whole.Remove($"d1/{_coded}");
        await _set.StartAsync();

        await _data.ShouldReadBackAsync(_set);
    }

    [Fact]
    public async Task Damaged_replicas_are_rebuilt_without_an_operator()
    {
        _whole.Remove($"d1/{_replicated}/store.descriptor");
        _whole.Remove($"d2/{_coded}/log");
        await _set.StartAsync();
        await Poll.UntilAsync(
            () => Task.FromResult(((string[])[$"{_root}/d1/disk0/damaged", $"{_root}/d2/disk0/damaged"])
                .All(aside => Directory.Exists(aside) && Directory.GetDirectories(aside) is [])
                && _set.Node.StorageNodes.SelectMany(node => node.Replicas).All(r => r.IsServing && r.IsInSync)),
            TestNode.Limit,
            "the rebuilds do not end");
        await _set.StopAsync();

        // Every coded object now needs the rebuilt fragment.
        _whole.Remove($"d3/{_coded}");
        await _set.StartAsync();
        await _data.ShouldReadBackAsync(_set);
    }

    [Theory]
    [InlineData("")]
    [InlineData("/store.descriptor")]
    public async Task An_accepted_loss_needs_the_flag_only_once(string part)
    {
        Array.ForEach([1, 2, 3], disk => _whole.Remove($"d{disk}/{_replicated}{part}"));
        await _set.RefuseAsync(AcceptedLoss.Metadata);

        foreach (AcceptedLoss accepted in (AcceptedLoss[])[AcceptedLoss.Content, AcceptedLoss.None])
        {
            await _set.OpenAsync(accepted);
            _set.Node.StorageNodes.Count.ShouldBe(3);
            await _data.PutAsync(_set, $"after-{accepted}", CodedBytes);
            await _set.StopAsync();
        }
    }

    [Fact]
    [Trait("Form", "Long")]
    public async Task Every_part_of_one_disk_is_recovered_or_missed()
    {
        Dictionary<string, string> missed = [];
        foreach (string path in _whole.Paths.Where(path => Path.GetDirectoryName(path) == "d1"))
        {
            foreach ((string name, Action<string> damage) in DamagesOf(path))
            {
                damage(path);
                string? refusal = await _set.TryStartAsync();
                await (refusal is null ? _data.ShouldReadBackAsync(_set) : Task.CompletedTask);
                if (refusal is not null || _set.Node.StorageNodes.Count < 3)
                {
                    (refusal ?? _set.Node.Warnings.ShouldHaveSingleItem()).ShouldContain($"{_root}/d1");
                    missed[$"{path[3..]} {name}"] = refusal is null ? OutOfService : LossTable.Refuses;
                }

                await _set.StopAsync();
                Array.ForEach(["d1", "d2", "d3"], _whole.PutBack);
            }
        }

        missed.ShouldBe(new Dictionary<string, string> { ["mapping older"] = OutOfService });
    }

    private IEnumerable<(string Name, Action<string> Damage)> DamagesOf(string path)
    {
        yield return ("removed", _whole.Remove);
        yield return ("emptied", _whole.Empty);
        if (_older.Has(path) && !_older.IsSameAt(path, _whole))
        {
            yield return ("older", _older.PutBack);
        }
    }

    /// <summary>Returns the replicas of the first disk. Each of three disks has a replica of every partition.</summary>
    private async Task<ReplicaStatus[]> GrowAsync(string key)
    {
        await _set.StartAsync();
        await _data.AddAsync(_set);
        await _data.PutAsync(_set, key, CodedBytes);
        IReadOnlyList<StorageNode> nodes = _set.Node.StorageNodes;
        await Poll.UntilAsync(
            () => Task.FromResult(nodes.SelectMany(node => node.Replicas)
                .GroupBy(replica => replica.Partition, replica => replica.LastLsn)
                .All(positions => positions.Distinct().Count() == 1)),
            TestNode.Limit,
            "the replicas stay different");
        _codedIds.UnionWith(nodes[0].View.Layout.PartitionLayout.Partitions
            .Where(partition => partition.Coding is not null).Select(partition => partition.Id));
        ReplicaStatus[] replicas = [.. nodes[0].Replicas];
        await _set.StopAsync();
        return replicas;
    }
}
