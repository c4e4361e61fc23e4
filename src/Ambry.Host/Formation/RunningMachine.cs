using Ambry.ClusterMap;
using Ambry.ClusterMap.Planning;
using Ambry.Configuration;
using Ambry.Host.Dev;
using Ambry.Host.Serving;
using Ambry.Node.Cluster;
using Ambry.Node.DiskSets;
using Ambry.Node.Formation;
using Microsoft.Extensions.Logging;

namespace Ambry.Host.Formation;

/// <summary>
/// A machine whose nodes are open. It enters itself into the cluster map, hands out the seed, and creates the
/// configured buckets. Thread safe, with one caller of <see cref="RunOnceAsync"/> at a time.
/// </summary>
internal sealed class RunningMachine(
    ServerOptions options, MachineFormation formation, MachinePlace place, ServerNode node, ILogger logger)
    : IFormedMachine
{
    private readonly string _name = options.Line!.Self.Name;
    private readonly long _startedAt = TimeProvider.System.GetTimestamp();

    /// <summary>Only nodes that the map lacked at the start, so that a replaced machine stays out.</summary>
    private SetDisk[] _newcomers = Lacking(place.Layout, place.Disks);

    private bool _hasBuckets;

    private ClusterLayout Layout => node.Maps.Live.Current.Layout;

    /// <summary>An empty machine that hears of data never starts an empty metadata store.</summary>
    private bool HasData => node.MetadataStore.Store is not null
        || node.StorageNodes.Any(storage => storage.Replicas.Any(replica => replica.LastLsn > 0));

    public FormedMachine Describe()
    {
        SetRoster roster = node.Disks!.Roster;
        return new(roster.StoreId.ToString(), Layout.Version, HasData)
        {
            Epoch = roster.Epoch,
            Disks = [.. roster.Disks.Select(KnownDisk.Of)],
            Serves = node.S3 is not null && node.MetadataStore.Fault is null,
            Others = roster.Others,
            UptimeMillis = (long)TimeProvider.System.GetElapsedTime(_startedAt).TotalMilliseconds,
        };
    }

    public Task<ClusterSeed> ReadSeedAsync(string caller, CancellationToken token)
    {
        StoreSeed seed = node.Disks!.Seed with { Exists = HasData };
        Log.SeedGiven(logger, caller);
        return Task.FromResult(ClusterSeeds.ToWire(seed));
    }

    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        // Renamed machines must find each other before the map can change. A former single one needs nobody.
        if (ClusterSeeds.AllNodes(Layout).All(listed => LineMachine.FromName(listed.MachineId) is not null))
        {
            formation.Serve(this);
        }

        if (!await TryNameAsync(token))
        {
            return 0;
        }

        formation.Serve(this);
        _newcomers = Lacking(Layout, _newcomers);
        if (_newcomers.Length > 0 && await TryEditAsync(layout => DiskSetLayout.Admit(layout, _newcomers), token))
        {
            _newcomers = [];
            Log.MachineAdmitted(logger, _name);
        }

        if (!_hasBuckets && node.S3 is not null)
        {
            await StartupBuckets.CreateAsync(options.S3!, node, token);
            _hasBuckets = true;
        }

        return 0;
    }

    private static SetDisk[] Lacking(ClusterLayout layout, IEnumerable<SetDisk> disks) =>
        [.. disks.ExceptBy(ClusterSeeds.AllNodes(layout).Select(ClusterSeeds.IdOf), disk => disk.Node)];

    /// <summary>Gives this machine's nodes its present name in the map, which tells clients where they are.</summary>
    private async ValueTask<bool> TryNameAsync(CancellationToken token)
    {
        return !ClusterSeeds.AllNodes(Layout).Any(HasOtherName) || await TryEditAsync(Rename, token);

        bool HasOtherName(DataNodeLayout listed) =>
            listed.MachineId != _name && node.Disks!.Roster.Nodes.Contains(ClusterSeeds.IdOf(listed));

        ClusterLayoutResult Rename(ClusterLayout layout)
        {
            HardwareLayout hardware = layout.HardwareLayout;
            DataNodeLayout[] nodes =
                [.. ClusterSeeds.AllNodes(layout)
                    .Select(n => HasOtherName(n) ? n with { MachineId = _name, AdminPort = 0 } : n)];
            hardware = hardware with
            {
                Version = hardware.Version + 1,
                Datacenters = [hardware.Datacenters[0] with { DataNodes = nodes }],
            };
            return ClusterLayout.Parse((layout with { HardwareLayout = hardware }).ToJson());
        }
    }

    /// <summary>False while the metadata store is not there, or another edit came first.</summary>
    private async ValueTask<bool> TryEditAsync(Func<ClusterLayout, ClusterLayoutResult> edit, CancellationToken token)
    {
        if (node.SharedMap is not { } shared)
        {
            return false;
        }

        ClusterLayout before = Layout;
        ClusterLayoutResult next = edit(before);
        MapAnswer answer = await shared.OfferAsync(
            (next.Layout ?? throw Refused(next.Faults)).ToJson(), before.Version, token);
        return answer.Result switch
        {
            MapResult.Invalid => throw Refused(answer.Faults),
            var result => result is MapResult.Taken or MapResult.Known,
        };

        static IOException Refused(IEnumerable<string> faults) =>
            new($"this machine cannot enter the cluster map: {string.Join("; ", faults)}");
    }
}
