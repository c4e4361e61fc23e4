using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using Ambry.Configuration;
using Ambry.Disks;
using Ambry.Host.Dev;
using Ambry.Host.Serving;
using Ambry.Identity.Accounts;
using Ambry.Identity.Secrets;
using Ambry.Integration.Tests.Support;
using Ambry.Metadata;
using Ambry.Metadata.Storage;
using Ambry.Node;
using Ambry.Node.Credentials;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.SystemTests.Host;

/// <summary>What somebody finds who can read the files of a store, its output or a backup: no secret.</summary>
public sealed class SecretsAtRestTests : IDisposable
{
    private const string AdminToken = "the-token-of-all-operators";
    private const string Chosen = "a-secret-that-ann-chose";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly string _folder = Directory.CreateTempSubdirectory("ambry-secrets-").FullName;

    private string Data => Path.Combine(_folder, "data");

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task No_file_no_output_and_no_backup_has_a_secret()
    {
        await using var ambry = new AmbryProcess(Data);
        ambry.Variables[RootCredentials.AccessKeyVariable] = "";
        ambry.Variables[RootCredentials.SecretKeyVariable] = "";
        ambry.Variables[Ambry.Configuration.AdminToken.Variable] = AdminToken;
        await ambry.StartAsync("--verbose");
        using var http = new HttpClient { BaseAddress = new Uri(ambry.AdminEndpoint) };
        http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", AdminToken);
        string kept = await MakeKeyAsync(http, "/users", """{"id": "bob"}""");
        await MakeKeyAsync(
            http, "/users", $$"""{"id": "ann", "accessKey": "ann-key", "secretKey": "{{Chosen}}"}""");
        string deleted = await MakeKeyAsync(
            http, "/credentials", """{"accessKey": "gone", "secretKey": "gone-but-was-here"}""");
        (await http.DeleteAsync("/credentials/gone")).IsSuccessStatusCode.ShouldBeTrue();
        byte[] backup = await http.GetByteArrayAsync("/mapping/backup");

        byte[] rootFile = await File.ReadAllBytesAsync(Path.Combine(Data, RootCredentials.FileName));
        string root = JsonDocument.Parse(rootFile).RootElement.GetProperty("secretKey").GetString()!;
        string[] secrets = [root, kept, Chosen, deleted, AdminToken];
        string output = ambry.Output.ToString();
        secrets.ShouldAllBe(secret => !output.Contains(secret, StringComparison.Ordinal));
        string saved = Encoding.Latin1.GetString(backup);
        secrets.ShouldAllBe(secret => !saved.Contains(secret, StringComparison.Ordinal));
        Find(secrets).ShouldBe([$"{RootCredentials.FileName}: {root}"]);
        (await ambry.TerminateAsync()).ShouldBe(0);
        Find(secrets).ShouldBe([$"{RootCredentials.FileName}: {root}"]);
    }

    [Fact]
    public async Task What_an_earlier_release_wrote_is_sealed_closed_and_gone_from_the_files()
    {
        var live = new CredentialRecord("LIVE", "secret-of-the-live-key", true, DateTimeOffset.UnixEpoch, "");
        CredentialRecord gone = live with { AccessKey = "GONE", SecretKey = "secret-of-the-deleted-key" };
        await WriteAsEarlierAsync(live, gone);
        string[] secrets = [live.SecretKey, gone.SecretKey];
        Find(secrets).ShouldNotBeEmpty();
        LeaveOpen();

        await using (ServerNode store = await OpenAsync())
        {
            using var limit = new CancellationTokenSource(Patience);
            while (await SealingRecord.FindAsync(store.MetadataStore.Settings!, limit.Token) is not { IsClean: true })
            {
                await Task.Yield();
            }

            Find(secrets).ShouldBeEmpty("also while it runs");
            var cache = new CredentialCache(store.Secrets.Root!, "owner", "Owner", store.Seal, NullLogger.Instance);
            await cache.RefreshAsync(store.MetadataStore.Settings!, null, default);
            Encoding.UTF8.GetString(cache.Find(live.AccessKey)!.Secret).ShouldBe(live.SecretKey);
            cache.Find(gone.AccessKey).ShouldBeNull();
        }

        Find(secrets).ShouldBeEmpty();
        if (!OperatingSystem.IsWindows())
        {
            Directory.EnumerateFiles(Data, "*", SearchOption.AllDirectories).Where(IsOpenToOthers).ShouldBeEmpty();
        }
    }

    private Task<ServerNode> OpenAsync() => ServerNode.OpenAsync(
        DevDefaults.For(Data) with { SegmentBytes = 8L << 20 },
        Machine.Real,
        NullLoggerFactory.Instance,
        null,
        default);

    private static async Task<string> MakeKeyAsync(HttpClient http, string path, string body)
    {
        using var content = new StringContent(body, Encoding.UTF8, "application/json");
        HttpResponseMessage answer = await http.PostAsync(path, content);
        string text = await answer.Content.ReadAsStringAsync();
        answer.IsSuccessStatusCode.ShouldBeTrue(text);
        return JsonDocument.Parse(text).RootElement.GetProperty("secretKey").GetString()!;
    }

    /// <summary>As releases without a key ring did: the secrets as they are, one of them deleted since.</summary>
    private async Task WriteAsEarlierAsync(CredentialRecord live, CredentialRecord gone)
    {
        await using (await OpenAsync())
        {
            // It has made the folder.
        }

        File.Delete(Path.Combine(Data, KeyRingFile.FileName));
        using var disk = new FileDisk(Data);
        await using LocalMetadataStore metadataStore = await LocalMetadataStore.OpenAsync(
            disk, "mapping", new MetadataOptions(), TimeProvider.System, NullLoggerFactory.Instance, default);
        await metadataStore.Settings.DeleteAsync(SealingRecord.SettingName, null, default);
        foreach (CredentialRecord record in new[] { live, gone })
        {
            (await metadataStore.Settings.PutAsync(record.SettingName, record.ToJson(), null, default)).Error
                .ShouldBe(MetadataError.None);
        }

        // Into the leaves, and not into the log alone.
        await metadataStore.ForgetAsync(default);
        await metadataStore.Settings.PutAsync(live.SettingName, (live with { Note = "again" }).ToJson(), null, default);
        await metadataStore.Settings.DeleteAsync(gone.SettingName, null, default);
    }

    private void LeaveOpen()
    {
        if (OperatingSystem.IsWindows())
        {
            return;
        }

        const UnixFileMode Everybody = UnixFileMode.GroupRead | UnixFileMode.OtherRead;
        foreach (string path in Directory.EnumerateFileSystemEntries(Data, "*", SearchOption.AllDirectories))
        {
            bool isFolder = Directory.Exists(path);
            File.SetUnixFileMode(path, File.GetUnixFileMode(path) | Everybody
                | (isFolder ? UnixFileMode.GroupExecute | UnixFileMode.OtherExecute : UnixFileMode.None));
        }
    }

    /// <summary>Whether nothing between the data folder and a file keeps others out.</summary>
    private bool IsOpenToOthers(string file)
    {
        for (string path = file; path != Data; path = Path.GetDirectoryName(path)!)
        {
            if (!OperatingSystem.IsWindows()
                && (File.GetUnixFileMode(path) & (UnixFileMode.OtherRead | UnixFileMode.OtherExecute)) == 0)
            {
                return false;
            }
        }

        return true;
    }

    private List<string> Find(string[] secrets)
    {
        List<string> found = [];
        foreach (string file in Directory.EnumerateFiles(Data, "*", SearchOption.AllDirectories)
            .Where(file => !file.EndsWith("lock", StringComparison.Ordinal)))
        {
            using var stream = new FileStream(
                file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            byte[] bytes = new byte[stream.Length];
            stream.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false);
            found.AddRange(secrets
                .Where(secret => bytes.AsSpan().IndexOf(Encoding.UTF8.GetBytes(secret)) >= 0)
                .Select(secret => $"{Path.GetRelativePath(Data, file)}: {secret}"));
        }

        return found;
    }
}
