using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Net;
using Ambry.Client;
using Ambry.ClusterMap;
using Ambry.Integration.Tests.Losses;
using Ambry.Integration.Tests.Support;
using Ambry.Objects;
using Ambry.Objects.Consistency;
using Ambry.Protocol;
using Ambry.Testing.Peers;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Ambry.Integration.Tests.Client;

public sealed partial class AmbryClientTests(ClientCluster cluster) : IClassFixture<ClientCluster>
{
    private const int Chunk = BlobLimits.MaxContentBytes;

    [Theory]
    [InlineData(0)]
    [InlineData(1000)]
    [InlineData((2 * Chunk) + 17)]
    public async Task A_stream_of_unknown_length_is_stored_read_and_deleted(int size)
    {
        await using AmbryClient client = await AmbryClient.ConnectAsync(cluster.Options());
        byte[] content = Content(size);

        string id = await client.PutAsync(new ScriptedStream(content, 70_000));

        (await client.GetPropertiesAsync(id)).SizeBytes.ShouldBe(size);
        await ShouldHoldAsync(client.GetAsync(id), content);
        await ShouldHoldAsync(client.GetRangeAsync(id, size / 3, size / 2), content.AsMemory(size / 3, size / 2));
        await ShouldHoldAsync(client.GetRangeAsync(id, size / 2, long.MaxValue), content.AsMemory(size / 2));
        await ShouldHoldAsync(client.GetRangeAsync(id, size + 1, 10), default);
        using (Stream blocking = await client.GetAsync(id))
        {
            using var copy = new MemoryStream();
            blocking.CopyTo(copy);
            copy.ToArray().AsSpan().SequenceEqual(content).ShouldBeTrue();
        }

        await client.DeleteAsync(id);
        await client.DeleteAsync(id);
        await Should.ThrowAsync<BlobNotFoundException>(() => client.GetAsync(id));
        await Should.ThrowAsync<BlobNotFoundException>(() => client.GetPropertiesAsync(id));
    }

    [Fact]
    public async Task A_blob_keeps_its_properties_and_expires()
    {
        await using AmbryClient client = await AmbryClient.ConnectAsync(cluster.Options());
        var options = new PutOptions
        {
            TimeToLive = TimeSpan.FromDays(2),
            ContentType = "image/png",
            Metadata = { ["title"] = "Grüße, 世界", ["empty"] = "" },
        };

        StoredBlob blob = await client.GetPropertiesAsync(await client.PutAsync(Stream.Null, options));
        string brief = await client.PutAsync(Stream.Null, new PutOptions { TimeToLive = TimeSpan.FromSeconds(0.2) });

        (blob.ExpiresAt - blob.CreatedAt).ShouldBe(options.TimeToLive);
        blob.ContentType.ShouldBe("image/png");
        blob.Metadata.ShouldBe(options.Metadata, ignoreOrder: true);
        await Poll.UntilAsync(
            async () => await Record.ExceptionAsync(() => client.GetPropertiesAsync(brief)) is BlobNotFoundException,
            TestNode.Limit,
            "the blob does not expire");
    }

    [Fact]
    public async Task Bad_arguments_are_refused()
    {
        AmbryClient client = await AmbryClient.ConnectAsync(cluster.Options());
        PutOptions[] bad =
        [
            new() { TimeToLive = TimeSpan.Zero },
            new() { TimeToLive = TimeSpan.MaxValue },
            new() { ContentType = "a\r\nb" },
            new() { Metadata = { ["Two words"] = "" } },
            new() { Metadata = { ["name"] = "a\nb" } },
            new() { Metadata = { ["name"] = "\ud800" } },
            new() { Metadata = { ["name"] = new string('ü', 4096) } },
        ];

        foreach (PutOptions options in bad)
        {
            await Should.ThrowAsync<ArgumentException>(() => client.PutAsync(Stream.Null, options));
        }

        await Should.ThrowAsync<ArgumentException>(() => client.GetAsync("no id"));
        await client.DisposeAsync();
        await client.DisposeAsync();
        await Should.ThrowAsync<ObjectDisposedException>(() => client.PutAsync(Stream.Null));
    }

    [Fact]
    public async Task The_chunks_of_a_put_whose_stream_fails_are_deleted()
    {
        AmbryClientOptions options = cluster.Options();
        options.AccountId = 77;
        await using (AmbryClient client = await AmbryClient.ConnectAsync(options))
        {
            var failing = new ScriptedStream(Content(Chunk + 9), Chunk) { AtEnd = () => throw new FormatException() };
            await Should.ThrowAsync<FormatException>(() => client.PutAsync(failing));
            await client.PutAsync(new MemoryStream(Content(Chunk + 1)));
        }

        // Only the second put is left: two chunks and their list.
        await Poll.UntilAsync(
            async () => (await cluster.ListBlobsAsync()).Count(id => id.Account == 77) == 3,
            TestNode.Limit,
            "a chunk remains");
    }

    [Fact]
    public async Task The_meter_factory_receives_the_routers_metrics()
    {
        await using ServiceProvider services = new ServiceCollection().AddMetrics().BuildServiceProvider();
        AmbryClientOptions options = cluster.Options();
        options.MeterFactory = services.GetRequiredService<IMeterFactory>();
        await using AmbryClient client = await AmbryClient.ConnectAsync(options);
        var meters = new ConcurrentBag<Meter>();
        using var listener = new MeterListener { InstrumentPublished = (one, _) => meters.Add(one.Meter) };

        listener.Start();

        meters.ShouldContain(meter => meter.Scope == options.MeterFactory && meter.Name == "Ambry.Router");
    }

    [Fact]
    public async Task The_client_and_the_handle_api_read_each_others_blobs()
    {
        await using AmbryClient client = await AmbryClient.ConnectAsync(cluster.Options());
        using var http = new HttpClient(new SocketsHttpHandler
        {
            UseProxy = false,
            ResponseHeaderEncodingSelector = (_, _) => System.Text.Encoding.UTF8,
        });
        var options = new PutOptions { ContentType = "text/plain", Metadata = { ["title"] = "世界" } };
        using var upload = new HttpRequestMessage(HttpMethod.Post, cluster.HandleApi)
        {
            Content = new ByteArrayContent([4, 5]),
            Headers = { { "x-ambry-service-id", "a" }, { "x-ambry-content-type", "a/b" }, { "x-ambry-um-by", "http" } },
        };

        string own = await client.PutAsync(new MemoryStream([1, 2, 3]), options);
        using HttpResponseMessage read = await http.GetAsync(new Uri(cluster.HandleApi, own));
        using HttpResponseMessage posted = await http.SendAsync(upload);

        read.StatusCode.ShouldBe(HttpStatusCode.OK);
        (await read.Content.ReadAsByteArrayAsync()).ShouldBe([1, 2, 3]);
        read.Content.Headers.ContentType!.MediaType.ShouldBe("text/plain");
        read.Headers.GetValues("x-ambry-um-title").ShouldBe(["世界"]);
        string other = posted.Headers.Location!.OriginalString.TrimStart('/');
        await ShouldHoldAsync(client.GetAsync(other), new byte[] { 4, 5 });
        (await client.GetPropertiesAsync(other)).Metadata["by"].ShouldBe("http");
    }

    [Fact]
    public async Task The_client_cannot_reach_the_blob_of_an_object()
    {
        await using AmbryClient client = await AmbryClient.ConnectAsync(cluster.Options());
        using var s3 = cluster.ConnectS3();
        await s3.PutBucketAsync("objects");
        var body = new MemoryStream(Content(99_000));
        await s3.PutObjectAsync(new() { BucketName = "objects", Key = "a", InputStream = body });
        string id = (await cluster.ListBlobsAsync()).First(blob => blob.Account == ObjectStore.Account).ToString();
        AmbryClientOptions asS3 = cluster.Options();
        asS3.AccountId = ObjectStore.Account;

        await Should.ThrowAsync<ArgumentException>(() => client.DeleteAsync(id));
        await Should.ThrowAsync<ArgumentException>(() => client.GetAsync(id));
        await Should.ThrowAsync<ArgumentException>(() => client.GetPropertiesAsync(id));
        await Should.ThrowAsync<ArgumentException>(() => AmbryClient.ConnectAsync(asS3));
    }

    [Fact]
    public async Task A_garbage_scan_a_year_later_keeps_the_blobs_of_the_client()
    {
        await using AmbryClient client = await AmbryClient.ConnectAsync(cluster.Options());
        byte[] content = Content(Chunk + 1);
        string id = await client.PutAsync(new MemoryStream(content));
        var node = cluster.Nodes[0].Node;
        var later = new FakeTimeProvider(TimeProvider.System.GetUtcNow().AddYears(1));
        var scan = new GarbageScan(
            cluster.Listing, node.MetadataStore.Store!, node.Router!, later, NullLogger<GarbageScan>.Instance);
        var options = new GarbageScanOptions { IsDryRun = false, BlobsPerSecond = 0, BytesPerSecond = 0 };
        await Poll.UntilAsync(
            async () => (await cluster.ListBlobsAsync()).Any(blob => blob.ToString() == id), TestNode.Limit, "no copy");

        GarbageScanReport report = await scan.RunAsync(options, new GarbageScanProgress(), default);

        report.IsComplete.ShouldBeTrue();
        report.Of(GarbageScanResult.Foreign).Blobs.ShouldBeGreaterThan(0);
        report.Of(GarbageScanResult.Unannotated).Blobs.ShouldBe(0);
        await ShouldHoldAsync(client.GetAsync(id), content);
    }

    [Fact]
    public async Task New_blobs_go_to_a_partition_that_is_added_after_connecting()
    {
        await using AmbryClient client = await AmbryClient.ConnectAsync(cluster.Options());
        string before = await client.PutAsync(new MemoryStream([1]));
        PartitionEntry old = cluster.View.Layout.PartitionLayout.Partitions.Single();

        await cluster.ChangePartitionsAsync([old with { PartitionState = PartitionState.ReadOnly }]);
        await FollowedAsync();
        await Should.ThrowAsync<ClusterFullException>(() => client.PutAsync(Stream.Null));
        await cluster.ChangePartitionsAsync(
            [old with { PartitionState = PartitionState.ReadOnly }, old with { Id = old.Id + 1 }]);
        await FollowedAsync();
        string after = await client.PutAsync(new MemoryStream([2]));

        BlobId.TryParse(after, out BlobId id).ShouldBeTrue();
        id.Partition.Value.ShouldBe(old.Id + 1);
        await ShouldHoldAsync(client.GetAsync(before), new byte[] { 1 });
        await ShouldHoldAsync(client.GetAsync(after), new byte[] { 2 });

        // A client whose map lacks the partition must not report the blob as missing.
        string unknown = new BlobId(id.Origin, id.Account, id.Container, new(99), id.Kind, id.Uuid).ToString();
        await Should.ThrowAsync<ClusterUnavailableException>(() => client.GetAsync(unknown));
        await Should.ThrowAsync<ClusterUnavailableException>(() => client.DeleteAsync(unknown));

        Task FollowedAsync() => ClientCluster.UntilAsync(
            () => client.ClusterMapVersion == cluster.View.Layout.Version, "the client keeps the old map");
    }

    [Fact]
    public async Task The_client_works_and_follows_the_map_while_its_only_configured_node_is_down()
    {
        var options = new AmbryClientOptions { Nodes = { cluster.AddressOf(2) }, Secret = cluster.Secret };
        await using AmbryClient client = await AmbryClient.ConnectAsync(options);
        byte[] content = Content(Chunk + 5);
        string before = await client.PutAsync(new MemoryStream(content));
        await cluster.Nodes[2].StopAsync();
        try
        {
            string during = await client.PutAsync(new MemoryStream(content));
            await ShouldHoldAsync(client.GetAsync(before), content);
            await client.DeleteAsync(before);
            await cluster.ChangePartitionsAsync(cluster.View.Layout.PartitionLayout.Partitions);
            await ClientCluster.UntilAsync(() => client.ClusterMapVersion == cluster.View.Layout.Version, "old map");

            options.ConnectTimeout = TimeSpan.Zero;
            var down = await Should.ThrowAsync<ClusterUnavailableException>(() => AmbryClient.ConnectAsync(options));
            down.Message.ShouldContain($"{cluster.AddressOf(2)} is unreachable");
            options.Nodes.Add(cluster.AddressOf(0));
            options.ConnectTimeout = TestNode.Limit;
            await using AmbryClient second = await AmbryClient.ConnectAsync(options);
            await ShouldHoldAsync(second.GetAsync(during), content);
        }
        finally
        {
            await cluster.Nodes[2].StartAsync();
        }
    }

    private static byte[] Content(int size)
    {
        byte[] content = new byte[size];
        new Random(size).NextBytes(content);
        return content;
    }

    private static async Task ShouldHoldAsync(Task<Stream> opening, ReadOnlyMemory<byte> expected)
    {
        await using Stream stream = await opening;
        using var copy = new MemoryStream();
        await stream.CopyToAsync(copy);
        copy.Length.ShouldBe(expected.Length);
        copy.ToArray().AsSpan().SequenceEqual(expected.Span).ShouldBeTrue();
    }
}
