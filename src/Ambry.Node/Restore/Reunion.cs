using System.Text.Json;
using System.Text.Json.Serialization;
using Ambry.Disks;
using Ambry.Gateway.Encryption;
using Ambry.Metadata;
using Ambry.Node.DiskSets;
using Ambry.Node.Workers;
using Ambry.Objects;
using Ambry.Objects.Consistency;
using Ambry.Router;

namespace Ambry.Node.Restore;

/// <summary>
/// Runs <see cref="FormerWrites"/> once a disk has followed a restore that was made without it. A file on that disk
/// asks for the search, and then keeps its result until the operator deletes it. One caller runs; any thread reads.
/// </summary>
internal sealed class Reunion(NodeContext node, RunningSet set)
{
    /// <summary>Hidden, so that earlier releases and an emptied folder ignore it.</summary>
    public const string FileName = ".ambry.reunion";

    public static readonly LoopInterval Interval = LoopInterval.AfterEveryRun(TimeSpan.FromSeconds(2)).OrUntilWork();

    private static readonly TimeSpan RetryPauseMax = TimeSpan.FromHours(1);

    /// <summary>How soon the status drops the note about a former replica that was deleted.</summary>
    private static readonly TimeSpan LoadPause = TimeSpan.FromMinutes(1);

    private readonly Guid _owner = node.Ids.NextId();
    private volatile (SetFolder Folder, ReunionRecord Record)[] _files = [];
    private volatile string[] _formerReplicas = [];
    private object[] _opened = [];
    private long _loadedAt;
    private (long At, TimeSpan Pause) _retry;

    /// <summary>The path and the content of each file.</summary>
    public IEnumerable<(string Path, ReunionRecord Record)> Records =>
        _files.Select(file => ($"{file.Folder.Path}/{FileName}", file.Record));

    /// <summary>The paths of the metadata replicas that were set aside.</summary>
    public IReadOnlyList<string> FormerReplicas => _formerReplicas;

    /// <summary>Durable on return. An earlier result stays in the file.</summary>
    public static async Task MarkAsync(IFolderDisk disk) =>
        await WriteAsync(disk, (await ReadAsync(disk) ?? new(0, 0, [])) with { IsSearched = false });

    /// <exception cref="IOException">A disk failed, or the metadata store is unavailable.</exception>
    public async ValueTask<int> RunOnceAsync(
        IBlobListing listing, IBlobRouter router, ShardedMetadataStore store, CancellationToken token)
    {
        // The disks of an idle store may sleep, so they are read only when one has opened, or a file is known.
        object[] opened = [.. set.Nodes];
        if (_files is [] && opened.SequenceEqual(_opened)
            && (_formerReplicas is [] || node.Time.GetElapsedTime(_loadedAt) < LoadPause))
        {
            return 0;
        }

        await LoadAsync();
        (_opened, _loadedAt) = (opened, node.Time.GetTimestamp());
        if (_files.Any(file => !file.Record.IsSearched) && node.Time.GetElapsedTime(_retry.At) >= _retry.Pause)
        {
            var search = new FormerWrites(listing, router, store)
            {
                NeedsMasterKey = fields => Envelope.Of(fields)?.KeyName is not (null or "" or IKeyService.DefaultKey),
            };
            await new WorkLease(store.Settings, "mapping/reunion", _owner, node.Time, node.Options.SharesMetadata)
                .RunAsync(stop => SearchAsync(search, stop), token);
        }

        return 0;
    }

    private static async Task<ReunionRecord?> ReadAsync(IFolderDisk disk)
    {
        try
        {
            return await disk.TryReadAllAsync(FileName, 4 << 20, default) is { } json
                ? JsonSerializer.Deserialize(json, ReunionJson.Default.ReunionRecord)
                : null;
        }
        catch (JsonException)
        {
            // A second search finds the writes that are still out.
            return new ReunionRecord(0, 0, []);
        }
    }

    private static Task WriteAsync(IFolderDisk disk, ReunionRecord record) => disk.WriteSecretAsync(
        FileName, JsonSerializer.SerializeToUtf8Bytes(record, ReunionJson.Default.ReunionRecord), default).AsTask();

    private async Task LoadAsync()
    {
        List<(SetFolder, ReunionRecord)> files = [];
        List<string> former = [];
        foreach (SetFolder folder in set.Slots.Where(slot => slot.Open is not null).Select(slot => slot.Folder))
        {
            await folder.WriteAsync(async disk =>
            {
                files.AddRange(await ReadAsync(disk) is { } record ? [(folder, record)] : []);
                former.AddRange(disk.ListDirectories("")
                    .Where(name => name.StartsWith(SetEpochs.FormerPrefix, StringComparison.Ordinal))
                    .Select(name => $"{folder.Path}/{name}"));
            });
        }

        (_files, _formerReplicas) = ([.. files], [.. former]);
    }

    private async ValueTask SearchAsync(FormerWrites search, CancellationToken token)
    {
        bool isWhole = false;
        try
        {
            isWhole = await search.RunAsync(token);
        }
        finally
        {
            // The other machines of the former majority may still be starting.
            TimeSpan pause = (2 * _retry.Pause) + TimeSpan.FromSeconds(1);
            _retry = (node.Time.GetTimestamp(), isWhole ? default : pause < RetryPauseMax ? pause : RetryPauseMax);
            await RecordAsync(search, isWhole);
        }

        if (search.Returned + search.Left > 0)
        {
            Log.FormerWritesFound(node.WorkerLog, search.Returned, search.Left);
        }
    }

    /// <summary>One file takes the result. A file with nothing to report is deleted once the search is whole.</summary>
    private async Task RecordAsync(FormerWrites search, bool isWhole)
    {
        foreach ((int index, (SetFolder folder, ReunionRecord old)) in _files.Where(f => !f.Record.IsSearched).Index())
        {
            ReunionRecord next = index > 0
                ? old with { IsSearched = isWhole }
                : new(old.Returned + search.Returned, search.Left, search.LeftKeys) { IsSearched = isWhole };
            await folder.WriteAsync(disk => next is { IsSearched: true, Returned: 0, Left: 0 }
                ? Task.Run(() => disk.Delete(FileName))
                : WriteAsync(disk, next));
        }

        await LoadAsync();
    }
}

/// <summary>Layout: docs/formats.md, "Disk sets". Immutable.</summary>
/// <param name="LeftKeys">See <see cref="FormerWrites.LeftKeys"/>.</param>
internal sealed record ReunionRecord(long Returned, long Left, IReadOnlyList<string> LeftKeys)
{
    public bool IsSearched { get; init; }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    WriteIndented = true,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(ReunionRecord))]
internal sealed partial class ReunionJson : JsonSerializerContext;
