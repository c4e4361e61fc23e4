using System.Globalization;
using System.Net;
using System.Text.Json.Nodes;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using Ambry.Control;
using Ambry.Integration.Tests.Support;
using Ambry.Testing.Metadata;

namespace Ambry.SystemTests.Cluster;

/// <summary>
/// The life of a mapping, with real processes: it begins in one process without members, becomes a member's, grows to
/// three, loses one, and gets another in its place. What was stored is there all the while.
/// </summary>
[Collection(OwnClusterCollection.Name)]
public sealed class MetadataMembersTests : IAsyncLifetime
{
    /// <summary>For a machine that runs other tests meanwhile: what fail-over takes is not asked here.</summary>
    private const string Patience = "3s";

    private readonly string _folder = Directory.CreateTempSubdirectory("ambry-members-").FullName;
    private readonly HttpClient _client = new(new SocketsHttpHandler { UseProxy = false });
    private readonly List<ServerProcess> _processes = [];
    private readonly int _s3Port = FreePorts.Next();
    private readonly int[] _ports = [.. Enumerable.Range(0, 4).Select(_ => FreePorts.Next())];
    private string _map = "";

    private ServerProcess First => _processes[0];

    public async Task InitializeAsync()
    {
        foreach (int i in Enumerable.Range(1, 4))
        {
            _processes.Add(new ServerProcess($"member{i}", _folder, _client));
        }

        _map = Path.Combine(_folder, "cluster-map.json");
        await ControlAsync(
            "cluster", "init", "--out", _map, "--name", "members", "--replicas", "1", "--partitions", "2",
            "--partition-capacity", "512MiB", "--dc", "dc1=1",
            "--node", $"dc1/rack1/{Node(0)},admin={First.AdminPort},disk=disk0:4GiB");
    }

    public async Task DisposeAsync()
    {
        foreach (ServerProcess process in _processes)
        {
            await process.DisposeAsync();
        }

        _client.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    [Trait("Form", "Long")]
    public async Task A_mapping_grows_from_one_process_to_three_members_and_survives_the_loss_of_one()
    {
        using AmazonS3Client s3 = CreateClient(AmbryProcess.AccessKey, AmbryProcess.SecretKey);
        await StartFirstAsync(members: null);
        await WithRetryAsync(() => s3.PutBucketAsync("kept"));
        await PutAsync(s3, "alone");
        await First.StopAsync();

        // The folder of the single process becomes that of the first member, as it is.
        await StartFirstAsync(new JsonArray(Node(0)));
        await ShouldHaveAsync(s3, "alone");
        await PutAsync(s3, "first");

        foreach (int i in (int[])[1, 2])
        {
            await StartMemberAsync(i);
            await ControlAsync("mapping", "add-member", Node(i), "--admin", First.Admin);
            await _processes[i].WaitForReadyAsync();
        }

        await PutAsync(s3, "three");
        string status = await ReadStatusAsync(_processes[2].Admin);
        foreach (int i in Enumerable.Range(0, 3))
        {
            status.ShouldContain(Node(i));
        }

        await _processes[1].KillAsync();
        await PutAsync(s3, "two of three");
        await ControlAsync("mapping", "remove-member", Node(1), "--admin", First.Admin);
        await StartMemberAsync(3);
        await ControlAsync("mapping", "add-member", Node(3), "--admin", First.Admin);

        status = await ReadStatusAsync(First.Admin);
        status.ShouldNotContain(Node(1));
        status.ShouldContain(Node(3));
        foreach (string key in (string[])["alone", "first", "three", "two of three"])
        {
            await ShouldHaveAsync(s3, key);
        }

        // A restart of all finds them again.
        await Task.WhenAll(First.StopAsync(), _processes[2].StopAsync(), _processes[3].StopAsync());
        await Task.WhenAll(
            StartFirstAsync(new JsonArray(Node(0))), StartMemberAsync(2), StartMemberAsync(3));
        await ShouldHaveAsync(s3, "two of three");
    }

    [Fact]
    [Trait("Form", "Long")]
    public async Task A_member_fetches_what_its_disk_lost_and_leaders_without_data_delete_what_was_deleted()
    {
        string[] passing = [.. Enumerable.Range(0, 40).Select(i => $"passing {i}")];
        using AmazonS3Client s3 = CreateClient(AmbryProcess.AccessKey, AmbryProcess.SecretKey);
        await StartFirstAsync(members: null);
        await WithRetryAsync(() => s3.PutBucketAsync("kept"));
        foreach (string key in (string[])["lasting", .. passing])
        {
            await PutAsync(s3, key);
        }

        // What the single process wrote is in no member's log, so a lost copy cannot be made anew out of that.
        await First.StopAsync();
        await StartFirstAsync(new JsonArray(Node(0)));
        foreach (int i in (int[])[1, 2])
        {
            await StartMemberAsync(i);
            await ControlAsync("mapping", "add-member", Node(i), "--admin", First.Admin);
        }

        await _processes[2].StopAsync();
        string metadataStore = Path.Combine(_folder, _processes[2].Name, "data", "mapping");
        foreach (string file in Directory.GetFiles(metadataStore, "shard.db", SearchOption.AllDirectories))
        {
            await File.WriteAllBytesAsync(file, new byte[new FileInfo(file).Length]);
        }

        await StartMemberAsync(2);
        await EventuallyAsync(
            () =>
            {
                _processes[2].Output.ToString().Split("fetched anew, at index").Length.ShouldBe(5, "four shards");
                return Task.CompletedTask;
            });
        await ControlAsync("mapping", "balance", "--admin", First.Admin);
        foreach (string key in passing)
        {
            await WithRetryAsync(() => s3.DeleteObjectAsync("kept", key));
        }

        await ControlAsync("undo", "erase", "kept", "--yes", "--admin", First.Admin);
        await EventuallyAsync(
            async () =>
            {
                long[] done = await Task.WhenAll(_processes.Take(3).Select(ReclaimedAsync));
                done.Sum().ShouldBe(passing.Length);
                done.Skip(1).Sum().ShouldBeGreaterThan(0, "leaders without data did their part");
            });
        await ShouldHaveAsync(s3, "lasting");
    }

    [Fact]
    public async Task An_access_key_is_good_until_it_is_disabled()
    {
        await StartFirstAsync(new JsonArray(Node(0)));
        string[] made = (await ControlAsync("credential", "create", "--note", "a test", "--admin", First.Admin))
            .Split('\n', StringSplitOptions.RemoveEmptyEntries);
        string access = made[0].Split(' ')[^1];
        using AmazonS3Client s3 = CreateClient(access, made[1].Split(' ')[^1]);
        await EventuallyAsync(() => s3.ListBucketsAsync());

        await ControlAsync("credential", "disable", access, "--admin", First.Admin);
        await EventuallyAsync(
            async () => (await Should.ThrowAsync<AmazonS3Exception>(() => s3.ListBucketsAsync()))
                .ErrorCode.ShouldBe("InvalidAccessKeyId"));

        (await ControlAsync("credential", "list", "--admin", First.Admin)).ShouldContain("disabled");
        await ControlAsync("credential", "delete", access, "--admin", First.Admin);
        (await ControlAsync("credential", "list", "--admin", First.Admin)).ShouldNotContain(access);
    }

    /// <summary>Entries of reclaim queues that a process has done.</summary>
    private static async Task<long> ReclaimedAsync(ServerProcess process) =>
        (await process.GetAsync("/metrics")).Split('\n')
            .Where(line => line.StartsWith("ambry_objects_reclaim_items", StringComparison.Ordinal)
                && line.Contains("done", StringComparison.Ordinal))
            .Sum(line => long.Parse(line.Split(' ')[1], CultureInfo.InvariantCulture));

    private static async Task<string> ControlAsync(params string[] words)
    {
        using var said = new StringWriter();
        var streams = new ControlStreams(said, said, ErrorIsTerminal: false, TimeProvider.System);
        (await ControlLine.RunAsync(words, streams, default)).ShouldBe(0, said.ToString());
        return said.ToString();
    }

    /// <summary>The status once all is well: after a member was added, shards get other leaders.</summary>
    private static async Task<string> ReadStatusAsync(string admin)
    {
        string status = "";
        await EventuallyAsync(async () => status = await ControlAsync("mapping", "status", "--admin", admin));
        return status;
    }

    /// <summary>Tries again until it holds.</summary>
    private static async Task EventuallyAsync(Func<Task> holds)
    {
        long began = TimeProvider.System.GetTimestamp();
        while (true)
        {
            try
            {
                await holds();
                return;
            }
            catch (Exception fault) when (
                fault is AmazonServiceException or ShouldAssertException or HttpRequestException
                && TimeProvider.System.GetElapsedTime(began) < Poll.Limit)
            {
                await Pauses.ForAsync(50);
            }
        }
    }

    /// <summary>Tries again while it is answered 503: how long nobody may lead is not asked here.</summary>
    private static async Task<T> WithRetryAsync<T>(Func<Task<T>> request)
    {
        long began = TimeProvider.System.GetTimestamp();
        while (true)
        {
            try
            {
                return await request();
            }
            catch (AmazonServiceException refused) when (refused.StatusCode == HttpStatusCode.ServiceUnavailable
                && TimeProvider.System.GetElapsedTime(began) < Poll.Limit)
            {
                await Pauses.ForAsync(50);
            }
        }
    }

    private static Task PutAsync(AmazonS3Client s3, string key) => WithRetryAsync(
        () => s3.PutObjectAsync(new PutObjectRequest
        {
            BucketName = "kept",
            Key = key,
            ContentBody = $"content of {key}",
        }));

    private static async Task ShouldHaveAsync(AmazonS3Client s3, string key)
    {
        using GetObjectResponse found = await WithRetryAsync(() => s3.GetObjectAsync("kept", key));
        using var reader = new StreamReader(found.ResponseStream);
        (await reader.ReadToEndAsync()).ShouldBe($"content of {key}");
    }

    private string Node(int i) => string.Create(CultureInfo.InvariantCulture, $"127.0.0.1:{_ports[i]}");

    private AmazonS3Client CreateClient(string access, string secret) => new(
        new BasicAWSCredentials(access, secret),
        new AmazonS3Config
        {
            ServiceURL = string.Create(CultureInfo.InvariantCulture, $"http://127.0.0.1:{_s3Port}"),
            AuthenticationRegion = AmbryProcess.Region,
            ForcePathStyle = true,
            UseHttp = true,
            MaxErrorRetry = 0,
        });

    /// <summary>Data, mapping and S3 in one process.</summary>
    private async Task StartFirstAsync(JsonArray? members)
    {
        JsonObject settings = Settings(0, "data", "gateway", "metadata");
        settings["s3"] = new JsonObject
        {
            ["listen"] = string.Create(CultureInfo.InvariantCulture, $"127.0.0.1:{_s3Port}"),
        };
        settings["metadata"] = new JsonObject { ["shards"] = 4, ["electionTimeout"] = Patience };
        if (members is not null)
        {
            settings["metadata"]!["members"] = members;
        }

        await First.StartAsync(settings, _map);
        await First.WaitForReadyAsync();
    }

    /// <summary>A member without disks that waits to be added.</summary>
    private async Task StartMemberAsync(int i)
    {
        JsonObject settings = Settings(i, "metadata");
        settings["metadata"] = new JsonObject
        {
            ["shards"] = 4,
            ["electionTimeout"] = Patience,
            ["members"] = new JsonArray(),
        };
        await _processes[i].StartAsync(settings, _map);
        await EventuallyAsync(() => _processes[i].GetAsync("/cluster/status"));
    }

    private JsonObject Settings(int i, params string[] roles) => new()
    {
        ["roles"] = new JsonArray([.. roles.Select(role => JsonValue.Create(role))]),
        ["node"] = new JsonObject { ["host"] = "127.0.0.1", ["port"] = _ports[i] },
        ["dataCenter"] = 1,
        ["segmentSize"] = "32MiB",
    };
}
