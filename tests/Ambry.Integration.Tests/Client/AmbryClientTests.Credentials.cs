using System.Net;
using System.Text;
using Ambry.Client;
using Ambry.Integration.Tests.Losses;
using Ambry.Integration.Tests.Support;
using Ambry.Network;
using Ambry.Protocol;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.Integration.Tests.Client;

public sealed partial class AmbryClientTests
{
    [Fact]
    public async Task A_wrong_secret_is_named_as_the_cause()
    {
        AmbryClientOptions options = cluster.Options();
        options.Secret = ClusterSecret.NewText();

        var refused = await Should.ThrowAsync<ClusterAuthenticationException>(() => AmbryClient.ConnectAsync(options));

        refused.Message.ShouldBe($"Authentication failed: {cluster.AddressOf(0)} rejects the secret.");
    }

    [Fact]
    public async Task A_missing_secret_is_named_as_a_possible_cause()
    {
        AmbryClientOptions options = cluster.Options();
        (options.Secret, options.ConnectTimeout) = (null, TimeSpan.FromSeconds(0.3));

        var refused = await Should.ThrowAsync<ClusterUnavailableException>(() => AmbryClient.ConnectAsync(options));

        refused.Message.ShouldContain("require a secret");
    }

    [Fact]
    public async Task Invalid_options_are_refused()
    {
        Action<AmbryClientOptions>[] mistakes =
        [
            options => options.Nodes.Clear(),
            options => options.Nodes[0] = "127.0.0.1",
            options => options.Nodes[0] = $"http://{options.Nodes[0]}",
            options => options.Secret = "short",
            options => options.MemoryBudgetBytes = 1 << 20,
            options => options.DataCenter = "elsewhere",
            options => (options.Secret, options.UseTlsFromSecret) = (null, true),
        ];

        foreach (Action<AmbryClientOptions> mistake in mistakes)
        {
            AmbryClientOptions options = cluster.Options();
            mistake(options);
            await Should.ThrowAsync<ArgumentException>(() => AmbryClient.ConnectAsync(options));
        }
    }

    [Fact]
    public async Task Certificates_from_the_secret_authenticate_the_client()
    {
        var secrets = new PeerSecrets(ClusterSecret.Read(cluster.Secret, out _), isRequired: true);
        var secure = new PeerListenerOptions
        {
            Listen = new IPEndPoint(IPAddress.Loopback, 0),
            Secrets = secrets,
            Tls = new SecretCertificates(secrets).ToTls(),
        };
        await using var listener = new PeerListener(
            secure,
            cluster.Nodes[0].Node.StorageNodes[0],
            new NetworkServices(TimeProvider.System, NullLogger.Instance));
        listener.Start();
        AmbryClientOptions options = cluster.Options();
        (options.Nodes[0], options.UseTlsFromSecret) = (listener.LocalEndPoint.ToString(), true);

        await using AmbryClient client = await AmbryClient.ConnectAsync(options);

        client.ClusterMapVersion.ShouldBe(cluster.View.Layout.Version);
        options.Secret = ClusterSecret.NewText();
        await Should.ThrowAsync<ClusterAuthenticationException>(() => AmbryClient.ConnectAsync(options));
    }

    [Fact]
    public async Task A_gateways_certificate_allows_every_operation()
    {
        string folder = Directory.CreateDirectory(Path.Combine(cluster.Folder, "tls")).FullName;
        int port = FreePorts.Next();
        await ClientCluster.ControlAsync("cert", "init", In("ca"));
        foreach (string role in (string[])["data", "gateway"])
        {
            await ClientCluster.ControlAsync(
                "cert", "node", In(role), "--authority", In("ca"), "--host", "127.0.0.1", "--role", role);
        }

        await ClientCluster.ControlAsync(
            "cluster", "init", "--out", In("map.json"), "--name", "tls", "--replicas", "1", "--partitions", "1",
            "--partition-capacity", "512MiB", "--dc", "dc1=1", "--node", $"dc1/r/127.0.0.1:{port},disk=disk0:4GiB");
        string json = $$"""
            {
              "roles": ["data"], "dataCenter": 1, "dataDir": "store", "clusterMap": "map.json", "segmentSize": "8MiB",
              "node": {"host": "127.0.0.1", "port": {{port}} }, "admin": "127.0.0.1:1",
              "peerTls": {"certificate": "data/node.pem", "key": "data/node.key", "authority": "ca/authority.pem"}
            }
            """;
        Directory.CreateDirectory(In("store"));
        var read = NodeFile.Read(Encoding.UTF8.GetBytes(json), folder, _ => null);
        await using var node = new TestNode(read.Options.ShouldNotBeNull(string.Join("; ", read.Faults)));
        await node.StartAsync();

        await using AmbryClient client = await AmbryClient.ConnectAsync(new AmbryClientOptions
        {
            Nodes = { $"127.0.0.1:{port}" },
            Certificate = new(In("gateway/node.pem"), In("gateway/node.key"), In("ca/authority.pem")),
        });

        string id = await client.PutAsync(new MemoryStream([7]));
        await ShouldHoldAsync(client.GetAsync(id), new byte[] { 7 });
        await client.DeleteAsync(id);

        // A read that fails half-way must not look like the end of the blob.
        id = await client.PutAsync(new MemoryStream(new byte[8 * Chunk]));
        await using Stream stream = await client.GetAsync(id);
        await node.StopAsync();
        await Should.ThrowAsync<ClusterUnavailableException>(() => stream.CopyToAsync(Stream.Null));
        await Should.ThrowAsync<AmbryException>(() => stream.CopyToAsync(Stream.Null));

        string In(string name) => Path.Combine(folder, name);
    }
}
