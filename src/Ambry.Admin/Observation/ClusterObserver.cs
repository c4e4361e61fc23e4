using Ambry.Admin.Api;
using Ambry.Admin.Handlers;
using Ambry.Admin.Status;
using Ambry.ClusterMap;
using Ambry.ClusterMap.Planning;
using Ambry.Configuration;
using Ambry.Metadata;
using Ambry.Node.Peers;
using Ambry.Protocol;

namespace Ambry.Admin.Observation;

/// <summary>
/// The only poller of the state of the data nodes and the metadata replicas. It has no loop, and calls only addresses
/// from the cluster map and the Raft membership. Thread safe; <c>_gate</c> guards the changes of the figures.
/// </summary>
/// <param name="network">Null for a process without peers.</param>
internal sealed class ClusterObserver(
    ProcessView view, ProcessReporter reporter, DataNodeId? self, NodeNetwork? network)
{
    /// <summary>Longer than a request for a blob may take, and short enough for a person who waits.</summary>
    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(4);

    /// <summary>Replicas poll twice a second, so one that keeps up has a record long before this.</summary>
    private static readonly TimeSpan ProofLimit = TimeSpan.FromSeconds(3);

    /// <summary>Most hard disks spin up within it, and `ambryctl health` waits 15 s in all.</summary>
    private static readonly TimeSpan ProbeLimit = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan ProofPause = TimeSpan.FromMilliseconds(300);

    private readonly Lock _gate = new();
    private readonly WayBack _wayBack = new(view);
    private volatile StoreFigures _figures = StoreFigures.Unknown;

    public StoreFigures Figures => _figures;

    public Viewpoint Here => LookAt(view.Node.Maps.Live.Current.Layout);

    /// <summary>Returns a snapshot that began after this call.</summary>
    public async Task<StoreSnapshot> PollAsync(PollDepth depth, CancellationToken token)
    {
        long began = view.Time.GetTimestamp();
        Viewpoint here = Here;
        bool probes = depth.HasFlag(PollDepth.Probes);
        Task<NodeSummary[]> asking = probes ? AskProbedAsync(here, token) : AskAllAsync(here, here.DataNodes, token);
        Task<bool> leaving = _wayBack.HasEndedAsync(here.Layout, token);
        MetadataReport? metadata = depth.HasFlag(PollDepth.Proof) ? await TryAskMetadataAsync(token) : null;
        var members = depth.HasFlag(PollDepth.Members) ? NodeAnswers.MembersOf(metadata).Except(here.DataNodes) : [];
        NodeSummary[] further = await AskAllAsync(here, members, token);
        NodeSummary[] others = await asking;
        bool hasNoWayBack = await leaving;
        while (probes && view.Node.StorageNodes.Any(node => node.HasUnprobedDisk)
            && view.Time.GetElapsedTime(began) < ProbeLimit)
        {
            await Task.Delay(ProofPause / 10, view.Time, token);
        }

        // A probe may have closed a disk of this process.
        here = LookAt(here.Layout);
        ClusterCondition condition = ClusterConditions.Of(
            others, here.Layout, reporter.ReadConditions().Select(own => own with { HasNoWayBack = hasNoWayBack }));
        ClusterCondition counted = probes ? new(condition.Nodes.Where(node => !node.Unprobed)) : condition;
        var snapshot = new StoreSnapshot(began, here, [.. others, .. further], condition)
        {
            Own = depth == PollDepth.Conditions ? null : reporter.Describe(hasDetails: false),
            Metadata = metadata,
            Proof = depth.HasFlag(PollDepth.Proof) ? await ProveAsync(here, counted, metadata, token) : null,
        };
        Change(figures => figures.With(snapshot));
        return snapshot;
    }

    public async Task<ClusterCondition> ReadConditionAsync(CancellationToken token) =>
        (await PollAsync(PollDepth.Conditions, token)).Condition;

    /// <summary>Proves the protection of everything that was acknowledged before this call.</summary>
    /// <param name="probesDisks">False lets the disks of idle processes sleep, and trusts their last probes.</param>
    public async Task<Protection> ProveAsync(bool probesDisks, CancellationToken token) =>
        (await PollAsync(probesDisks ? PollDepth.Proof | PollDepth.Probes : PollDepth.Proof, token)).Proof!;

    /// <summary>Needs no metadata store.</summary>
    /// <param name="probesDisks">True wakes idle disks, and counts one whose probe is late as offline.</param>
    public async Task<StoreMachines> ListMachinesAsync(bool probesDisks, CancellationToken token)
    {
        StoreSnapshot snapshot = await PollAsync(probesDisks ? PollDepth.Probes : PollDepth.Reports, token);
        StoreMachines machines = snapshot.ListMachines(_figures.Paths);
        return probesDisks ? machines.WithUnprobedOffline(snapshot.Condition) : machines;
    }

    /// <summary>Returns this process's present figures, plus the last ones of the other data nodes.</summary>
    public StoreCapacity ReadCapacity() => _figures.SumCapacity(Here, reporter.ReadCapacity());

    /// <summary>Takes the result of another process's poll.</summary>
    public void Use(SurveyResult result) => Change(figures => figures.With(result, Here, view.Time.GetTimestamp()));

    /// <summary>Replaces the tolerance until the next proof. Null makes it unknown.</summary>
    public void Use(FaultTolerance? tolerance) =>
        Change(figures => figures with { Tolerance = new(tolerance, view.Time.GetTimestamp()) });

    /// <summary>Asks one node of another process.</summary>
    public async Task<NodeSummary> AskAsync(Viewpoint here, DataNodeId node, bool hasDetails, CancellationToken token)
    {
        PeerReport? answer = network is null
            ? null
            : await TryInTimeAsync(limit => network.GetReportAsync(node, hasDetails, limit), token);
        NodeSummary summary = NodeAnswers.ToSummary($"{node}", answer ?? new PeerReport(PeerError.Unreachable));

        // A process answers for all its addresses, also for that of a disk that it could not open.
        bool isClosed = here.Set is not null && summary.Report?.DataNodes is [_, ..] open
            && open.All(each => each.Condition.Node != summary.Name);
        return isClosed ? new NodeSummary(summary.Name, NodeSummary.Unreachable, null) : summary;
    }

    /// <summary>
    /// Waits out an election, such as a move causes, if the shard has a majority for it. It also waits while a leader
    /// lacks a majority: either a new member is about to report, or the leader is about to step down.
    /// </summary>
    public async Task<MetadataReport?> TryAskMetadataAsync(CancellationToken token)
    {
        long began = view.Time.GetTimestamp();
        MetadataReport? report;
        while ((report = await TryAskMembersAsync(token))?.Shards.Any(IsSettling) == true
            && view.Time.GetElapsedTime(began) < ProofLimit)
        {
            await Task.Delay(ProofPause, view.Time, token);
        }

        return report;

        static bool IsSettling(ShardReport shard) => shard.Leader is null
            ? 2 * shard.Members.Count(member => member.Applied > 0) > shard.Members.Count
            : shard.Members.Count > 0 && 2 * shard.Members.Count(one => one.Ready == false) >= shard.Members.Count;
    }

    private Viewpoint LookAt(ClusterLayout layout) => new(
        layout,
        HasPeers: network is not null,
        self,
        [.. view.Node.StorageNodes.Select(node => node.Id)],
        view.Node.Folders,
        HasMetadataStore: view.Node.MetadataStore.Store is not null,
        view.Node.MetadataStore.Placement)
    {
        SingleFolder = reporter.SingleFolder,
    };

    private void Change(Func<StoreFigures, StoreFigures> change)
    {
        lock (_gate)
        {
            _figures = change(_figures);
        }
    }

    /// <summary>Asks those again that are behind the first reports, since under load all are for a moment.</summary>
    private async Task<Protection> ProveAsync(
        Viewpoint here, ClusterCondition first, MetadataReport? metadata, CancellationToken token)
    {
        long began = view.Time.GetTimestamp();
        (ClusterCondition last, MetadataReport? members) = (first, metadata);
        while (true)
        {
            ClusterCondition proven = SyncProof.Apply(here.Layout, first, last);
            IReadOnlyList<VotingGroup> groups = view.Node.MetadataStore.Place == MetadataPlace.None
                ? []
                : ClusterConditions.ProvenGroupsOf(metadata, members);
            DataNodeId[] behind = [.. here.DataNodes.Where(node => proven.Find(node)?.Replicas
                .Any(replica => replica is { InSync: true, Lags: true, Pulled: not null }) == true)];
            bool isMemberBehind = groups.Zip(ClusterConditions.GroupsOf(members, isByShard: true))
                .Any(group => group.First.InSync.Count < group.Second.InSync.Count);
            if ((behind is [] && !isMemberBehind) || view.Time.GetElapsedTime(began) >= ProofLimit)
            {
                return new Protection(here.Layout, proven, groups) { Tiers = TierStatus.Of(here.Layout, last, groups) };
            }

            await Task.Delay(ProofPause, view.Time, token);
            Task<NodeSummary[]> asking = AskAllAsync(here, behind, token);
            members = isMemberBehind ? await TryAskMetadataAsync(token) : members;
            ClusterCondition again = ClusterConditions.Of(await asking, here.Layout, reporter.ReadConditions());

            // A disk that was left out for its missing probe stays out.
            last = new(again.Nodes.Where(node => !node.Unprobed || first.Nodes.Any(one => one.Node == node.Node))
                .Concat(last.Nodes.ExceptBy(behind.Select(id => $"{id}"), node => node.Node)));
        }
    }

    /// <summary>Asks the data nodes. It wakes idle processes, also this one, and awaits the others' probes.</summary>
    private async Task<NodeSummary[]> AskProbedAsync(Viewpoint here, CancellationToken token)
    {
        long began = view.Time.GetTimestamp();
        view.Activity?.Note();
        return await Task.WhenAll(here.OthersOf(here.DataNodes).Select(AskUntilProbedAsync));

        bool HasTime() => view.Time.GetElapsedTime(began) < ProbeLimit;

        async Task<NodeSummary> AskUntilProbedAsync(DataNodeId node)
        {
            NodeSummary answer = await AskAsync(here, node, hasDetails: false, token);
            while (answer.Report?.DataNodes?.Any(one => one.Condition.Unprobed) == true && HasTime())
            {
                await AskAsync(here, node, hasDetails: true, token);
                await Task.Delay(ProofPause, view.Time, token);
                answer = await AskAsync(here, node, hasDetails: false, token);
            }

            return answer;
        }
    }

    private Task<NodeSummary[]> AskAllAsync(Viewpoint here, IEnumerable<DataNodeId> nodes, CancellationToken token)
    {
        // The disks of a set's machine are in one process, whose report describes them all.
        var machines = (here.Set is null ? [] : here.Layout.HardwareLayout.Datacenters[0].DataNodes)
            .ToDictionary(node => new DataNodeId(node.Hostname, node.Port), node => node.MachineId);
        Dictionary<string, Task<NodeSummary>> first = [];
        return Task.WhenAll(here.OthersOf(nodes).Select(node =>
            machines.GetValueOrDefault(node, $"{node}") is var machine && first.TryGetValue(machine, out var sibling)
                ? AskBesideAsync(here, node, sibling, token)
                : first[machine] = AskAsync(here, node, hasDetails: false, token)));
    }

    /// <summary>A disk's own port may be blocked, so it must still answer a small request.</summary>
    private async Task<NodeSummary> AskBesideAsync(
        Viewpoint here, DataNodeId node, Task<NodeSummary> sibling, CancellationToken token)
    {
        ClusterMapResponse? probe = network is null
            ? null
            : await TryInTimeAsync(limit => network.ProbeAsync(node, limit), token);
        NodeSummary shared = await sibling with { Name = $"{node}" };
        if (probe is null or { Error: PeerError.Unreachable })
        {
            return new NodeSummary(shared.Name, NodeSummary.Unreachable, null);
        }

        bool isCovered = shared.Report?.DataNodes?.Any(one => one.Condition.Node == shared.Name) == true;
        return probe.Error == PeerError.None && isCovered
            ? shared
            : await AskAsync(here, node, hasDetails: false, token);
    }

    private async Task<MetadataReport?> TryAskMembersAsync(CancellationToken token) =>
        view.Node.MetadataStore.Store switch
        {
            IMetadataAdmin admin =>
                await TryInTimeAsync(admin.StatusAsync, token) is { } overview ? MetadataReports.Of(overview) : null,
            { } local => MetadataReports.Of(local),
            null => null,
        };

    private Task<T?> TryInTimeAsync<T>(Func<CancellationToken, ValueTask<T>> ask, CancellationToken token)
        where T : class => TimeLimit.TryAskAsync(ask, AnswerLimit, view.Time, token);
}
