using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using Amazon.S3.Model;
using Ambry.Backup.Format;
using Ambry.Backup.Settings;
using Ambry.Backup.Targets;
using Ambry.Gateway;
using Ambry.Integration.Tests.Support;
using Ambry.Metadata;
using Ambry.Protocol;
using Ambry.Router;
using Xunit.Abstractions;

namespace Ambry.Integration.Tests.Backups;

/// <summary>
/// Restores backups that no store has to write first. AMBRY_RESTORE_OBJECTS and AMBRY_RESTORE_VERSIONS set the sizes.
/// </summary>
public sealed class LargeRestoreTests(RestoreKit kit, ITestOutputHelper output) : IClassFixture<RestoreKit>
{
    private const string Bucket = "many";

    [Fact]
    public async Task A_fallback_serves_at_once_and_small_objects_share_their_requests()
    {
        int count = SizeOf("AMBRY_RESTORE_OBJECTS", 3000);
        string[] from = await WriteAsync("objects", Enumerable.Range(0, count).Select(NameOf), 4096);
        var server = new AmbryProcess();
        RestoreStore store = await kit.StartAsync(server);
        using var process = Process.GetProcessById(server.ProcessId);
        (long memory, double before) = (process.WorkingSet64, await CountRequestsAsync("objects"));
        long began = Stopwatch.GetTimestamp();

        string job = await store.RestoreAsync(0, [.. from, "--all", "--fallback", "--detach", "--json"]);
        await Poll.UntilAsync(
            async () => (await store.ReadAsync(Bucket, NameOf(count - 1))).Length == 4096, Poll.Limit, "a read");
        TimeSpan served = Stopwatch.GetElapsedTime(began);
        await store.S3.DeleteObjectAsync(Bucket, NameOf(count - 2));
        var list = new ListObjectsV2Request { BucketName = Bucket, Delimiter = "/", MaxKeys = 2 };
        var folders = await store.S3.Paginators.ListObjectsV2(list).CommonPrefixes.Take(3).ToListAsync();
        string end = await WaitAsync(store, job);

        process.Refresh();
        long growth = (process.PeakWorkingSet64 - memory) >> 20;
        double requests = await CountRequestsAsync("objects") - before;
        output.WriteLine($"{count} objects: served after {served}, restored after {Stopwatch.GetElapsedTime(began)}, "
            + $"{requests} requests, {growth} MiB more");
        end.ShouldContain("everything is restored");
        folders.ShouldBe(["0000/", "0001/", "0002/"]);
        (await store.ReadAsync(Bucket, NameOf(count - 2))).ShouldBe("NoSuchKey");
        requests.ShouldBeInRange(1, 60 + (count / 200));
        growth.ShouldBeLessThan(512);
        await store.RunAsync(0, "import", "finish", "restore");
        (await store.S3.Paginators.ListObjectsV2(new() { BucketName = Bucket }).S3Objects.CountAsync())
            .ShouldBe(count - 1);
    }

    [Fact]
    public async Task A_key_has_no_limit_of_versions()
    {
        int count = SizeOf("AMBRY_RESTORE_VERSIONS", 1500);
        string[] from = await WriteAsync("versions", Enumerable.Repeat("log", count), bytes: 0);

        string job = await kit.Old.RestoreAsync(0, [.. from, Bucket, "--detach", "--json"]);

        (await WaitAsync(kit.Old, job)).ShouldContain($"everything is restored: {count} versions");
        var tags = await kit.Old.S3.Paginators.ListVersions(new ListVersionsRequest { BucketName = Bucket }).Versions
            .Select(version => version.ETag.Trim('"')).ToListAsync();
        tags.ShouldBe(Enumerable.Range(0, count).Select(at => $"{at:x32}-1"));
    }

    private static string NameOf(int number) => $"{number / 1000:D4}/{number % 1000:D3}";

    private static int SizeOf(string name, int usual) =>
        Environment.GetEnvironmentVariable(name) is { } text ? int.Parse(text, CultureInfo.InvariantCulture) : usual;

    /// <summary>Returns the report of the ended job. A large one outlasts the limit of a command.</summary>
    private static async Task<string> WaitAsync(RestoreStore store, string started)
    {
        string id = JsonElement.Parse(started).GetProperty("id").GetString()!;
        using var http = new HttpClient();
        string report = started;
        while (JsonElement.Parse(report).GetProperty("state").GetString() == "running")
        {
            report = await http.GetStringAsync(new Uri($"{store.Server.AdminEndpoint}/jobs?id={id}&wait=20s"));
        }

        return report;
    }

    private async Task<double> CountRequestsAsync(string vault)
    {
        using var http = new HttpClient();
        return Scrape.Parse(await http.GetStringAsync(new Uri($"{kit.Old.Server.AdminEndpoint}/metrics")))
            .Where(one => one.Key.StartsWith("ambry_gateway_traffic_requests", StringComparison.Ordinal)
                && one.Key.Contains($"\"vault-of-{vault}\"", StringComparison.Ordinal))
            .Sum(one => one.Value);
    }

    /// <summary>
    /// Writes a backup into a bucket of the first store, and returns its arguments. All versions have the same time, so
    /// only their order in the backup orders them. Empty ones have ids.
    /// </summary>
    private async Task<string[]> WriteAsync(string vault, IEnumerable<string> keys, int bytes)
    {
        await kit.Old.CreateAsync($"vault-of-{vault}");
        var url = new Uri($"{kit.Old.Server.Endpoint}/vault-of-{vault}");
        using var target = new S3BackupTarget(
            url, new(TestServer.AccessKey, TestServer.SecretKey), new HttpClientHandler(), 0, TimeProvider.System);
        (var repository, var ids) = (new BackupRepository(target, kit.Key), new RandomIdSource());
        (var now, string owner) = (DateTimeOffset.UnixEpoch.AddYears(50), GatewayOptions.DefaultOwnerId);
        await repository.ClaimAsync("store", default);
        await using BackupWriter writer =
            await BackupWriter.BeginAsync(repository, new("store", 1, null, TimeProvider.System, ids), default);
        foreach ((int at, string key) in keys.Index())
        {
            var version = ObjectVersion.Marker(new MarkerSeed(ids.NextId(), now, owner)) with
            {
                Kind = VersionKind.Object,
                Number = (ulong)(int.MaxValue - at),
                IsNull = bytes > 0,
                SizeBytes = bytes,
                ETag = $"{at:x32}-1",
            };
            ContentPlan plan = await writer.PlanAsync(Bucket, new ObjectKey(TestContent.Text(key)), version, default);
            BackupRow row = await writer.StoreAsync(plan, (_, _, _) => new(new Letters(bytes)), default);
            await writer.AddAsync(row, default);
        }

        Dictionary<string, byte[]> settings = bytes > 0 ? [] : new() { ["versioning"] = [.. "Enabled"u8] };
        var bucket = new SavedBucket(1, Bucket, now, owner, TestServer.Region, settings, default);
        var state = new SavedState([bucket], new Dictionary<string, byte[]>(), new Dictionary<string, Quota>(), []);
        await writer.FinishAsync(now, BackupMarks.None, state.ToJson(), default);
        return
        [
            $"{url}", "--key", kit.Key.Identity, "--access-key", TestServer.AccessKey,
            "--secret-key", TestServer.SecretKey,
        ];
    }

    private sealed class Letters(int count) : IBlobReader
    {
        private byte[] _rest = TestContent.Text(new string('x', count));

        public ValueTask<ReadOnlyMemory<byte>> ReadAsync(CancellationToken token) =>
            new(Interlocked.Exchange(ref _rest, []));

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
