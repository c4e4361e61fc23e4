using System.Net;
using System.Text;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using Ambry.Admin.Api;
using Ambry.Identity.Secrets;
using Ambry.Integration.Tests.Support;
using Ambry.Node.Formation;
using Ambry.Testing.Metadata;

namespace Ambry.SystemTests.Shapes;

public enum Shape
{
    OneDisk,
    DiskSet,
    Urls,
    OwnMap,
}

/// <summary>A store of any shape, used as an operator would: by command lines, S3 and the admin API.</summary>
internal sealed class ShapedStore : IAsyncDisposable
{
    public const string Bucket = "objects";

    private readonly string _root = Directory.CreateTempSubdirectory("ambry-shape-").FullName;
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly Dictionary<string, byte[]> _objects = [];
    private readonly Random _content = new(1);
    private readonly Shape _shape;

    public ShapedStore(Shape shape, int? disks = null, int machines = 3)
    {
        _shape = shape;
        disks ??= shape switch { Shape.DiskSet => 4, Shape.Urls => 2, _ => 1 };
        int count = shape is Shape.Urls or Shape.OwnMap ? machines : 1;
        Machines = [.. Enumerable.Range(1, count).Select(n => new StoreMachine($"{_root}/m{n}", disks.Value))];
        Members = Machines;
    }

    public IReadOnlyList<StoreMachine> Machines { get; }

    /// <summary>The metadata replicas in the files of a cluster with its own map.</summary>
    public IReadOnlyList<StoreMachine> Members { get; set; }

    /// <summary>The folder of the programs for the next start; null to serve in this process.</summary>
    public string? Release { get; set; } = Environment.GetEnvironmentVariable("AMBRY_TEST_SHAPES");

    public string[] Flags { get; set; } = [];

    /// <summary>More flags for one machine.</summary>
    public Func<StoreMachine, string[]> FlagsOf { get; set; } = _ => [];

    /// <summary>The machines whose URLs are on the command line.</summary>
    public Range Line { get; set; } = Range.All;

    public string LogLevel { get; init; } = "error";

    public int Shards { get; init; } = 2;

    /// <summary>Of a cluster with its own map.</summary>
    public int Partitions { get; init; } = 2;

    public TimeSpan Patience { get; init; } = Poll.Limit;

    public string[] Folders => [.. Machines.SelectMany(machine => machine.Folders)];

    private StoreMachine Asked => Machines.First(machine => machine.IsRunning);

    public static void Empty(string folder)
    {
        Directory.Delete(folder, recursive: true);
        Directory.CreateDirectory(folder);
    }

    /// <summary>Starts these machines, or all, and waits for nothing.</summary>
    public async Task LaunchAsync(params StoreMachine[] chosen)
    {
        foreach (StoreMachine machine in chosen is [] ? Machines : chosen)
        {
            machine.Start(["server", .. await WordsOfAsync(machine), .. Flags, .. FlagsOf(machine)], Release);
        }
    }

    /// <summary>Starts these machines, or all, and waits until every running one serves.</summary>
    public async Task StartAsync(params StoreMachine[] chosen)
    {
        await LaunchAsync(chosen);
        foreach (StoreMachine machine in Machines.Where(machine => machine.IsRunning))
        {
            using AmazonS3Client s3 = Connect(machine);
            await UntilAsync(() => TryAsync(() => s3.ListBucketsAsync()), $"{machine.Url} does not serve");
        }

        if (_shape == Shape.OwnMap && _objects.Count == 0)
        {
            await UntilAsync(async () => (await ControlAsync("credential", "seal")).Exit == 0, "nothing is sealed");
        }
    }

    public Task StopAsync() => Task.WhenAll(Machines.Select(machine => machine.StopAsync()));

    public async Task UntilAsync(Func<Task<bool>> holds, string failure)
    {
        long began = TimeProvider.System.GetTimestamp();
        while (!await holds())
        {
            await Task.WhenAll(Machines.Select(machine => machine.ThrowIfEndedAsync()));
            if (TimeProvider.System.GetElapsedTime(began) > Patience)
            {
                throw new TimeoutException($"{failure}:\n{(await ControlAsync("status")).Output}");
            }

            await Pauses.ForAsync(200);
        }
    }

    public async Task<StatusSummary> UntilStatusAsync(Func<StatusSummary, bool> holds, string failure)
    {
        StatusSummary? status = null;
        await UntilAsync(
            async () =>
            {
                byte[] json = Encoding.UTF8.GetBytes((await ControlAsync("status", "--json")).Output);
                return (status = AdminJson.TryRead(json, typeof(StatusSummary)) as StatusSummary) is not null
                    && holds(status);
            },
            failure);
        return status!;
    }

    public Task<StatusSummary> StatusAsync() => UntilStatusAsync(_ => true, "there is no status");

    /// <summary>Waits until all replicas are in sync and the servers have no change left to make.</summary>
    public Task<StatusSummary> UntilWholeAsync() => UntilStatusAsync(
        status => status is { Progress: null, Tolerance: { } tolerance }
            && (tolerance.InSync || (Release is not null && status.Verdict == StatusSummary.Well)),
        "the store does not become whole");

    public Task<(int Exit, string Output)> ControlAsync(params string[] words) =>
        Programs.ControlAsync([.. words, "--admin", Asked.Admin, "--token", StoreMachine.Token]);

    public async Task<HttpStatusCode> ProbeAsync(StoreMachine machine, string probe)
    {
        using HttpResponseMessage response = await _http.GetAsync($"{machine.Url}/minio/health/{probe}");
        return response.StatusCode;
    }

    public Task<(int Exit, string Output)> RestoreAsync(StoreMachine machine) => RunAsync("restore", machine, []);

    /// <summary>Runs a verb of `ambry` on the folders of a stopped machine.</summary>
    public async Task<(int Exit, string Output)> RunAsync(string verb, StoreMachine machine, string[] words) =>
        await Programs.AmbryAsync(
        [
            verb,
            .. _shape == Shape.OwnMap
                ? await WordsOfAsync(machine)
                : machine.Folders.SelectMany(folder => new[] { "--data", folder }),
            .. words,
        ]);

    /// <summary>Copies the stopped store. The copy's machines have the same ports on another host.</summary>
    public async Task<ShapedStore> CopyAsync(string host)
    {
        var copy = new ShapedStore(_shape, Machines[0].Folders.Count, Machines.Count) { Release = Release };
        await FolderCopies.CopyAsync(_root, copy._root);
        _objects.ToList().ForEach(one => copy._objects[one.Key] = one.Value);
        foreach ((StoreMachine machine, StoreMachine original) in copy.Machines.Zip(Machines))
        {
            (machine.Host, machine.Port) = (host, original.Port);
        }

        return copy;
    }

    /// <summary>Stores a small object, a coded one and one with a list of chunks, all encrypted.</summary>
    public async Task PutAsync(string prefix)
    {
        foreach (int size in (int[])[99, 300_000, 4_300_000])
        {
            await UntilAsync(() => TryPutAsync($"{prefix}-{size}", size), "the store takes no upload");
        }
    }

    /// <summary>Returns whether the store acknowledged the object.</summary>
    public async Task<bool> TryPutAsync(string key, int size)
    {
        byte[] content = new byte[size];
        _content.NextBytes(content);
        using AmazonS3Client s3 = Connect(Asked);
        return await TryAsync(async () =>
        {
            if (_objects.Count == 0 && (await s3.ListBucketsAsync()).Buckets is null or [])
            {
                await s3.PutBucketAsync(Bucket);
            }

            await s3.PutObjectAsync(new PutObjectRequest
            {
                BucketName = Bucket,
                Key = key,
                InputStream = new MemoryStream(content),
                ServerSideEncryptionMethod = ServerSideEncryptionMethod.AES256,
            });
            _objects[key] = content;
        });
    }

    /// <summary>Reads every acknowledged object through every running machine.</summary>
    public async Task ShouldReadAllAsync(string when = "")
    {
        _objects.ShouldNotBeEmpty();
        foreach (StoreMachine machine in Machines.Where(machine => machine.IsRunning).DefaultIfEmpty(Asked))
        {
            using AmazonS3Client s3 = Connect(machine);
            foreach ((string key, byte[] content) in _objects)
            {
                await UntilAsync(() => TryAsync(ReadAsync), $"{key} does not read {when}");

                async Task ReadAsync()
                {
                    using GetObjectResponse response = await s3.GetObjectAsync(Bucket, key);
                    using var read = new MemoryStream();
                    await response.ResponseStream.CopyToAsync(read);
                    read.ToArray().AsSpan().SequenceEqual(content).ShouldBeTrue($"{key} differs {when}");
                }
            }
        }
    }

    /// <summary>The keys of `mapping lost`, in order.</summary>
    public async Task<string[]> ListLostAsync()
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"http://{Asked.Admin}/mapping/lost");
        request.Headers.Authorization = new("Bearer", StoreMachine.Token);
        using HttpResponseMessage response = await _http.SendAsync(request);
        var list = (LostKeyList)AdminJson.TryRead(await response.Content.ReadAsByteArrayAsync(), typeof(LostKeyList))!;
        return [.. list.Keys.Select(key => key.Key)];
    }

    /// <summary>Downloads every listed key once, and returns those that fail, in order.</summary>
    public async Task<string[]> FindUnreadableAsync()
    {
        using AmazonS3Client s3 = Connect(Asked);
        List<string> failed = [];
        foreach (S3Object listed in (await s3.ListObjectsAsync(Bucket)).S3Objects ?? [])
        {
            try
            {
                using GetObjectResponse response = await s3.GetObjectAsync(Bucket, listed.Key);
                await response.ResponseStream.CopyToAsync(Stream.Null);
            }
            catch (Exception fault) when (fault is AmazonS3Exception or HttpRequestException or IOException)
            {
                failed.Add(listed.Key);
            }
        }

        return [.. failed];
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _http.Dispose();
        Directory.Delete(_root, recursive: true);
    }

    public static string NodeOf(StoreMachine machine) => $"127.0.0.1:{machine.Port + NodePorts.Distance}";

    public static AmazonS3Client Connect(StoreMachine machine) => new(
        new BasicAWSCredentials(AmbryProcess.AccessKey, AmbryProcess.SecretKey),
        new AmazonS3Config { ServiceURL = machine.Url, ForcePathStyle = true, MaxErrorRetry = 0 });

    private static async Task<bool> TryAsync(Func<Task> call)
    {
        try
        {
            await call();
            return true;
        }
        catch (Exception busy) when (busy is HttpRequestException or IOException
            or AmazonS3Exception { StatusCode: HttpStatusCode.ServiceUnavailable })
        {
            return false;
        }
    }

    public async Task<string[]> WordsOfAsync(StoreMachine machine) => _shape == Shape.OwnMap
        ? ["--config", await WriteNodeFileAsync(machine)]
        :
        [
            .. Machines.Take(Line)
                .SelectMany(one => one.Folders, (one, folder) => (_shape == Shape.Urls ? one.Url : "") + folder),
            $"--address={machine.Host}:{machine.Port}", $"--console-address={machine.Admin}", "--segment-size=8MiB",
            $"--metadata-shards={Shards}", $"--certs-dir={_root}", $"--log-level={LogLevel}",
        ];

    private async Task<string> WriteNodeFileAsync(StoreMachine machine)
    {
        if (!File.Exists($"{_root}/map.json"))
        {
            await File.WriteAllTextAsync($"{_root}/ring", KeyRing.NewKey());
            await Programs.ControlAsync(
            [
                "cluster", "init", "--out", $"{_root}/map.json", "--name", "own", "--partitions", $"{Partitions}",
                "--partition-capacity", "1GiB",
                .. Machines.Select(one => $"--node=dc1/rack{one.Port}/{NodeOf(one)},disk=disk0:8GiB"),
            ]).ShouldExitAsync(0);
        }

        string members = Members.Contains(machine) ? string.Join(',', Members.Select(m => $"\"{NodeOf(m)}\"")) : "";
        string json = $$"""
            {
              "roles": ["data", "gateway", "metadata"], "dataCenter": 1, "dataDir": "{{machine.Folders[0]}}",
              "node": {"host": "127.0.0.1", "port": {{machine.Port + NodePorts.Distance}} },
              "admin": "{{machine.Admin}}", "s3": {"listen": "{{machine.Host}}:{{machine.Port}}"}, "logLevel": "error",
              "clusterMap": "map.json", "clusterSecret": {"file": "cluster-secret"}, "keyRing": "ring",
              "segmentSize": "8MiB", "metadata": {"shards": {{Shards}}, "members": [{{members}}]}
            }
            """;
        await File.WriteAllTextAsync($"{machine.Root}.json", json);
        return $"{machine.Root}.json";
    }
}
