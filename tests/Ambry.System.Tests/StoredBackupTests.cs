using System.Text;
using System.Text.Json.Nodes;
using Ambry.Disks;
using Ambry.Host.Dev;
using Ambry.Integration.Tests.Support;
using Ambry.Metadata.Storage;
using Ambry.Node;
using Ambry.Node.Restore;
using Ambry.Protocol;
using Ambry.Router;
using Microsoft.Extensions.Logging.Abstractions;
using static Ambry.Integration.Tests.Support.Programs;

namespace Ambry.SystemTests;

/// <summary>The backups that `ambry dev` keeps on its data disk, and `ambry restore` without a file.</summary>
[Trait("Form", "Long")]
public sealed class StoredBackupTests : IAsyncLifetime
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    private readonly AmbryProcess _ambry = new();
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });

    private SignedClient Client => new(_ambry);

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        _http.Dispose();
        await _ambry.DisposeAsync();
    }

    [Fact]
    public async Task A_store_backs_itself_up_and_is_restored_after_a_kill_and_the_loss_of_its_metadata()
    {
        await StartAsync("--metadata-backup-interval", "1s", "--metadata-backups-kept", "1");
        (await Client.SendAsync("PUT", "/kept")).Status.ShouldBe(200);
        await PutAsync("first");

        // The second such run began after the PUT.
        double before = (await ScrapeAsync()).GetValueOrDefault("ambry_backup_runs_total{outcome=\"unchanged\"}");
        await Poll.UntilAsync(
            async () => (await ScrapeAsync()).GetValueOrDefault("ambry_backup_runs_total{outcome=\"unchanged\"}")
                >= before + 2,
            Limit,
            "the backup is found to be current");
        var metrics = await ScrapeAsync();
        (metrics["ambry_backup_kept"], metrics["ambry_backup_interval_seconds"]).ShouldBe((1, 1));
        metrics.ShouldContainKey("ambry_backup_age_seconds");
        await _ambry.KillAsync();
        LoseMetadata();

        await RestoreAsync().ShouldExitAsync(0);

        await StartAsync("--metadata-backup-interval", "0s");
        await ShouldHaveAsync("first");
        await MappingAsync("verify").ShouldExitAsync(0);
        (await MappingAsync("backups", "list").ShouldExitAsync(0))
            .ShouldBe("this store has no backup yet\nautomatic backups are off in this process\n");
        string found = await MappingAsync("backups", "find").ShouldExitAsync(0);
        string id = found.Split('\n').Single(line => line.EndsWith("(of an earlier store)", StringComparison.Ordinal))
            .Trim().Split(' ')[0];
        await MappingAsync("backups", "delete", id).ShouldExitAsync(2);
        await MappingAsync("backups", "delete", id, "--yes").ShouldExitAsync(0);
        (await MappingAsync("backups", "find").ShouldExitAsync(0)).ShouldNotContain(id);
        await MappingAsync("backups", "delete", "none", "--yes").ShouldExitAsync(1);
    }

    /// <summary>Damage in the newest segment of a log quarantines its replica.</summary>
    [Fact]
    public async Task A_newest_backup_in_a_damaged_partition_is_passed_over_with_a_warning()
    {
        var backups = await TakeBackupsAsync(
            taken => taken is [var newest, var before, ..] && PartitionOf(newest.Id) != PartitionOf(before.Id));
        (await RestoreAsync("--list").ShouldExitAsync(0)).Trim().Split('\n').Select(line => line.Split(' ')[0])
            .ShouldBe(backups.Select(backup => backup.Id));
        (await RestoreAsync().ShouldExitAsync(1)).ShouldContain("is not empty");
        LoseMetadata();
        await DamageBackupAsync(backups[0].Items);

        (await RestoreAsync("--backup", backups[0].Id).ShouldExitAsync(1)).ShouldContain("was not found");
        string output = await RestoreAsync().ShouldExitAsync(0);

        output.ShouldContain($"warning: partition {PartitionOf(backups[0].Id)} does not serve");
        output.ShouldContain($"{backups[1].Id} is restored, but the search may have missed a newer one");
        output.ShouldContain($": {backups[1].Items} items in ");
    }

    [Fact]
    public async Task A_missing_partition_is_not_taken_for_an_empty_one()
    {
        var backups = await TakeBackupsAsync(
            taken => taken is [var newest, var before, ..] && PartitionOf(newest.Id) != PartitionOf(before.Id));
        string folder = Path.Combine(_ambry.DataFolder, "disk0", "partitions", PartitionOf(backups[0].Id).ToString());
        LoseMetadata();
        Directory.Delete(folder, recursive: true);

        string output = await RestoreAsync().ShouldExitAsync(0);

        output.ShouldContain($"{backups[1].Id} is restored, but the search may have missed a newer one");
        File.Exists(Path.Combine(folder, "store.descriptor")).ShouldBeFalse();
    }

    [Fact]
    public async Task Backups_that_break_off_or_cannot_be_read_are_passed_over_with_a_warning()
    {
        var backups = await TakeBackupsAsync(taken => taken.Count == 3);
        LoseMetadata();
        await using var blobs = new OfflineBlobs(DevDefaults.For(_ambry.DataFolder), Machine.Real);
        await blobs.LockAsync();
        IFolderDisk disk = blobs.Local.Folder!;
        await blobs.OpenAsync(default);
        List<string> warnings = [];
        var restore = new StoredBackupRestore(blobs, line =>
        {
            warnings.Add(line);
            return Task.CompletedTask;
        });

        var unavailable = new BlobReadException(RouterError.Unavailable, "No replica answers.");
        (await Should.ThrowAsync<IOException>(() => restore.RunAsync(named: null, _ => throw unavailable, default)))
            .Message.ShouldStartWith($"the backup {backups[0].Id} cannot be read now");
        RestoreSummary restored = await restore.RunAsync(named: null, RestoreStreamAsync, default);

        restored.Items.ShouldBe(backups[2].Items);
        warnings.Select(line => line.Split(' ')[2]).ShouldBe([backups[0].Id, backups[1].Id]);
        warnings[0].ShouldEndWith("is passed over. The backup is cut off.");

        async Task<RestoreSummary> RestoreStreamAsync(Stream source)
        {
            var bytes = new MemoryStream();
            await source.CopyToAsync(bytes);
            bytes.SetLength(warnings.Count == 0 ? bytes.Length - 50 : bytes.Length);
            bytes.Position = 0;
            return warnings.Count == 1
                ? throw new BlobReadException(RouterError.Corrupt, "Every copy fails its checksum.")
                : await MetadataRestore.ToFolderAsync(
                    disk, "mapping", bytes, new(), TimeProvider.System, NullLoggerFactory.Instance, default);
        }
    }

    [Theory]
    [InlineData(1, "holds no store", "restore", "--data", "DIR")]
    [InlineData(2, "Name either", "restore")]
    [InlineData(1, "is not a folder", "restore", "--data", "DIR", "--replica", "DIR")]
    [InlineData(2, "exclude each other", "restore", "--data", "DIR", "--replica", "x", "--backup-only")]
    [InlineData(2, "exclude each other", "restore", "--data", "DIR", "--file", "x", "--list")]
    [InlineData(2, "from 1 to 1000", "dev", "--data", "DIR", "--metadata-backups-kept", "0")]
    [InlineData(2, "must be a duration", "server", "DIR", "--garbage-scan-interval", "7")]
    public async Task A_wrong_command_line_is_refused_and_creates_nothing(int exit, string cause, params string[] words)
    {
        string folder = Path.Combine(_ambry.DataFolder, "absent");

        (await AmbryAsync([.. words.Select(word => word == "DIR" ? folder : word)]).ShouldExitAsync(exit))
            .ShouldContain(cause);

        Directory.Exists(folder).ShouldBeFalse();
    }

    private static PartitionId PartitionOf(string id) =>
        BlobId.TryParse(id, out BlobId blob) ? blob.Partition : throw new FormatException(id);

    /// <summary>Adds a key and takes a backup until there are enough, then stops. Returns them newest first.</summary>
    private async Task<List<(string Id, long Items)>> TakeBackupsAsync(Func<List<(string Id, long Items)>, bool> isDone)
    {
        await StartAsync("--metadata-backups-kept", "1000");
        (await Client.SendAsync("PUT", "/kept")).Status.ShouldBe(200);
        List<(string Id, long Items)> taken = [];
        while (!isDone(taken))
        {
            taken.Count.ShouldBeLessThan(100);
            await PutAsync($"key-{taken.Count}");
            await MappingAsync("backups", "take").ShouldExitAsync(0);
            JsonNode newest = JsonNode.Parse(await _http.GetStringAsync($"{_ambry.AdminEndpoint}/mapping/backups"))!
                ["backups"]![0]!;
            taken.Insert(0, ((string)newest["id"]!, (long)newest["items"]!));
        }

        (await MappingAsync("backups", "list").ShouldExitAsync(0)).Split('\n')[1].ShouldStartWith(taken[0].Id);
        (await _ambry.TerminateAsync()).ShouldBe(0);
        return taken;
    }

    /// <summary>Flips a byte in the content that follows the label with this number of items.</summary>
    private async Task DamageBackupAsync(long items)
    {
        byte[] label = Encoding.ASCII.GetBytes($"\"items\":{items}}}");
        int damaged = 0;
        foreach (string file in Directory.GetFiles(
            Path.Combine(_ambry.DataFolder, "disk0"), "*", SearchOption.AllDirectories))
        {
            byte[] bytes = await File.ReadAllBytesAsync(file);
            if (bytes.AsSpan().IndexOf(label) is >= 0 and var at)
            {
                bytes[at + 100] ^= 1;
                await File.WriteAllBytesAsync(file, bytes);
                damaged++;
            }
        }

        damaged.ShouldBe(1);
    }

    private Task StartAsync(params string[] flags) => _ambry.StartAsync(["--segment-size", "8MiB", .. flags]);

    private void LoseMetadata() => Directory.Delete(Path.Combine(_ambry.DataFolder, "mapping"), recursive: true);

    private async Task PutAsync(string key) =>
        (await Client.SendAsync("PUT", $"/kept/{key}", body: Encoding.ASCII.GetBytes(key))).Status.ShouldBe(200);

    private async Task ShouldHaveAsync(string key) =>
        (await Client.SendAsync("GET", $"/kept/{key}")).Body.ShouldBe(Encoding.ASCII.GetBytes(key));

    private async Task<Dictionary<string, double>> ScrapeAsync() =>
        Scrape.Parse(await _http.GetStringAsync($"{_ambry.AdminEndpoint}/metrics"));

    private Task<(int Exit, string Output)> MappingAsync(params string[] words) =>
        ControlAsync(["mapping", .. words, "--admin", $"127.0.0.1:{_ambry.AdminPort}"]);

    private Task<(int Exit, string Output)> RestoreAsync(params string[] words) =>
        AmbryAsync(["restore", "--data", _ambry.DataFolder, .. words]);
}
