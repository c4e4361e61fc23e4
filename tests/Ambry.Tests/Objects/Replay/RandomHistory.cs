using Ambry.Metadata;
using Ambry.Metadata.Storage;
using Ambry.Objects;
using Ambry.Objects.Undo;
using Ambry.Protocol;
using Ambry.Router;
using Ambry.Testing;
using Ambry.Tests.Metadata.Snapshots;
using Microsoft.Extensions.Logging.Abstractions;
using Shouldly;

namespace Ambry.Tests.Objects.Replay;

/// <summary>A version as a client lists and reads it.</summary>
/// <param name="Content">Its bytes, each of which is the number of the step that wrote it.</param>
internal sealed record SeenVersion(string Bucket, string Key, string Content, ObjectVersion Version)
{
    public string Name => $"{Bucket}/{Key}";

    public override string ToString() => $"{Name}={Content}";
}

/// <summary>
/// Random work of clients in the real object store, with one backup, up to a loss of the metadata. The seed chooses
/// undo, wrong clocks, and whether the garbage collection and the deletion log lag at the loss. Only the keys that
/// begin with "s" take part in copies, renames and undos, which no blob shows.
/// </summary>
internal sealed class RandomHistory(int seed) : IAsyncDisposable
{
    private const string Bucket = ObjectsWorld.Bucket;
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    private readonly Random _random = new(seed);
    private DeletionLogWriter _log = null!;
    private BucketRecord? _earlier;
    private byte[] _backup = [];

    public ObjectsWorld World { get; private set; } = null!;

    public LocalMetadataStore Store { get; private set; } = null!;

    public bool HasUndo => seed % 3 != 0;

    public bool Lags => seed % 4 == 3;

    public bool IsSkewed => seed % 5 == 4;

    public List<string> Steps { get; } = [];

    public List<SeenVersion> AtBackup { get; private set; } = [];

    public List<SeenVersion> AtLoss { get; private set; } = [];

    /// <summary>The key that each blob of an object was written for.</summary>
    public Dictionary<BlobId, string> FirstKeys { get; } = [];

    private DateTimeOffset Now => World.Routing.Time.GetUtcNow();

    public async Task RunAsync()
    {
        World = await ObjectsWorld.CreateAsync();
        await OpenAsync(new SimDisk());
        await CreateBucketAsync();
        int backupAt = _random.Next(3, 30);
        for (byte step = 1; step <= 50; step++)
        {
            var skew = TimeSpan.FromSeconds(IsSkewed && _random.Next(3) == 0 ? _random.Next(-9, 10) : 0);
            World.Routing.Time.AdjustTime(Now + skew);
            Steps.Add($"{step}{(skew == default ? "" : $"({skew.TotalSeconds:+0;-0}s)")} {await StepAsync(step)}");
            World.Routing.Time.AdjustTime(Now - skew + TimeSpan.FromSeconds(_random.Next(12) == 0 ? 90 : 1));
            if (step == backupAt)
            {
                (_backup, AtBackup) = (await BackupTesting.BackupAsync(Store), await ListAsync());
                Steps.Add("backup");
                World.Routing.Time.AdjustTime(Now.AddSeconds(1));
            }
        }

        World.Routing.Time.AdjustTime(Now.AddSeconds(10));
        for (int round = 0; round < (Lags ? 0 : 2); round++)
        {
            await CatchUpAsync();
        }

        AtLoss = await ListAsync();
    }

    /// <summary>Replaces the store by its backup, which <paramref name="amend"/> completes.</summary>
    public async Task RestoreAsync(Func<ShardedMetadataStore, RestorePoint, Task> amend)
    {
        await Store.DisposeAsync();
        var disk = new SimDisk();
        await MetadataRestore.ToFolderAsync(
            disk,
            BackupTesting.Folder,
            new MemoryStream(_backup),
            new MetadataRestoreOptions { LogSegmentBytes = 1 << 20, Amend = amend },
            World.Routing.Time,
            NullLoggerFactory.Instance,
            default);
        await OpenAsync(disk.Crash(1));
    }

    public async Task LoseAsync()
    {
        await Store.DisposeAsync();
        await OpenAsync(new SimDisk());
    }

    /// <summary>Lists the versions of all buckets, and fails if any of their blobs is deleted.</summary>
    public async Task<List<SeenVersion>> ListAsync()
    {
        List<SeenVersion> seen = [];
        foreach (var bucket in await Store.ListBucketsAsync(default))
        {
            await foreach (var item in Store.WalkVersionsAsync(bucket, VersionWalk.All, default)
                .Where(item => !item.Version!.IsDeleteMarker))
            {
                string key = $"{new ObjectKey(item.Key)}";
                (await IsWholeAsync(item.Version!.Blob.Id)).ShouldBeTrue($"{bucket.Name}/{key} has lost a blob");
                byte[] content = await World.ReadAsync(new StoredObject(new(bucket.Ref, item.Key), item.Version, null));
                seen.Add(new(bucket.Name, key, string.Join('.', content), item.Version));
            }
        }

        return seen;
    }

    /// <summary>A plain read also succeeds for a while after a blob's deletion.</summary>
    public async Task<bool> IsWholeAsync(BlobId blob) => World.LiveBlobs.Contains(blob) && (!blob.IsList
        || await (await World.Routing.Router.GetPartsAsync(blob, ReadScope.Live, default)).Parts.ToAsyncEnumerable()
            .AllAsync(async (part, _) => await IsWholeAsync(part.Id)));

    /// <summary>Deletes a version as an administrator does: without its hold, and past its governance lock.</summary>
    public async Task DeleteAsync(BucketRecord bucket, ObjectKey key, ObjectVersion version)
    {
        var check = new LockCheck(Now, BypassesGovernance: true);
        if (ObjectLock.Of(version).LegalHold == true)
        {
            await Store.SetLockAsync(bucket, key, version, new(LegalHold: false), check, default);
        }

        (await Store.DeleteVersionAsync(bucket, key, VersionRef.Of(version), default, check, default))
            .Error.ShouldBe(MetadataError.None);
    }

    public ValueTask DisposeAsync() => Store.DisposeAsync();

    private async Task OpenAsync(SimDisk disk)
    {
        World.UseMetadata(Store = await BackupTesting.OpenAsync(disk, shards: 2, World.Routing.Time));
        if (HasUndo)
        {
            await Store.Trash.ConfigureAsync(isOn: true, Day, null, default);
        }

        await Store.GetIdentityAsync(default);
        _log = new(Store, World.Routing.Router, World.Listing, World.Routing.Time);
    }

    private async Task<string> StepAsync(byte step)
    {
        var bucket = (await Store.FindBucketAsync(Bucket, default))!;
        var (key, source, target) = ($"{"ps"[_random.Next(2)]}{_random.Next(3)}", Shared(), Shared());
        var current = (await World.Store.FindObjectAsync(ObjectsWorld.Path(key), default)).Value;
        return _random.Next(40) switch
        {
            < 10 => Note($"put {key}", await World.PutAsync(key, [step])),
            < 14 when current is { Version.IsDeleteMarker: false } =>
                Note($"append {key}", await World.AppendAsync(current, [step])),
            < 17 => await UploadAsync(key, step, key[0] == 's' && _random.Next(2) == 0 ? source : null),
            < 21 => await DoAsync($"delete {key}", World.Store.DeleteObjectAsync(
                ObjectsWorld.Path(key), ObjectsWorld.Deletion, default).AsTask()),
            < 24 => await ChangeVersionAsync(bucket, extendsLock: false),
            < 26 => $"copy {source} {target} {(await World.CopyAsync(source, target)).Error}",
            < 28 when source != target => $"rename {source} {target} {(await World.RenameAsync(source, target)).Error}",
            < 30 when HasUndo => await UndoAsync(bucket),
            < 34 => await DoAsync("catch up", CatchUpAsync()),
            < 36 when BucketLock.Of(bucket) is not null => await ChangeVersionAsync(bucket, extendsLock: true),
            < 36 when seed % 2 == 0 => await ChangeSettingAsync(bucket),
            36 when seed % 7 < 2 => await CreateAgainAsync(bucket),
            37 when seed % 11 < 4 => await ImportAsync(bucket, key, step),
            _ => Note($"put {key}", await World.PutAsync(key, [step])),
        };

        string Shared() => $"s{_random.Next(3)}";
    }

    private static async Task<string> DoAsync(string name, Task work)
    {
        await work;
        return name;
    }

    private string Note(string name, Outcome<StoredObject> written)
    {
        if (written.Value is { } stored)
        {
            FirstKeys[stored.Version.Blob.Id] = $"{new ObjectKey(stored.Path.Key)}";
        }

        return written.Error == ObjectError.None ? name : $"{name} {written.Error}";
    }

    private async Task CatchUpAsync()
    {
        await World.CollectGarbageAsync();
        await _log.RunOnceAsync(default);
    }

    private async Task<string> UploadAsync(string key, byte step, string? source)
    {
        string upload = await World.BeginUploadAsync(key);
        List<PartRecord> parts = [await World.PutPartAsync(key, upload, 1, [step])];
        if (source is not null && await World.ReadAsync(source) is not null)
        {
            parts.Add((await World.SharePartAsync(source, key, upload, 2)).Value!);
        }

        return Note($"upload {key} {source}", await World.CompleteAsync(key, upload, parts));
    }

    private async Task<string> ImportAsync(BucketRecord bucket, string key, byte step)
    {
        await Store.Imports.RequireUpgradeAsync(default);
        await Store.SetBucketSettingAsync(bucket, BucketSettings.Imported, new byte[1], default);
        var date = DateTimeOffset.UnixEpoch.AddDays(100 - step);
        string? id = bucket.Versioning == VersioningMode.Enabled ? $"v{step}" : null;
        var put = ObjectsWorld.Request(World.Content([step]));
        var version = new ImportedVersion(VersionOrder.ImportedAt(date), id, date, put);
        var error = await World.Store.OpenImports(Store.Imports)
            .InsertAsync(bucket, new(ObjectsWorld.Path(key).Key), default, version, default);
        foreach (var seen in (await ListAsync()).Where(one => one.Content == $"{step}"))
        {
            FirstKeys[seen.Version.Blob.Id] = key;
        }

        return $"import {key} {error}";
    }

    private async Task<string> ChangeVersionAsync(BucketRecord bucket, bool extendsLock)
    {
        var items = await Store.WalkVersionsAsync(bucket, VersionWalk.All, default).ToListAsync();
        if (!items.Exists(one => !one.Version!.IsDeleteMarker))
        {
            return "nothing";
        }

        items.RemoveAll(one => extendsLock && one.Version!.IsDeleteMarker);
        var item = items[_random.Next(items.Count)];
        var (key, longer) = (new ObjectKey(item.Key), new ObjectLock(new Retention(false, Now.AddDays(30))));
        await (extendsLock
            ? Store.SetLockAsync(bucket, key, item.Version!, longer, new(Now), default).AsTask()
            : DeleteAsync(bucket, key, item.Version!));
        int place = items.Where(one => new ObjectKey(one.Key) == key).ToList().IndexOf(item);
        return $"{(extendsLock ? "extend" : "remove")} {key}#{place}";
    }

    private async Task<string> UndoAsync(BucketRecord bucket)
    {
        var source = _earlier is not null && _random.Next(2) == 0 ? _earlier : bucket;
        var moment = Now.AddSeconds(-_random.Next(2, 12));
        bool isMoment = source == bucket && bucket.Versioning == VersioningMode.Off && _random.Next(2) == 0;
        return $"undo {(source == bucket ? "" : "earlier ")}{(isMoment ? "at" : "since")} -{(Now - moment).Seconds}s: "
            + await UndoTests.RestoreAsync(World, Store, plan => plan with
            {
                Source = new(source, "s"u8.ToArray()),
                IsSourceDeleted = source != bucket,
                At = isMoment ? moment : null,
                Since = isMoment || source != bucket ? null : moment,
            });
    }

    private async Task<string> ChangeSettingAsync(BucketRecord bucket)
    {
        bool suspends = bucket.Versioning == VersioningMode.Enabled && _random.Next(3) > 0;
        bool locks = !suspends && (bucket.Versioning == VersioningMode.Enabled || _random.Next(4) == 0);
        await World.SetVersioningAsync(suspends ? VersioningMode.Suspended : VersioningMode.Enabled);
        if (locks)
        {
            await World.Store.SetBucketSettingAsync(
                Bucket, BucketSettings.ObjectLock, new BucketLock(Days: 1).Encode(), default);
        }

        return suspends ? "suspend" : locks ? "lock" : "enable";
    }

    private async Task<string> CreateAgainAsync(BucketRecord bucket)
    {
        foreach (var item in await Store.WalkVersionsAsync(bucket, VersionWalk.All, default).ToListAsync())
        {
            await DeleteAsync(bucket, new(item.Key), item.Version!);
        }

        (await World.Store.DeleteBucketAsync(Bucket, default)).ShouldBe(ObjectError.None);
        _earlier = bucket;

        // The order of a name's buckets needs clocks that differ by less than a bucket's life.
        World.Routing.Time.AdjustTime(Now.AddSeconds(20));
        await CreateBucketAsync();
        return "create again";
    }

    private async Task CreateBucketAsync() =>
        (await World.Store.CreateBucketAsync(Bucket, "owner", "here", default)).Error.ShouldBe(ObjectError.None);
}
