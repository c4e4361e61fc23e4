using System.Security.Cryptography;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using Ambry.Configuration;
using Ambry.Host.Formation;
using Ambry.Integration.Tests.Support;
using Ambry.Node.Formation;
using Ambry.SystemTests.Cluster;
using Ambry.Testing.Metadata;

namespace Ambry.SystemTests.Formation;

/// <summary>Three real processes with the same command line, each on a loopback address of its own.</summary>
[Collection(OwnClusterCollection.Name)]
public sealed class ClusterLineProcessTests : IAsyncLifetime
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(90);

    private readonly AmbryProcess[] _machines = [new(), new(), new()];
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly int _port = FreePorts.Next(NodePorts.Distance, NodePorts.Distance + 1);

    public Task InitializeAsync()
    {
        string[] urls = [.. _machines.Select((machine, i) => $"{UrlOf(i)}{machine.DataFolder}/data{{1...2}}")];
        foreach ((int i, AmbryProcess machine) in _machines.Index())
        {
            machine.Variables["HOME"] = machine.DataFolder;
            machine.Variables["MINIO_ROOT_USER"] = AmbryProcess.AccessKey;
            machine.Variables["MINIO_ROOT_PASSWORD"] = AmbryProcess.SecretKey;
            machine.Variables["MINIO_DEFAULT_BUCKETS"] = "first";
            machine.CommandLine =
            [
                "server", .. urls, $"--address={new Uri(UrlOf(i)).Authority}", "--segment-size=8MiB",
                $"--console-address=127.0.0.1:{machine.AdminPort}",
            ];
        }

        return Task.CompletedTask;
    }

    public async Task DisposeAsync()
    {
        foreach (AmbryProcess machine in _machines)
        {
            await machine.DisposeAsync();
        }

        _http.Dispose();
    }

    [Fact]
    public async Task Machines_form_one_cluster_and_the_first_returns_to_it_empty()
    {
        byte[] content = RandomNumberGenerator.GetBytes(1 << 20);
        await Task.WhenAll(_machines.Select(machine => machine.StartAsync()));
        await Task.WhenAll(Enumerable.Range(0, 3).Select(WaitForReadyAsync));
        using AmazonS3Client writer = ClientOf(1);
        await WaitAsync(async () => (await writer.ListBucketsAsync()).Buckets is [{ BucketName: "first" }], 1);
        await writer.PutObjectAsync(new PutObjectRequest
        {
            BucketName = "first",
            Key = "key",
            InputStream = new MemoryStream(content),
            ServerSideEncryptionMethod = ServerSideEncryptionMethod.AES256,
        });

        await TheRootKeysAloneGetNoSeedAsync();
        await _machines[0].KillAsync();
        (await ReadAsync(2)).ShouldBe(content);
        Array.ForEach(Directory.GetDirectories(_machines[0].DataFolder), disk => Directory.Delete(disk, true));
        await _machines[0].StartAsync();
        await WaitForReadyAsync(0);

        (await ReadAsync(0)).ShouldBe(content);
        _machines[0].Output.ToString().ShouldContain("Joined the cluster");
        foreach (string file in (string[])["keys", "cluster-secret"])
        {
            _machines.SelectMany(machine => Directory.GetDirectories(machine.DataFolder, "data?"))
                .CountBy(disk => File.ReadAllText(Path.Combine(disk, file))).ShouldHaveSingleItem().Value.ShouldBe(6);
        }
    }

    private async Task TheRootKeysAloneGetNoSeedAsync()
    {
        var line = ClusterLine.Parse([.. Enumerable.Range(0, 4).Select(i => $"{UrlOf(i)}/data")], _port);
        using var client = new FormationClient(line, new(AmbryProcess.AccessKey, AmbryProcess.SecretKey));
        foreach (LineMachine claimed in line.Machines)
        {
            (await client.AskAsync(line.Machines[1], new(claimed.Name, WantsSeed: true), default)).Seed.ShouldBeNull();
            string audited = $"403: cluster secret and key ring for {claimed.Name}";
            await WaitAsync(() => Task.FromResult(_machines[1].Output.ToString().Contains(audited)), 1);
        }
    }

    private string UrlOf(int machine) => $"http://127.0.70.{machine + 1}:{_port}";

    private AmazonS3Client ClientOf(int machine) => new(
        new BasicAWSCredentials(AmbryProcess.AccessKey, AmbryProcess.SecretKey),
        new AmazonS3Config { ServiceURL = UrlOf(machine), ForcePathStyle = true, MaxErrorRetry = 8 });

    private async Task<byte[]> ReadAsync(int machine)
    {
        using AmazonS3Client client = ClientOf(machine);
        using GetObjectResponse response = await client.GetObjectAsync("first", "key");
        using var read = new MemoryStream();
        await response.ResponseStream.CopyToAsync(read);
        return read.ToArray();
    }

    private Task WaitForReadyAsync(int machine) => WaitAsync(
        async () =>
        {
            using HttpResponseMessage health = await _http.GetAsync($"{UrlOf(machine)}/minio/health/cluster");
            return health.IsSuccessStatusCode;
        },
        machine);

    private async Task WaitAsync(Func<Task<bool>> condition, int machine)
    {
        using var limit = new CancellationTokenSource(Limit);
        while (!await condition())
        {
            limit.IsCancellationRequested.ShouldBeFalse(_machines[machine].Output.ToString());
            await Pauses.ForAsync(100);
        }
    }
}
