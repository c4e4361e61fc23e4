using Ambry.ClusterMap;
using Ambry.Configuration;
using Ambry.Disks;
using Ambry.Node.AccessLogs;
using Ambry.Node.Cluster;
using Ambry.Node.DiskSets;
using Ambry.Node.MetadataStore;
using Ambry.Node.Peers;
using Ambry.Server;

namespace Ambry.Host.Serving;

/// <summary>The opening of a process that hosts one node on each of its folders.</summary>
internal sealed partial class ServerNode
{
    private static readonly TimeSpan ServingPoll = TimeSpan.FromMilliseconds(20);

    private SetPeers? _setPeers;

    /// <summary>Null in a process with one data folder.</summary>
    public RunningSet? Disks { get; private set; }

    public IReadOnlyList<StorageNode> StorageNodes =>
        Disks is { } set ? [.. set.Nodes.Select(node => node.Storage)] : Storage is { } only ? [only] : [];

    public IReadOnlyList<FolderReport> Folders => Disks?.Folders ?? [];

    private async Task OpenSetAsync(Func<FileDisk, IDisk> layer, CancellationToken token)
    {
        RunningSet set = Disks = await RunningSet.OpenAsync(_node);
        _node = _node.With(set.Complete(Options));
        Fence = set.Fence;
        _folder = _node.Lifetime.Own(new HomeDisk(() => set.Home));
        Secrets = await NodeSecrets.OpenAsync(_node, set, set.IsAlone, hadStore: false, token);
        Maps = _node.Lifetime.Own(new ClusterMapStore(
            set.WriteMapAsync,
            new ClusterView(set.Layout, Options.DataCenter),
            _node.Logs.CreateLogger("Ambry.Host.ClusterMap")));
        _network = set.IsAlone ? null : await NodeNetwork.OpenAsync(_node, token);
        _setPeers = new SetPeers(set, _network?.Client, _node.Time);
        MetadataStore = new ProcessMetadata(Options.MetadataStore, ToMetadataSetup(_setPeers) with { Local = set });
        var services = new SetServices(_node, Maps, MetadataStore, _setPeers, _network, layer);
        await _node.Lifetime.Own(new SetSupervision(set, services)).StartAsync(token);
        AccessLog = AccessLog.Open(_node, _node.Lifetime.Own(new HomeDisk(() => set.Home)));
        await Secrets.CheckRingAsync(MetadataStore, Fence, token);
        FollowSettings();
        var growth = new SetGrowth(set, services, () => SharedMap);
        growth.Drive();
        await OpenServicesAsync(token);
        await (set.IsAlone ? WaitUntilServingAsync(growth, token) : Task.CompletedTask);
    }

    /// <summary>Like a single store, a set on one machine serves when it has opened, or refuses its key ring.</summary>
    private async Task WaitUntilServingAsync(SetGrowth growth, CancellationToken token)
    {
        long started = _node.Time.GetTimestamp();
        while (_node.Time.GetElapsedTime(started) < KeysLimit
            && !(growth.Mapped.IsCompleted && Fault is null && IsLevel()))
        {
            if ((Secrets.RingCheck!.Fault ?? Disks!.MemberFault) is { } fault)
            {
                throw new StartupException(fault);
            }

            await Task.Delay(ServingPoll, _node.Time, token);
        }

        // New replicas take no writes before they have compared themselves. A refill takes longer than a start may.
        bool IsLevel() => WriteFault is null || Disks!.Warnings.Count > 0;
    }
}
