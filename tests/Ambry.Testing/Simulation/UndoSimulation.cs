using System.Text;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Objects.Consistency;
using Ambry.Objects.Undo;
using Ambry.Router;
using Ambry.Server;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.Testing.Simulation;

/// <summary>
/// One client changes a few keys and restores earlier moments, between sweeps, scans, compactions and power cuts. The
/// model is the bucket's content after each step. At the end no blob may be left.
/// </summary>
public sealed class UndoSimulation
{
    private const string Bucket = "bucket";
    private const int Steps = 50;

    private static readonly string[] Keys = ["a", "a/1", "a/2", "b", "c"];
    private static readonly TimeSpan Retention = TimeSpan.FromDays(3);

    private readonly Random _random;
    private readonly SimDurables _durables;
    private readonly List<(DateTimeOffset At, Dictionary<string, Seen> Objects)> _moments = [];

    // The content that the present step gives to keys; null deletes.
    private readonly Dictionary<string, string?> _wanted = [];
    private SimDisk _disk = new();
    private SimWorld _world = null!;
    private BucketRecord _bucket = null!;
    private DateTimeOffset _sweptBefore;
    private string? _appended;
    private string _verdicts = "";

    private UndoSimulation(int seed)
    {
        _random = new Random(seed);
        _durables = new SimDurables(_random.Next());
    }

    public int Restored { get; private set; }

    public int Refused { get; private set; }

    public int Stops { get; private set; }

    private DateTimeOffset Now => _durables.Time.GetUtcNow();

    private Dictionary<string, Seen> Present => _moments[^1].Objects;

    private bool IsOff => _disk.MutatingCalls >= _disk.StopAtCall;

    /// <exception cref="SimulationFault">The store differs from the model.</exception>
    public static UndoSimulation Run(int seed)
    {
        var simulation = new UndoSimulation(seed);
        try
        {
            OneThread.Run(simulation.RunAsync, seed);
            return simulation;
        }
        catch (Exception fault)
        {
            throw new SimulationFault($"Seed {seed} fails in step {simulation._moments.Count}: {fault}");
        }
    }

    private static ObjectPath PathOf(string key) => new(Bucket, Encoding.UTF8.GetBytes(key));

    private static ObjectContent ToContent(string text) =>
        new(new MemoryStream(Encoding.ASCII.GetBytes(text)), text.Length, () => new ContentDigest("etag", []));

    private async Task RunAsync()
    {
        _world = await SimWorld.OpenAsync(_disk, _durables, _random, listsBlobs: true);
        await _world.Metadata.Trash.ConfigureAsync(isOn: true, Retention, affordable: null, default);
        await _world.Metadata.GetIdentityAsync(default);
        _bucket = (await _world.Objects.CreateBucketAsync(new(Bucket, "owner", "here"), default)).Value!;
        _moments.Add((Now, []));
        for (int step = 0; step < Steps; step++)
        {
            await StepAsync(Choose(), mayStop: _random.Next(5) == 0);
        }

        await AgeAsync(2 * Retention);
        foreach (string key in Keys)
        {
            await StepAsync(() => DeleteAsync(key), mayStop: false);
        }

        // Each round frees one link of the chains that stops have left.
        for (int round = 0; round < 4; round++)
        {
            await AgeAsync(2 * Retention);
        }

        var (tallies, _) = await TrashSweep.ReadAsync(_world.Metadata, default);
        SimModel.Demand(tallies.All(one => one.Tally is (0, 0, 0, _, _, _)), "a tally is not empty");
        foreach (var blob in _durables.Written.Keys.Where(blob => !DeletionLog.Contains(blob)))
        {
            SimModel.Demand(!await _world.IsLiveAsync(blob), $"the blob {blob} is left over: {_verdicts}");
        }
    }

    private Func<Task> Choose()
    {
        string[] two = [.. Keys.OrderBy(_ => _random.Next())];
        return (_random.Next(14), Present.ContainsKey(two[0])) switch
        {
            ( < 3, _) => RestoreAsync,
            (3 or 4, _) => () => AgeAsync(TimeSpan.FromHours(26)),
            (5 or 6, true) => () => DeleteAsync(two[0]),
            (7 or 8, true) => () => AppendAsync(two[0]),
            (9 or 10, true) => () => RenameAsync(two[0], two[1]),
            (11, true) => () => CopyAsync(two[0], two[1]),
            _ => () => PutAsync(two[0]),
        };
    }

    private async Task StepAsync(Func<Task> change, bool mayStop)
    {
        _durables.Time.Advance(TimeSpan.FromMilliseconds(1 + _random.Next(1500)));
        _wanted.Clear();
        (_appended, _disk.StopAtCall) = (null, mayStop ? _disk.MutatingCalls + 1 + _random.Next(10) : null);
        bool hasStopped;
        try
        {
            await change();
            hasStopped = IsOff;
        }
        catch (IOException) when (IsOff)
        {
            // The comparison accepts either outcome for each key.
            hasStopped = true;
        }

        _disk.StopAtCall = hasStopped ? _disk.StopAtCall : null;
        if (hasStopped)
        {
            (Stops, _disk) = (Stops + 1, _disk.Crash(_random.Next()));
            _world = await SimWorld.OpenAsync(_disk, _durables, _random, listsBlobs: true);
            await _world.Metadata.Trash.RefreshAsync(default);
            await _world.Metadata.GetIdentityAsync(default);
        }

        await CompareAsync(hasStopped);
    }

    private async Task CompareAsync(bool hasStopped)
    {
        Dictionary<string, Seen> found = [];
        foreach (string key in Keys)
        {
            var (seen, before) = (await ReadAsync(key), Present.GetValueOrDefault(key));
            SimModel.Demand(
                seen?.Text == _wanted.GetValueOrDefault(key, before?.Text)
                || (hasStopped && seen?.Text == before?.Text),
                $"the key {key} has other content than the model");
            if (seen is not null)
            {
                found[key] = seen;
            }
        }

        // An append that takes the content over is not undone.
        if (_appended is { } longer && Present[longer] is var old && !await _world.Metadata.Trash
            .WalkAsync(new(_bucket, default), default).AnyAsync(row => row.Version.ReferenceId == old.Id))
        {
            _moments.FindAll(one => one.Objects.GetValueOrDefault(longer) == old)
                .ForEach(one => one.Objects[longer] = found[longer]);
        }

        _moments.Add((Now, found));
    }

    private async Task<Seen?> ReadAsync(string key)
    {
        if ((await _world.Objects.FindObjectAsync(PathOf(key), null, default)).Value is not { } found)
        {
            return null;
        }

        var opened = await _world.Router.OpenReadAsync(
            found.Version.Blob.Id, 0, long.MaxValue, ReadScope.Live, default);
        await using var reader = opened.Reader ?? throw new SimulationFault($"{key} is unreadable: {opened.Error}");
        var text = new StringBuilder();
        while (await reader.ReadAsync(default) is { Length: > 0 } block)
        {
            text.Append(Encoding.ASCII.GetString(block.Span));
        }

        return new Seen(found.Version.ReferenceId, text.ToString());
    }

    private string NewText() => $"{_random.Next()}".PadRight(_random.Next(4) == 0 ? SimWorld.ChunkBytes + 9 : 20);

    private async Task PutAsync(string key) => await _world.Objects.PutObjectAsync(
        PathOf(key), new("owner", ToContent(_wanted[key] = NewText()), [], [], default), default);

    private async Task DeleteAsync(string key)
    {
        _wanted[key] = null;
        await _world.Objects.DeleteObjectAsync(PathOf(key), new("owner", null, default), default);
    }

    private async Task AppendAsync(string key)
    {
        string more = NewText();
        (_wanted[key], _appended) = (Present[key].Text + more, key);
        var seen = (await _world.Objects.FindObjectAsync(PathOf(key), null, default)).Value!;
        await _world.Objects.AppendObjectAsync(seen, new(ToContent(more), (_, _) => new("etag", [])), default);
    }

    private async Task RenameAsync(string from, string to)
    {
        (_wanted[from], _wanted[to]) = (null, Present[from].Text);
        await _world.Objects.RenameObjectAsync(PathOf(from), PathOf(to), new(null, "", (_, _) => { }), default);
    }

    private async Task CopyAsync(string from, string to)
    {
        _wanted[to] = Present[from].Text;
        await _world.Objects.CopyObjectAsync(
            PathOf(from), null, PathOf(to), _ => new("owner", [], [], null, default), default);
    }

    /// <summary>Now and then a client writes a key between the restore's look at it and its commit.</summary>
    private async Task RestoreAsync()
    {
        var (at, objects) = _moments[^(1 + _random.Next(Math.Min(20, _moments.Count)))];
        string prefix = _random.Next(4) == 0 ? "a/" : "";
        var plan = new RestorePlan(new(_bucket, Encoding.UTF8.GetBytes(prefix)), _bucket, Now)
        {
            At = at,
            DeletesNewer = _random.Next(2) == 0,
        };
        foreach (string key in Keys.Where(key => key.StartsWith(prefix, StringComparison.Ordinal)))
        {
            var newer = plan.DeletesNewer ? null : Present.GetValueOrDefault(key);
            _wanted[key] = (objects.GetValueOrDefault(key) ?? newer)?.Text;
        }

        var (undo, step) = (_world.Objects.OpenUndo(_world.Metadata), new RestoreStep([], null));
        do
        {
            step = await undo.RestoreAsync(plan, step.Next, InterfereAsync, default);
            Restored += step.Keys.Count(key => key.Outcome == RestoreOutcome.Restored);
        }
        while (step.Next is not null);

        if (step.MissedHorizon is not null)
        {
            SimModel.Demand(at < _sweptBefore, "a moment within the retention is refused");
            _wanted.Clear();
            Refused++;
        }

        async Task<string?> InterfereAsync(StoredObject source, ObjectKey key)
        {
            if (_disk.StopAtCall is null && _random.Next(6) == 0)
            {
                await PutAsync($"{key}");
            }

            return null;
        }
    }

    private async Task AgeAsync(TimeSpan by)
    {
        var (metadata, time) = (_world.Metadata, _durables.Time);

        // Advancing would fire every period of the timers, also of those that stops have left behind.
        time.AdjustTime(Now + by);
        _sweptBefore = Now - Retention;
        var (tallies, _) = await TrashSweep.ReadAsync(metadata, default);
        await new TrashSweep(metadata, time, NullLogger.Instance)
            .RunAsync(tallies, metadata.Trash.Policy!, pressed: null, long.MaxValue, default);
        await DrainAsync();

        var listing = new ClusterBlobListing(new(_world.Node.View), new InProcessPeerClient([_world.Node]));
        var report = await new GarbageScan(listing, metadata, _world.Router, time, NullLogger<GarbageScan>.Instance)
            .RunAsync(new() { IsDryRun = false, BlobsPerSecond = 0, BytesPerSecond = 0 }, new(), default);
        SimModel.Demand(IsOff || report.IsComplete, $"the scan is partial: {report}");
        _verdicts = string.Join(", ", Enum.GetValues<GarbageScanResult>().Where(one => report.Of(one).Blobs > 0));
        await DrainAsync();
        await _world.Node.Maintenance.CompactWithTailsAsync(default);
        await _world.Node.Maintenance.OverwriteDeletedAsync(default);

        async Task DrainAsync()
        {
            for (int done = 1; done > 0 && !IsOff;)
            {
                done = await _world.GarbageCollector.RunOnceAsync(default);
            }
        }
    }

    private sealed record Seen(Guid Id, string Text);
}
