using Amazon.S3;
using Amazon.S3.Model;
using Ambry.Backup.Format;
using Ambry.Backup.Settings;
using Ambry.Backup.Targets;
using Ambry.Disks;
using Ambry.Integration.Tests.Support;
using Ambry.Protocol;

namespace Ambry.Integration.Tests.Backups;

/// <summary>A folder for backups with its key, and the stores that a test starts beside it.</summary>
public sealed class RestoreKit : IAsyncLifetime
{
    private readonly string _home = Directory.CreateTempSubdirectory("ambry-restore-").FullName;
    private readonly List<RestoreStore> _stores = [];

    public BackupKey Key { get; } = BackupKey.Generate();

    public string Folder => Path.Join(_home, "target");

    public string[] From => [Folder, "--key", Key.Identity];

    public RestoreStore Old => _stores[0];

    public async Task InitializeAsync()
    {
        await StartAsync();
        await Old.RunAsync(0, ["backup", "add", "nas", .. From, "--every", "0s"]);
    }

    public async Task DisposeAsync()
    {
        foreach (RestoreStore store in _stores)
        {
            store.S3.Dispose();
            await store.Server.DisposeAsync();
        }

        Directory.Delete(_home, recursive: true);
    }

    public async Task<RestoreStore> StartAsync(TestServer? server = null)
    {
        server ??= new InProcessServer();
        _stores.Add(new RestoreStore(server, AmbryFixture.Connect(server)));
        await server.StartAsync("--backup-folder", _home);
        return _stores[^1];
    }

    public Task BackUpAsync() => Old.RunAsync(0, "backup", "run", "nas");

    /// <summary>Adds a copy of the newest manifest with another state.</summary>
    internal async Task ForgeAsync(Func<SavedState, SavedState> change)
    {
        using IBackupTarget target = await OpenAsync();
        var repository = new BackupRepository(target, Key);
        BackupManifest last = await repository.ReadManifestAsync((await repository.ListIdsAsync(default))[^1], default);
        await repository.WriteManifestAsync(
            last with
            {
                Backup = last.Backup with { Id = BackupNames.NewId(last.Backup.Run + 1, new RandomIdSource()) },
                State = change(SavedState.FromJson(last.State)).ToJson(),
            },
            default);
    }

    /// <summary>Flips a bit in the pack that has a key's newest content, or else in the key's page.</summary>
    public async Task DamageAsync(string bucket, string key, bool inPage = false)
    {
        using IBackupTarget target = await OpenAsync();
        var repository = new BackupRepository(target, Key);
        await using BackupReader reader = repository.OpenReader(
            await repository.ReadManifestAsync((await repository.ListIdsAsync(default))[^1], default));
        var name = new Metadata.ObjectKey(TestContent.Text(key));
        PackExtent extent = inPage
            ? reader.PagesOf(bucket, name).First().Extents[0]
            : (await reader.FindAsync(bucket, name, default).FirstAsync()).Content.Extents[0];
        string path = Path.Join(Folder, BackupNames.OfPack(extent.Pack));
        byte[] bytes = await File.ReadAllBytesAsync(path);
        bytes[Math.Min(extent.Offset + (extent.Length / 2) + 200, bytes.Length - 1)] ^= 1;
        await File.WriteAllBytesAsync(path, bytes);
    }

    public async Task<IBackupTarget> OpenAsync() =>
        await FolderTarget.OpenAsync(SystemFiles.Instance, Folder, TargetUse.Write, 0, TimeProvider.System, default);
}

public sealed record RestoreStore(TestServer Server, AmazonS3Client S3)
{
    public Task<string> RunAsync(int exit, params string[] words) =>
        Programs.ControlAsync([.. words, "--admin", $"127.0.0.1:{Server.AdminPort}"]).ShouldExitAsync(exit);

    public Task<string> RestoreAsync(int exit, params string[] words) =>
        RunAsync(exit, ["backup", "restore", .. words]);

    public async Task CreateAsync(string bucket, bool isVersioned = false)
    {
        await S3.PutBucketAsync(bucket);
        if (isVersioned)
        {
            await S3.PutBucketVersioningAsync(
                new() { BucketName = bucket, VersioningConfig = new() { Status = "Enabled" } });
        }
    }

    /// <summary>Returns the version's id.</summary>
    public async Task<string> PutAsync(string bucket, string key, string text, Action<PutObjectRequest>? change = null)
    {
        var request = new PutObjectRequest { BucketName = bucket, Key = key, ContentBody = text };
        change?.Invoke(request);
        return (await S3.PutObjectAsync(request)).VersionId;
    }

    /// <summary>Returns the content, or the code of the refusal.</summary>
    public async Task<string> ReadAsync(string bucket, string key, string? id = null, AmazonS3Client? caller = null)
    {
        try
        {
            using GetObjectResponse found = await (caller ?? S3).GetObjectAsync(bucket, key, id);
            using var reader = new StreamReader(found.ResponseStream);
            return await reader.ReadToEndAsync();
        }
        catch (AmazonS3Exception refusal)
        {
            return refusal.ErrorCode;
        }
    }

    public AmazonS3Client Connect(Amazon.Runtime.AWSCredentials keys) => new(keys, (AmazonS3Config)S3.Config);

    public async Task<string> ReadAsStrangerAsync(string bucket, string key)
    {
        using AmazonS3Client stranger = Connect(new Amazon.Runtime.AnonymousAWSCredentials());
        return await ReadAsync(bucket, key, caller: stranger);
    }
}
