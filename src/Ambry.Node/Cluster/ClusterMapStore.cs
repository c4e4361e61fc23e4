using Ambry.ClusterMap;
using Ambry.Configuration;
using Ambry.Disks;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Node.Cluster;

/// <summary>
/// This process's cluster map, stored in its data folder. Only a newer map replaces it, after being fully validated and
/// made durable. Thread safe; changes are serialised.
/// </summary>
internal sealed class ClusterMapStore : IDisposable
{
    public const string FileName = "cluster-map.json";

    /// <summary>The maximum size of a layout.</summary>
    public const int JsonBytesMax = ClusterLayout.JsonBytesMax;

    private readonly SemaphoreSlim _gate = new(1, 1);
    private readonly Func<ClusterLayout, ReadOnlyMemory<byte>, Task> _write;
    private readonly ILogger _logger;
    private Func<ClusterView, CancellationToken, ValueTask> _follow = static (_, _) => ValueTask.CompletedTask;
    private volatile byte[] _json;
    private volatile string? _splitFault;
    private volatile string? _followFault;
    private bool _isFixed;

    /// <param name="write">Makes a map and its JSON durable.</param>
    /// <param name="first">Durable already.</param>
    public ClusterMapStore(Func<ClusterLayout, ReadOnlyMemory<byte>, Task> write, ClusterView first, ILogger logger)
    {
        _write = write;
        _logger = logger;
        _json = first.Layout.ToJson();
        Live = new LiveClusterMap(first);
    }

    private ClusterMapStore(IDisk disk, ClusterView first, ILogger logger)
        : this((_, json) => disk.WriteAtomicAsync(FileName, json, CancellationToken.None).AsTask(), first, logger)
    {
    }

    public LiveClusterMap Live { get; }

    /// <summary>The problem to report to operators; null when there is none.</summary>
    public string? Fault => _splitFault ?? _followFault;

    /// <summary>The current map in its wire format.</summary>
    public ReadOnlyMemory<byte> Json => _json;

    /// <summary>Wraps the stored map of a node without peers, which refuses every change.</summary>
    public static ClusterMapStore Fixed(IDisk disk, ClusterView view, ILogger logger) =>
        new(disk, view, logger) { _isFixed = true };

    /// <summary>Opens and stores the newer of the stored map and the operator's map.</summary>
    /// <exception cref="StartupException">Neither exists, or one is invalid.</exception>
    public static async Task<ClusterMapStore> OpenAsync(
        IDisk disk, string? firstFile, DataCenterId dataCenter, ILogger logger, CancellationToken token)
    {
        ClusterView? kept = await disk.TryReadAllAsync(FileName, JsonBytesMax, token) is { } bytes
            ? Parse(bytes, dataCenter, $"{disk.Name}/{FileName}")
            : null;
        ClusterView? given = firstFile is null
            ? null
            : Parse(await ConfigurationFile.ReadAsync(firstFile, JsonBytesMax, token), dataCenter, firstFile);
        ClusterView first = (kept, given) switch
        {
            (null, null) => throw new StartupException(
                $"there is no cluster map yet: hand the first one over with {ServerSettings.ClusterMap.Name}."),
            (null, _) => given,
            (_, null) => kept,
            _ => given.Layout.Version > kept.Layout.Version ? given : kept,
        };
        var mapStore = new ClusterMapStore(disk, first, logger);
        if (first != kept)
        {
            await disk.WriteAtomicAsync(FileName, mapStore.Json, token);
        }
        else if (given is not null && given.Layout.Version == first.Layout.Version)
        {
            mapStore.NoteSplit(given.Layout);
        }

        return mapStore;
    }

    /// <summary>
    /// Registers <paramref name="follow"/> to be called for each new map, in order. If it throws,
    /// <see cref="FollowAsync"/> retries it.
    /// </summary>
    public void Use(Func<ClusterView, CancellationToken, ValueTask> follow) => _follow = follow;

    /// <summary>Installs a map if it is newer.</summary>
    /// <param name="source">The map's origin, for the log.</param>
    /// <param name="editedFrom">The base version of an operator's edit, which must not be outdated. Null for another
    /// node's current map.</param>
    /// <param name="agree">Called before a newer map is installed. A non-null result rejects the map and is
    /// returned.</param>
    public async ValueTask<MapAnswer> OfferAsync(
        ReadOnlyMemory<byte> json,
        string source,
        long? editedFrom,
        CancellationToken token,
        Func<ClusterLayout, ValueTask<MapAnswer?>>? agree = null)
    {
        await _gate.WaitAsync(token);
        try
        {
            ClusterView present = Live.Current;
            long version = present.Layout.Version;
            if (_isFixed)
            {
                return new MapAnswer(MapResult.Invalid, version, 0, ["the map of 'ambry dev' cannot be changed"]);
            }

            if (!TryParse(json, present, out ClusterView? next, out IReadOnlyList<string> faults))
            {
                Log.MapRefused(_logger, source, string.Join("; ", faults));
                return new MapAnswer(MapResult.Invalid, version, 0, faults);
            }

            long offered = next!.Layout.Version;

            // An edit that lost the agreement to a concurrent one is installed nowhere, so it splits nothing.
            if (offered == version && (agree is null || next.Layout.ToJson().AsSpan().SequenceEqual(_json)))
            {
                MapResult result = NoteSplit(next.Layout) ? MapResult.Split : MapResult.Known;
                return new MapAnswer(result, version, offered, []);
            }

            // A node that missed earlier pushes may skip them: the edit's base descends from this node's map.
            if (offered <= version || editedFrom < version)
            {
                return new MapAnswer(MapResult.Outdated, version, offered, []);
            }

            // Other nodes have checked the versions that this one skips.
            if ((editedFrom == version || offered == version + 1)
                && LayoutChangeRules.Check(present.Layout, next.Layout) is [_, ..] changes)
            {
                Log.MapRefused(_logger, source, string.Join("; ", changes));
                return new MapAnswer(MapResult.Invalid, version, offered, changes);
            }

            if (agree is not null && await agree(next.Layout) is { } refusal)
            {
                return refusal;
            }

            await TakeAsync(next, token);
            return new MapAnswer(MapResult.Taken, offered, offered, []);
        }
        finally
        {
            _gate.Release();
        }
    }

    /// <summary>Retries applying the current map after a partial failure.</summary>
    public async ValueTask FollowAsync(CancellationToken token)
    {
        if (_followFault is null)
        {
            return;
        }

        await _gate.WaitAsync(token);
        try
        {
            await FollowLockedAsync(Live.Current, token);
        }
        finally
        {
            _gate.Release();
        }
    }

    public void Dispose() => _gate.Dispose();

    private static ClusterView Parse(byte[] json, DataCenterId dataCenter, string file)
    {
        ClusterLayoutResult read = ClusterLayout.Parse(json);
        if (read.Layout is not { } layout)
        {
            throw new StartupException(
                $"{file} does not hold: {string.Join("; ", read.Faults)}. Put it back from a copy or another node.");
        }

        return HasDataCenter(layout, dataCenter)
            ? new ClusterView(layout, dataCenter)
            : throw new StartupException($"{file} has no data centre with the id {dataCenter.Value}.");
    }

    private static bool TryParse(
        ReadOnlyMemory<byte> json, ClusterView present, out ClusterView? view, out IReadOnlyList<string> faults)
    {
        view = null;
        ClusterLayoutResult read = ClusterLayout.Parse(json);
        string name = present.Layout.HardwareLayout.ClusterName;
        faults = read.Layout is not { } layout ? read.Faults
            : layout.HardwareLayout.ClusterName != name
                ? [$"layout.hardwareLayout.clusterName: this is the cluster '{name}'"]
            : !HasDataCenter(layout, present.LocalDataCenter)
                ? [$"layout.hardwareLayout.datacenters: the data centre {present.LocalDataCenter.Value} is missing"]
            : [];
        if (faults.Count > 0)
        {
            return false;
        }

        view = new ClusterView(read.Layout!, present.LocalDataCenter);
        return true;
    }

    private static bool HasDataCenter(ClusterLayout layout, DataCenterId id) =>
        layout.HardwareLayout.Datacenters.Any(d => d.Id == id.Value);

    /// <summary>Whether a map has the current version but different content.</summary>
    private bool NoteSplit(ClusterLayout other)
    {
        if (other.ToJson().AsSpan().SequenceEqual(_json))
        {
            return false;
        }

        if (_splitFault is null)
        {
            Log.MapSplit(_logger, other.Version);
        }

        _splitFault = $"two different cluster maps have version {other.Version}";
        return true;
    }

    /// <remarks>The write makes the map durable: a restart must not go back to an older one.</remarks>
    private async ValueTask TakeAsync(ClusterView next, CancellationToken token)
    {
        byte[] json = next.Layout.ToJson();
        token.ThrowIfCancellationRequested();
        await _write(next.Layout, json);

        // The map is committed, so ignore cancellation: a half-applied change is worse than a slow one.
        _json = json;
        Live.TryAdvance(next);
        _splitFault = null;
        Log.MapTaken(_logger, next.Layout.Version);
        await FollowLockedAsync(next, CancellationToken.None);
    }

    private async ValueTask FollowLockedAsync(ClusterView view, CancellationToken token)
    {
        try
        {
            await _follow(view, token);
            _followFault = null;
        }
        catch (Exception fault) when (fault is not OperationCanceledException || !token.IsCancellationRequested)
        {
            _followFault = $"cluster map {view.Layout.Version} is not followed: {fault.Message}";
            Log.MapNotFollowed(_logger, view.Layout.Version, fault);
        }
    }
}
