using System.Text;
using Ambry.Backup;
using Ambry.Backup.Format;
using Ambry.Backup.Settings;
using Ambry.Backup.Targets;
using Ambry.Gateway.Encryption;
using Ambry.Identity.Kms;
using Ambry.Identity.Secrets;
using Ambry.Metadata;
using Ambry.Metadata.Sites;
using Ambry.Objects.Encryption;
using Ambry.Router;
using Ambry.Testing;
using Ambry.Testing.Peers;
#pragma warning disable IDE0005 // The integration tests, which also compile this file, import it everywhere.
using Shouldly;
#pragma warning restore IDE0005

namespace Ambry.Tests.Backup;

/// <summary>A store as a list of versions, which backs itself up and remembers what each backup must hold.</summary>
internal sealed class BackupModel(IBackupTarget target)
{
    public const string StoreId = "store-1";

    private static readonly byte[] MasterKey = [.. Enumerable.Repeat((byte)7, 32)];

    private readonly Random _random = new(TestSeed.Value);
    private readonly SequentialIds _ids = new(TestSeed.Value);
    private readonly Dictionary<string, Item[]> _saved = [];
    private ulong _number;

    public BackupKey Key { get; } = BackupKey.Generate();

    public BackupRepository Repository => new(target, Key);

    public List<Item> Items { get; } = [];

    public long Run { get; private set; }

    /// <summary>The base of the next run.</summary>
    public BackupManifest? Last { get; set; }

    public DateTimeOffset Moment { get; set; } = new(2027, 1, 4, 12, 0, 0, TimeSpan.Zero);

    /// <summary>The content that the last run has read from the store.</summary>
    public long ReadBytes { get; private set; }

    public Func<RunOptions, RunOptions> Options { get; set; } = run => run with { PackBytes = 200_000, PageRows = 8 };

    /// <summary>Called after each row.</summary>
    public Func<BackupWriter, Task> Added { get; set; } = _ => Task.CompletedTask;

    public static ObjectKey KeyOf(string text) => new(Encoding.UTF8.GetBytes(text));

    public static async Task<byte[]> ReadAllAsync(IBlobReader reader)
    {
        using var all = new MemoryStream();
        await using (reader)
        {
            while (await reader.ReadAsync(default) is { IsEmpty: false } block)
            {
                all.Write(block.Span);
            }
        }

        return all.ToArray();
    }

    public static async Task<BackupFault> FaultOfAsync(Func<Task> work) =>
        (await Should.ThrowAsync<BackupException>(work)).Fault;

    public Item Put(string key, int size, Func<ObjectVersion, ObjectVersion>? change = null) =>
        Put(KeyOf(key), size, change, "photos");

    public Item Put(ObjectKey key, int size, Func<ObjectVersion, ObjectVersion>? change, string bucket)
    {
        byte[] bytes = new byte[size];
        _random.NextBytes(bytes);
        var version = new ObjectVersion
        {
            Number = ++_number,
            IsNull = false,
            ReferenceId = _ids.NextId(),
            Blob = BackupRow.NoBlob,
            SizeBytes = size,
            ETag = $"{_number:x32}",
            LastModified = Moment.AddMilliseconds(-(double)_number),
            Owner = "owner",
        };
        Items.Add(new Item(bucket, key, change?.Invoke(version) ?? version, bytes, bytes));
        return Items[^1];
    }

    /// <summary>Only the master key "known" is in the backup.</summary>
    public async Task<Item> PutEncryptedAsync(string key, int size, Envelope envelope)
    {
        byte[] dataKey = [.. _ids.NextId().ToByteArray(), .. _ids.NextId().ToByteArray()];
        envelope = envelope with
        {
            WrappedKey = [1, 2, 3, 4, .. KeyWrap.Wrap(MasterKey, dataKey, envelope.EncodeHeader())],
        };
        Item item = Put(key, size, one => one with { Fields = [new(VersionFields.Encryption, envelope.Encode())] });
        using var stored = new MemoryStream();
        await using var stream = new EncryptingStream(new MemoryStream(item.Plain), new ContentCipher(dataKey, null));
        await stream.CopyToAsync(stored);
        return Items[^1] = item with { Stored = stored.ToArray() };
    }

    public void Remove(string key) => Items.RemoveAll(item => item.Key == KeyOf(key));

    public async Task<BackupManifest> BackUpAsync(BackupMarks? marks = null)
    {
        if (Run++ == 0)
        {
            await Repository.ClaimAsync(StoreId, default);
        }

        ReadBytes = 0;
        RunOptions options = Options(new RunOptions(StoreId, Run, Last, TimeProvider.System, _ids));
        await using BackupWriter writer = await BackupWriter.BeginAsync(Repository, options, default);
        Item[] items =
        [
            .. Items.OrderBy(item => item.Bucket, StringComparer.Ordinal).ThenBy(item => item.Key)
                .ThenByDescending(item => (long)item.Version.Number),
        ];
        foreach (Item item in items)
        {
            ContentPlan plan = await writer.PlanAsync(item.Bucket, item.Key, item.Version, default);
            BackupRow row = await writer.StoreAsync(plan, (at, length, _) => Open(item, at, length), default);
            await writer.AddAsync(row, default);
            await Added(writer);
        }

        Last = await writer.FinishAsync(Moment, marks ?? BackupMarks.None, CreateState().ToJson(), default);
        _saved[Last.Backup.Id] = items;
        return Last;
    }

    /// <summary>Reads the backup anew from the target, and compares every attribute and byte.</summary>
    public async Task ShouldRestoreAsync(string id, IBackupTarget? from = null)
    {
        var repository = new BackupRepository(from ?? target, Key);
        await using BackupReader reader = repository.OpenReader(await repository.ReadManifestAsync(id, default));
        List<BackupRow> rows = [];
        foreach (string bucket in reader.Manifest.Pages.Select(page => page.Bucket).Distinct())
        {
            rows.AddRange(await reader.ListAsync(bucket, default, default, default).ToListAsync());
        }

        rows.Count.ShouldBe(_saved[id].Length);
        foreach ((BackupRow row, Item item) in rows.Zip(_saved[id]))
        {
            (row.Bucket, row.Key).ShouldBe((item.Bucket, item.Key));
            SiteCodec.Encode(row.Version).ShouldBe(SiteCodec.Encode(item.Version));
            (await ReadAllAsync(reader.Open(row))).AsSpan().SequenceEqual(item.Stored).ShouldBeTrue($"{item.Key}");
        }
    }

    private static SavedState CreateState()
    {
        var key = new KmsKey("known", default, [PortableSecrets.ToPlain("01020304", MasterKey)]);
        Dictionary<string, byte[]> settings = new() { [KmsKey.Prefix + key.Name] = PortableSecrets.ToJson(key) };
        SavedBucket empty = new(1, "empty", default, "owner", "", new Dictionary<string, byte[]>(), default);
        return new SavedState([empty], settings, new Dictionary<string, Quota>(), [])
        {
            KeyRing = "the ring\n",
            Root = new RootKeys("root-access", "root-secret"),
        };
    }

    private ValueTask<IBlobReader> Open(Item item, long offset, long length)
    {
        ReadBytes += length;
        return new(new BytesReader(item.Stored.AsMemory((int)offset, (int)length)));
    }

    public sealed record Item(string Bucket, ObjectKey Key, ObjectVersion Version, byte[] Plain, byte[] Stored);

    public sealed class BytesReader(ReadOnlyMemory<byte> bytes) : IBlobReader
    {
        private ReadOnlyMemory<byte> _rest = bytes;

        public ValueTask<ReadOnlyMemory<byte>> ReadAsync(CancellationToken token)
        {
            ReadOnlyMemory<byte> block = _rest[..Math.Min(_rest.Length, 50_000)];
            _rest = _rest[block.Length..];
            return new(block);
        }

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
