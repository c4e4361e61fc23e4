using System.Text;
using Ambry.Configuration;
using Ambry.Control;
using Ambry.Identity.Secrets;
using Ambry.Integration.Tests.Losses;
using Ambry.Integration.Tests.Support;
using Ambry.Metadata;
using Ambry.Protocol;
using Ambry.Server;
using Xunit.Abstractions;

namespace Ambry.SystemTests.Losses;

/// <summary>Starts of one of three nodes with all roles, on a folder that lacks a part or has an older copy.</summary>
[Trait("Form", "Long")]
public sealed class MemberLossTests(ITestOutputHelper output) : IAsyncLifetime
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ambry-member-loss-").FullName;
    private readonly int[] _ports = [FreePorts.Next(), FreePorts.Next(), FreePorts.Next()];
    private readonly string _ringKey = KeyRing.NewKey();
    private readonly StoredData _data = new();
    private TestNode[] _nodes = [];
    private int _puts;

    private TestNode Victim => _nodes[0];

    public async Task InitializeAsync()
    {
        using var said = new StringWriter();
        string[] init =
        [
            "cluster", "init", "--out", Path.Combine(_folder, "map.json"), "--name", "losses", "--replicas", "3",
            "--partitions", "1", "--partition-capacity", "512MiB", "--dc", "dc1=1",
            .. _ports.SelectMany(port => (string[])["--node", $"dc1/r{port}/127.0.0.1:{port},disk=disk0:4GiB"]),
        ];
        var streams = new ControlStreams(said, said, ErrorIsTerminal: false, TimeProvider.System);
        (await ControlLine.RunAsync(init, streams, default)).ShouldBe(0, said.ToString());
        _nodes = [.. _ports.Select(CreateNode)];
        await Task.WhenAll(_nodes.Select(node => node.StartAsync()));
        await StoredData.SealAsync(Victim);
        await _data.AddAsync(Victim);
    }

    public async Task DisposeAsync()
    {
        await StopAllAsync();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task Every_file_and_folder_is_recovered_or_missed()
    {
        var table = new LossTable(Victim, ShouldHaveEverythingAsync) { ExtendsHistory = true };
        await Victim.StopAsync();
        table.History.Add(new FolderImage(Victim.Folder));
        await RotateRingKeyAsync();

        try
        {
            await table.RunAsync();
        }
        finally
        {
            table.Lines.ForEach(output.WriteLine);
        }

        table.ShouldBe(LossTable.Recovers, "disk0", "removed", "emptied", "older");
        table.ShouldBe(LossTable.Recovers, "mapping", "removed", "emptied");
        table.ShouldBe(LossTable.Recovers, "mapping/shard-0000", "removed", "emptied", "older");
        table.ShouldBe(LossTable.Refuses, "mapping", "older");
        table.ShouldBe(LossTable.Refuses, "mapping/log", "removed", "emptied", "older");
        table.ShouldBe(LossTable.Refuses, "mapping/raft", "removed", "emptied");
        table.ShouldBe(LossTable.Refuses, "keys", "removed", "emptied", "older");
    }

    [Fact]
    public async Task A_wholly_wiped_node_heals_without_a_flag()
    {
        await Victim.StopAsync();
        Directory.Delete(Victim.Folder, recursive: true);
        Directory.CreateDirectory(Victim.Folder);
        await File.WriteAllTextAsync(Victim.PathOf("keys"), _ringKey);

        await Victim.StartAsync();

        await ShouldHaveEverythingAsync();
    }

    [Fact]
    public async Task A_replica_that_was_rolled_back_is_not_in_sync_before_its_peers_have_answered()
    {
        await Victim.StopAsync();
        var older = new FolderImage(Victim.Folder);
        await Victim.StartAsync();
        await ShouldHaveEverythingAsync();
        await StopAllAsync();

        // The tokens stay, and cover records that the log no longer has.
        older.PutBack("disk0/partitions/0/log");
        older.PutBack("disk0/partitions/0/index");
        await Victim.OpenAsync();

        Victim.Node.StorageNodes[0].Replicas.Single().IsInSync.ShouldBeFalse();
        await Victim.StopAsync();
        await Task.WhenAll(_nodes.Select(node => node.StartAsync()));
        await ShouldHaveEverythingAsync();
    }

    [Fact]
    public async Task An_older_list_of_members_is_refused()
    {
        await Victim.StopAsync();
        var older = new FolderImage(Victim.Folder);
        await Victim.StartAsync();
        var third = new DataNodeId("127.0.0.1", _ports[2]);
        var admin = (IMetadataAdmin)Victim.Node.MetadataStore.Store!;
        await _nodes[2].StopAsync();
        await Poll.UntilAsync(
            async () =>
            {
                await admin.RemoveMemberAsync(third, progress: null, default);
                return Victim.Node.MetadataStore.MembershipIndex > 0;
            },
            TestNode.Limit,
            "the member is not removed");
        await Victim.StopAsync();

        older.PutBack("mapping/raft");

        (await Victim.RefuseAsync()).ShouldContain("older list of members");
    }

    [Fact]
    public async Task Members_that_all_lost_their_metadata_form_no_empty_store_until_the_loss_is_accepted()
    {
        await StartAllWithoutMetadataAsync();

        await Task.WhenAll(_nodes.Select(node => node.StartAsync(AcceptedLoss.Metadata)));
    }

    [Fact]
    public async Task Members_that_started_without_their_metadata_take_it_back_but_no_older_copy()
    {
        await Victim.StopAsync();
        var older = new FolderImage(Victim.Folder);
        await Victim.StartAsync();
        await ShouldHaveEverythingAsync();
        FolderImage[] whole = await StartAllWithoutMetadataAsync();

        older.PutBack("mapping");
        (await Victim.RefuseAsync()).ShouldContain("had reached");

        Array.ForEach(whole, image => image.PutBack("mapping"));
        await Task.WhenAll(_nodes.Select(node => node.StartAsync()));
        await ShouldHaveEverythingAsync();
    }

    /// <summary>Leaves the nodes stopped, and returns their folders from before.</summary>
    private async Task<FolderImage[]> StartAllWithoutMetadataAsync()
    {
        await StopAllAsync();
        FolderImage[] whole = [.. _nodes.Select(node => new FolderImage(node.Folder))];
        Array.ForEach(whole, image => image.Remove("mapping"));

        // The second start finds the empty folders that the first one made.
        for (int start = 0; start < 2; start++)
        {
            await Task.WhenAll(_nodes.Select(node => node.OpenAsync()));
            await Poll.UntilAsync(
                () => Task.FromResult(_nodes.All(node => node.Node.Fault.ShouldNotBeNull().Contains("ambry restore"))),
                TestNode.Limit,
                "no remedy is named");
            await StopAllAsync();
        }

        return whole;
    }

    private static async Task<BlobId[]> ListIntactBlobsAsync(TestNode node)
    {
        BlobPage page = await node.Node.StorageNodes[0].ListBlobsAsync(
            new PartitionId(0), after: 0, StorageNode.MaxPageRecords, verifyContent: true, default);
        return [.. page.Records.Where(record => record.Content == PeerError.None).Select(record => record.Entry.Id)];
    }

    private Task StopAllAsync() => Task.WhenAll(_nodes.Select(node => node.StopAsync()));

    /// <summary>Leaves the victim stopped.</summary>
    private async Task RotateRingKeyAsync()
    {
        await StopAllAsync();
        string ring = $"{KeyRing.NewKey()}\n{_ringKey}\n";
        await Task.WhenAll(_nodes.Select(node => File.WriteAllTextAsync(node.PathOf("keys"), ring)));
        await Task.WhenAll(_nodes.Select(node => node.StartAsync()));
        await StoredData.SealAsync(Victim);
        await _data.AddAsync(Victim);
        await Victim.StopAsync();
    }

    /// <summary>The gateway could read from peers, so the victim's own replica is compared with theirs too.</summary>
    private async Task ShouldHaveEverythingAsync()
    {
        await _data.ShouldReadBackAsync(Victim);

        // Overwriting would delete blobs during the comparison.
        await _data.PutAsync(Victim, $"later-{++_puts}", 100);
        BlobId[] wanted = [.. await ListIntactBlobsAsync(_nodes[1]), .. await ListIntactBlobsAsync(_nodes[2])];
        wanted.ShouldNotBeEmpty();
        await Poll.UntilAsync(
            async () => !wanted.Except(await ListIntactBlobsAsync(Victim)).Any(), TestNode.Limit, "blobs are missing");
    }

    private TestNode CreateNode(int port)
    {
        string json = $$"""
            {
              "roles": ["data", "gateway", "metadata"], "dataCenter": 1, "dataDir": "{{port}}",
              "node": {"host": "127.0.0.1", "port": {{port}} }, "admin": "127.0.0.1:1", "s3": {"listen": "127.0.0.1:2"},
              "clusterMap": "map.json", "segmentSize": "8MiB",
              "metadata": {"shards": 2, "members": [{{string.Join(',', _ports.Select(p => $"\"127.0.0.1:{p}\""))}}]}
            }
            """;
        ServerOptionsResult read = NodeFile.Read(Encoding.UTF8.GetBytes(json), _folder, _ => null);
        ServerOptions options = read.Options.ShouldNotBeNull(string.Join("; ", read.Faults));
        Directory.CreateDirectory(options.DataFolder);
        File.WriteAllText(Path.Combine(options.DataFolder, "keys"), _ringKey);
        return new TestNode(options with
        {
            S3 = options.S3! with { Listen = options.S3.Listen with { Port = 0 } },

            // A restarted member waits for two election timeouts.
            MetadataStore = options.MetadataStore with
            {
                SegmentBytes = 10 << 20,
                ElectionTimeout = TestNode.ElectionTimeout,
            },
            Variables = _ => null,
        });
    }
}
