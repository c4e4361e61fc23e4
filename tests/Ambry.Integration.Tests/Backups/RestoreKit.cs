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

    /// <summary>Returns the path in the target of the first pack with content of a key.</summary>
    public async Task<string> FindPackAsync(string bucket, string key)
    {
        using IBackupTarget target = await OpenAsync();
        await using BackupReader reader = await OpenNewestAsync(target);
        var rows = await reader.FindAsync(bucket, new(TestContent.Text(key)), default).ToListAsync();
        return BackupNames.OfPack(rows.SelectMany(row => row.Content.Extents).First().Pack);
    }

    /// <summary>Flips a bit in the pack that has a key's newest content, or else in the key's page.</summary>
    public async Task DamageAsync(string bucket, string key, bool inPage = false)
    {
        using IBackupTarget target = await OpenAsync();
        await using BackupReader reader = await OpenNewestAsync(target);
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

    private async Task<BackupReader> OpenNewestAsync(IBackupTarget target)
    {
        var repository = new BackupRepository(target, Key);
        return repository.OpenReader(
            await repository.ReadManifestAsync((await repository.ListIdsAsync(default))[^1], default));
    }
}
