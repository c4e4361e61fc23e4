using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;
using Ambry.Admin.Api;
using Ambry.Integration.Tests.Support;
using Ambry.S3.Client;
using Ambry.Testing;
using Xunit.Abstractions;

namespace Ambry.SystemTests.Shapes;

/// <summary>What a backup costs, measured on real processes. AMBRY_BACKUP_SIZE replaces each test's size.</summary>
[Collection(nameof(AloneCollection))]
[Trait("Form", "Long")]
public sealed class BackupLoadTests(ITestOutputHelper output) : IDisposable
{
    private const int Writers = 32;

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });

    public void Dispose() => _http.Dispose();

    [Theory]
    [InlineData(Shape.DiskSet, 6)]
    [InlineData(Shape.Urls, 2)]
    public async Task Under_full_load_99_of_100_cuts_succeed_at_once_and_no_request_fails(Shape shape, int disks)
    {
        int cuts = SizeOf(100);
        await using var store =
            new ShapedStore(shape, disks) { Release = Programs.Folder, Shards = 4, LogLevel = "information" };
        string folder = $"{store.Machines[0].Root}/backup";
        store.Flags = [$"--backup-folder={folder}"];
        await store.StartAsync();
        await store.PutAsync("first");
        await store.ControlAsync("backup", "add", "nas", folder, "--new-key", $"{folder}.key", "--every", "0s")
            .ShouldExitAsync(0);

        // Few keys keep each run short. Undo keeps the replaced versions, so the shards grow and flush all the time.
        using var stop = new CancellationTokenSource();
        byte[] content = new byte[200_000];
        var load = PutAsync(
            store, _ => !stop.IsCancellationRequested, i => (i % 96, i % 96 == 0 ? content : content[..4096]));
        var clock = Stopwatch.StartNew();
        for (int i = 0; i < cuts && !load.IsCompleted; i++)
        {
            (await RunAsync(store)).Line!.ShouldContain("is good");
        }

        await stop.CancelAsync();
        (int puts, TimeSpan slowest) = await load;
        string log = store.Machines[0].Process!.Output.ToString();
        int repeated = Regex.Count(log, "The cut of all shards is repeated");
        output.WriteLine($"{cuts} runs in {clock.Elapsed}: {repeated} cuts repeated; {puts} PUTs, slowest {slowest}");
        Regex.Count(log, "is committed").ShouldBeGreaterThanOrEqualTo(cuts);
        repeated.ShouldBeLessThanOrEqualTo(cuts / 100);
    }

    [Fact]
    public async Task Many_small_objects_take_few_requests_and_little_memory_and_an_unchanged_run_is_short()
    {
        int objects = SizeOf(TestForm.Count(20_000, inLongForm: 1_000_000));
        await using var store = new ShapedStore(Shape.OneDisk) { Release = Programs.Folder };
        await using var vault = new ShapedStore(Shape.OneDisk) { Release = Programs.Folder };
        await Task.WhenAll(store.StartAsync(), vault.StartAsync());
        await Task.WhenAll(store.PutAsync("first"), vault.PutAsync("first"));
        byte[] content = System.Security.Cryptography.RandomNumberGenerator.GetBytes(4096);
        await PutAsync(store, i => i < objects, i => (i, content));
        await store.ControlAsync(
            "backup", "add", "vault", $"{vault.Machines[0].Url}/{ShapedStore.Bucket}/backup", "--every", "0s",
            "--access-key", AmbryProcess.AccessKey, "--secret-key", AmbryProcess.SecretKey,
            "--new-key", $"{store.Machines[0].Root}/key").ShouldExitAsync(0);
        using var process = Process.GetProcessById(store.Machines[0].Process!.Id);
        long memory = process.WorkingSet64;

        Cost first = await MeasureAsync(store, vault, process);
        Cost second = await MeasureAsync(store, vault, process);

        output.WriteLine($"{objects} objects, {memory >> 20} MiB before\nfirst: {first}\nunchanged: {second}");

        // About 30 requests do not depend on the size.
        first.Requests.ShouldBeInRange(objects / 8192, 40 + (260L * objects / 1_000_000));
        second.UploadedBytes.ShouldBeInRange(1, 1 << 20);
        second.Time.ShouldBeLessThan(TimeSpan.FromMinutes(1));
        (Math.Max(first.PeakBytes, second.PeakBytes) - memory).ShouldBeLessThan(512 << 20);
    }

    private static int SizeOf(int usual) => Environment.GetEnvironmentVariable("AMBRY_BACKUP_SIZE") is { } size
        ? int.Parse(size, CultureInfo.InvariantCulture)
        : usual;

    /// <summary>Writes through all machines without any retry, so the first failure ends it.</summary>
    private async Task<(int Puts, TimeSpan Slowest)> PutAsync(
        ShapedStore store, Func<int, bool> goesOn, Func<int, (int Key, byte[] Content)> next)
    {
        var keys = new S3Keys(AmbryProcess.AccessKey, AmbryProcess.SecretKey);
        int count = -1;
        TimeSpan[] slowest = await Task.WhenAll(Enumerable.Range(0, Writers).Select(writer => Task.Run(async () =>
        {
            var url = new Uri(store.Machines[writer % store.Machines.Count].Url);
            var s3 = new S3Client(_http, url, keys, TimeProvider.System);
            TimeSpan longest = default;
            for (int i; goesOn(i = Interlocked.Increment(ref count));)
            {
                (int key, byte[] content) = next(i);
                long began = Stopwatch.GetTimestamp();
                await s3.SendAsync(new(HttpMethod.Put, $"{ShapedStore.Bucket}/k{key:d8}") { Body = content }, default);
                longest = TimeSpan.FromTicks(Math.Max(longest.Ticks, Stopwatch.GetElapsedTime(began).Ticks));
            }

            return longest;
        })));
        return (count, slowest.Max());
    }

    /// <summary>Runs the store's only backup. Unlike ambryctl, it sees the end at once.</summary>
    private async Task<JobReport> RunAsync(ShapedStore store, string name = "nas")
    {
        JobReport job = await AskAsync(HttpMethod.Post, $"backups/{name}/run");
        while (job.IsRunning)
        {
            job = await AskAsync(HttpMethod.Get, $"jobs?id={job.Id}&wait=20s");
        }

        job.IsClean.ShouldBeTrue($"{job.Line} {string.Join('\n', job.Findings)}");
        return job;

        async Task<JobReport> AskAsync(HttpMethod method, string path)
        {
            using HttpResponseMessage response = await SendAsync(store, method, path);
            return (await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JobReport>())!;
        }
    }

    private async Task<HttpResponseMessage> SendAsync(ShapedStore store, HttpMethod method, string path)
    {
        using var request = new HttpRequestMessage(method, $"http://{store.Machines[0].Admin}/{path}");
        request.Headers.Authorization = new("Bearer", StoreMachine.Token);
        return await _http.SendAsync(request);
    }

    private async Task<Cost> MeasureAsync(ShapedStore store, ShapedStore vault, Process process)
    {
        (long requests, long bytes) = await CountAsync();
        var clock = Stopwatch.StartNew();
        long peak = 0;
        Task<JobReport> run = RunAsync(store, "vault");
        while (!run.IsCompleted)
        {
            await Task.WhenAny(run.WaitAsync(TimeSpan.FromMilliseconds(50), TimeProvider.System));
            process.Refresh();
            peak = Math.Max(peak, process.WorkingSet64);
        }

        await run;
        TimeSpan time = clock.Elapsed;
        (long requestsAfter, long bytesAfter) = await CountAsync();
        return new Cost(requestsAfter - requests, bytesAfter - bytes, time, peak);

        async Task<(long Requests, long Bytes)> CountAsync()
        {
            using HttpResponseMessage response = await SendAsync(vault, HttpMethod.Get, "metrics");
            var series = Scrape.Parse(await response.Content.ReadAsStringAsync());
            long Sum(string name) =>
                (long)series.Where(one => one.Key.StartsWith(name, StringComparison.Ordinal)).Sum(one => one.Value);
            return (Sum("ambry_gateway_request_duration_seconds_count"), Sum("ambry_gateway_received"));
        }
    }

    private sealed record Cost(long Requests, long UploadedBytes, TimeSpan Time, long PeakBytes);
}
