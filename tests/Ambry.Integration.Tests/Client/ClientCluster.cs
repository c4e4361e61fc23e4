using System.Text;
using Amazon.S3;
using Ambry.Client;
using Ambry.ClusterMap;
using Ambry.Configuration;
using Ambry.Control;
using Ambry.Host.Serving;
using Ambry.Identity.Secrets;
using Ambry.Integration.Tests.Losses;
using Ambry.Integration.Tests.Support;
using Ambry.Node.Cluster;
using Ambry.Protocol;
using Ambry.Router;
using Ambry.Server;

namespace Ambry.Integration.Tests.Client;

/// <summary>Three nodes with all roles and a secret, inside the test's process. One test at a time.</summary>
public sealed class ClientCluster : IAsyncLifetime
{
    private readonly int[] _ports = [FreePorts.Next(), FreePorts.Next(), FreePorts.Next()];
    private readonly int[] _handlePorts = [FreePorts.Next(), FreePorts.Next(), FreePorts.Next()];
    private readonly string _ringKey = KeyRing.NewKey();

    public string Folder { get; } = Directory.CreateTempSubdirectory("ambry-client-").FullName;

    public string Secret => File.ReadAllText(Path.Combine(Folder, "cluster-secret"));

    public Uri HandleApi => new($"http://127.0.0.1:{_handlePorts[0]}");

    internal TestNode[] Nodes { get; private set; } = [];

    internal ClusterView View => Nodes[0].Node.Maps.Live.Current;

    internal IBlobListing Listing => new ClusterBlobListing(
        Nodes[0].Node.Maps.Live,
        new InProcessPeerClient(id => Running.SelectMany(one => one.StorageNodes).Single(one => one.Id == id)));

    private IEnumerable<ServerNode> Running => Nodes.Select(node => node.Node).Where(node => node is not null);

    public static async Task ControlAsync(params string[] words)
    {
        using var output = new StringWriter();
        var streams = new ControlStreams(output, output, ErrorIsTerminal: false, TimeProvider.System);
        (await ControlLine.RunAsync(words, streams, default)).ShouldBe(0, output.ToString());
    }

    public static Task UntilAsync(Func<bool> holds, string what) =>
        Poll.UntilAsync(() => Task.FromResult(holds()), TestNode.Limit, what);

    public async Task InitializeAsync()
    {
        await ControlAsync(
        [
            "cluster", "init", "--out", Path.Combine(Folder, "map.json"), "--name", "client", "--replicas", "3",
            "--partitions", "1", "--partition-capacity", "512MiB", "--dc", "dc1=1",
            .. _ports.SelectMany(port => (string[])["--node", $"dc1/r{port}/127.0.0.1:{port},disk=disk0:4GiB"]),
        ]);
        Nodes = [.. _ports.Zip(_handlePorts, CreateNode)];
        await Task.WhenAll(Nodes.Select(node => node.StartAsync()));
    }

    public async Task DisposeAsync()
    {
        await Task.WhenAll(Nodes.Select(node => node.StopAsync()));
        Directory.Delete(Folder, recursive: true);
    }

    public string AddressOf(int node) => $"127.0.0.1:{_ports[node]}";

    /// <summary>The options of a client that knows only the first node.</summary>
    public AmbryClientOptions Options() => new() { Nodes = { AddressOf(0) }, Secret = Secret };

    public AmazonS3Client ConnectS3() => Nodes[0].Connect();

    /// <summary>Installs the next version of the map on every running node.</summary>
    public async Task ChangePartitionsAsync(IReadOnlyList<PartitionEntry> partitions)
    {
        ClusterLayout layout = View.Layout;
        PartitionLayout old = layout.PartitionLayout;
        var next = old with { Version = old.Version + 1, Partitions = partitions };
        byte[] json = (layout with { PartitionLayout = next }).ToJson();
        foreach (ServerNode node in Running)
        {
            MapAnswer answer = await Task.Run(() => node.Maps.OfferAsync(json, "test", null, default).AsTask());
            answer.Result.ShouldBeOneOf([MapResult.Taken, MapResult.Known], string.Join("; ", answer.Faults));
        }

        await UntilAsync(
            () => Running.All(node => node.StorageNodes[0].Replicas.Count(r => r.IsInSync) == next.Partitions.Count),
            "the replicas are not in sync");
    }

    /// <summary>The ids of the live blobs on any replica.</summary>
    internal async Task<HashSet<BlobId>> ListBlobsAsync()
    {
        HashSet<BlobId> ids = [];
        IBlobListing listing = Listing;
        foreach (Replica replica in View.Partitions.SelectMany(partition => partition.Replicas))
        {
            var start = BlobListPosition.Start(replica.Partition, replica.Node);
            BlobListPage page = await listing.ReadAsync(start, PeerLimits.MaxEntriesPerResponse, default);
            page.Error.ShouldBe(RouterError.None);
            ids.UnionWith(page.Blobs.Select(blob => blob.Id));
        }

        return ids;
    }

    private TestNode CreateNode(int port, int handlePort)
    {
        string json = $$"""
            {
              "roles": ["data", "gateway", "metadata"], "dataCenter": 1, "dataDir": "{{port}}",
              "node": {"host": "127.0.0.1", "port": {{port}} }, "admin": "127.0.0.1:1", "s3": {"listen": "127.0.0.1:2"},
              "handle": {"listen": "127.0.0.1:{{handlePort}}"}, "clusterSecret": {"file": "cluster-secret"},
              "clusterMap": "map.json", "segmentSize": "8MiB",
              "metadata": {"shards": 1, "members": [{{string.Join(',', _ports.Select(p => $"\"127.0.0.1:{p}\""))}}]}
            }
            """;
        ServerOptionsResult read = NodeFile.Read(Encoding.UTF8.GetBytes(json), Folder, _ => null);
        ServerOptions options = read.Options.ShouldNotBeNull(string.Join("; ", read.Faults));
        Directory.CreateDirectory(options.DataFolder);
        File.WriteAllText(Path.Combine(options.DataFolder, "keys"), _ringKey);
        return new TestNode(options with
        {
            S3 = options.S3! with { Listen = options.S3.Listen with { Port = 0 } },
            MetadataStore = options.MetadataStore with
            {
                SegmentBytes = 10 << 20,
                ElectionTimeout = TestNode.ElectionTimeout,
            },
            Variables = _ => null,
        });
    }
}
