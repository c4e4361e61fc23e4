using System.Collections.Concurrent;
using Ambry.Admin.Api;
using Ambry.Admin.Handlers;
using Ambry.Admin.Undo;
using Ambry.ClusterMap;
using Ambry.ClusterMap.Planning;
using Ambry.Configuration;
using Ambry.Metadata;
using Ambry.Node.Peers;
using Ambry.Protocol;

namespace Ambry.Admin.Status;

/// <summary>
/// Collects the reports of the data nodes and the metadata replicas over the peer network. It calls only addresses from
/// the cluster map and the Raft membership. Thread safe.
/// </summary>
/// <param name="network">Null for a process without peers.</param>
internal sealed class ClusterSurvey(ProcessView view, ProcessReporter reporter, DataNodeId? self, NodeNetwork? network)
{
    /// <summary>Longer than a request for a blob may take, and short enough for a person who waits.</summary>
    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(4);

    /// <summary>Replicas poll twice a second, so one that keeps up has a record long before this.</summary>
    private static readonly TimeSpan ProofLimit = TimeSpan.FromSeconds(3);

    /// <summary>Most hard disks spin up within it, and `ambryctl health` waits 15 s in all.</summary>
    private static readonly TimeSpan ProbeLimit = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan ProofPause = TimeSpan.FromMilliseconds(300);

    private static readonly StatusFinding[] None = [];

    /// <summary>A silent node keeps its last figures, so that an outage does not look like deleted data.</summary>
    private readonly ConcurrentDictionary<DataNodeId, StoreCapacity> _capacities = new();

    private readonly ConcurrentDictionary<string, string> _paths = new();
    private volatile FaultTolerance? _tolerance;
    private volatile StoreMachines? _machines;
    private volatile TierStatus? _tiers;

    /// <summary>The result of the last survey; null before the first, and once it is withdrawn.</summary>
    public FaultTolerance? Tolerance => _tolerance;

    /// <summary>The result of the last survey; null before the first.</summary>
    public StoreMachines? Machines => _machines;

    /// <inheritdoc cref="Machines"/>
    public TierStatus? Tiers => _tiers;

    private string OwnName => Layout is not null && (OwnNodes.Cast<DataNodeId?>().FirstOrDefault() ?? self) is { } id
        ? id.ToString()
        : "this process";

    private IEnumerable<DataNodeId> OwnNodes => view.Node.StorageNodes.Select(node => node.Id);

    /// <summary>Null for a single store.</summary>
    private ClusterLayout? Layout => view.Node.Maps.Live.Current.Layout is var layout
        && (network is not null || layout.HardwareLayout.DiskSet is not null) ? layout : null;

    public static NodeSummary ToSummary(string name, PeerReport answer) => answer.Error switch
    {
        PeerError.None when AdminJson.TryRead(answer.Json.Span, typeof(ProcessReport)) is ProcessReport report =>
            new(name, NodeSummary.Up, report),
        PeerError.None or PeerError.BadRequest or PeerError.Internal => new(name, NodeSummary.Unknown, null),
        PeerError.Busy => new(name, NodeSummary.Starting, null),
        _ => new(name, NodeSummary.Unreachable, null),
    };

    public async Task<StatusSummary> SummarizeAsync(CancellationToken token)
    {
        ClusterLayout layout = view.Node.Maps.Live.Current.Layout;
        Task<NodeSummary[]> asking = AskProbedAsync(token);
        using CheckRunner checks = new(view.Time), advice = new(view.Time);
        Task<StatusFinding[]> asked = checks.RunAsync(StatusChecks.All, view, token);
        Task<string[]> advised = advice.RunAsync(StatusChecks.Advice, view, token);
        Task<SpaceReport?> space = advice.RunAsync("undo's space", limit => SpaceReports.AskAsync(view, limit), token);
        MetadataReport? metadata = await TryAskMetadataAsync(token);
        NodeSummary[] members = await AskAllAsync(MembersOf(metadata).Except(DataNodes()), token);
        NodeSummary[] others = await asking;
        var own = new NodeSummary(OwnName, NodeSummary.Up, reporter.Describe(hasDetails: false));
        NodeSummary[] answers =
            [own, .. OwnNodes.Skip(1).Select(id => own with { Name = $"{id}" }), .. others, .. members];
        ClusterCondition condition = ClusterConditions.Of(answers, layout);
        IReadOnlyList<VotingGroup> groups = ClusterConditions.GroupsOf(metadata);
        FaultTolerance tolerance = (await ProveAsync(layout, OnlyProbed(condition), metadata, token)).Tolerance;
        LayoutStep? shards = ShardProgress.Of(layout, condition, groups, view.Node.MetadataStore.Placement);
        LayoutProgress? progress = LayoutProgress.Of(layout, condition, groups, shards);
        NodeSummary[] nodes = [.. answers.DistinctBy(node => node.Name).Select(ShareOf).Select(Locate)];
        nodes = Layout?.HardwareLayout.DiskSet is null ? nodes : Array.ConvertAll(nodes, WithFolder);
        List<StatusFinding> findings =
        [
            .. CheckRunner.Run("the nodes", () => ClusterRules.Check(nodes, Layout, metadata)),
            .. CheckRunner.Run("the layout", () => ClusterRules.CheckLayout(layout, tolerance, progress)),
            .. CheckRunner.Run("the tiers", () => TierRules.Check(_tiers)),
            .. CheckRunner.Run("the identities", () => IdentityRules.Check(view.Node.Iam?.Keys.Iam)),
            .. CheckRunner.Run("the people", () => PeopleRules.Check(view.Node.Iam)),
            .. metadata is null && view.Node.MetadataStore.Store is not null ? [ClusterRules.MetadataUnknown] : None,
        ];

        // These findings name the reason why checks cannot end.
        bool hasOutage = findings.Any(finding => finding.Kind is "noLeader" or "metadataUnknown");
        if (hasOutage)
        {
            checks.Hurry();
            advice.Hurry();
        }

        findings.AddRange([.. await asked, .. hasOutage ? None : checks.Unknown]);
        findings = [.. findings.OrderBy(finding => finding.Severity != StatusSummary.Failing)];
        if (findings is [] && tolerance.State is FaultTolerance.Degraded or FaultTolerance.Unavailable)
        {
            findings.Add(Findings.Attention(
                "degraded",
                $"Replicas of {tolerance.Limit} are missing, or lack recent writes",
                "Wait before you stop a machine. If this lasts, look for a slow or full disk.",
                "status.md#fault-tolerance"));
        }

        SpaceReport? kept = await space;
        string?[] notes = [.. NotesOn(metadata), .. await advised, .. advice.Unknown.Select(one => one.Problem)];
        notes = [.. notes.Union(answers.SelectMany(node => node.Report?.Notes ?? [])).Take(Findings.CountMax)];
        string verdict = findings is [var worst, ..] ? worst.Severity : StatusSummary.Well;
        return new(
            verdict, view.Time.GetUtcNow(), findings, [.. notes.OfType<string>()], ReadCapacity(), nodes, metadata)
        {
            Tolerance = tolerance,
            Progress = progress,
            Tiers = _tiers,
            Space = kept,
        };
    }

    /// <summary>Surveys the cluster for the metrics and the history, also those of other processes.</summary>
    public async Task<SurveyResult> RefreshAsync(CancellationToken token)
    {
        Protection proven = await ProveAsync(probesDisks: false, token);
        var capacities = _capacities.ToDictionary(node => $"{node.Key}", node => node.Value);
        ProcessReport own = reporter.Describe(hasDetails: false);
        foreach (DataNodeId node in OwnNodes)
        {
            capacities[$"{node}"] = CapacityOf(new NodeSummary($"{node}", NodeSummary.Up, own));
        }

        return new SurveyResult(proven.Tolerance, _tiers, _machines!, capacities);
    }

    /// <summary>Takes the result of another process's survey.</summary>
    public void Use(SurveyResult result)
    {
        HashSet<string> own = [OwnName, .. OwnNodes.Select(id => $"{id}")];
        var machines = result.Machines.All.Select(
            machine => machine with { IsLocal = machine.Drives.Any(drive => own.Contains(drive.Node)) });
        (_tolerance, _tiers) = (result.Tolerance, result.Tiers);
        _machines = result.Machines with { All = [.. machines] };
        foreach (DataNodeId node in OthersOf(DataNodes()).Where(node => result.Capacities.ContainsKey($"{node}")))
        {
            _capacities[node] = result.Capacities[$"{node}"];
        }
    }

    /// <summary>Replaces the tolerance until the next survey. Null makes it unknown.</summary>
    public void Use(FaultTolerance? tolerance) => _tolerance = tolerance;

    /// <summary>Proves the protection of everything that was acknowledged before this call.</summary>
    /// <param name="probesDisks">False lets the disks of idle processes sleep, and trusts their last probes.</param>
    public async Task<Protection> ProveAsync(bool probesDisks, CancellationToken token)
    {
        Task<NodeSummary[]> asking = probesDisks ? AskProbedAsync(token) : AskAllAsync(DataNodes(), token);
        MetadataReport? metadata = await TryAskMetadataAsync(token);
        ClusterCondition condition = ConditionOf(await asking);
        NoteMachines(await asking, condition);
        condition = probesDisks ? OnlyProbed(condition) : condition;
        return await ProveAsync(view.Node.Maps.Live.Current.Layout, condition, metadata, token);
    }

    /// <summary>Asks the data nodes, and needs no metadata store.</summary>
    /// <param name="probesDisks">True wakes idle disks, and counts one whose probe is late as offline.</param>
    public async Task<StoreMachines> ListMachinesAsync(bool probesDisks, CancellationToken token)
    {
        NodeSummary[] others = await (probesDisks ? AskProbedAsync(token) : AskAllAsync(DataNodes(), token));
        ClusterCondition condition = ConditionOf(others);
        StoreMachines machines = NoteMachines(others, condition);
        return probesDisks ? machines.WithUnprobedOffline(condition) : machines;
    }

    /// <summary>Asks the data nodes for the state of their replicas.</summary>
    public async Task<ClusterCondition> ReadConditionAsync(CancellationToken token) =>
        ConditionOf(await AskAllAsync(DataNodes(), token));

    /// <exception cref="AdminException">The node is unknown, or sends no report.</exception>
    public async Task<ProcessReport> DescribeAsync(string? name, CancellationToken token)
    {
        if (name is null)
        {
            return reporter.Describe(hasDetails: true) with { DataNodes = null };
        }

        if (name == OwnName || OwnNodes.Any(id => id.ToString() == name))
        {
            return ShareOf(new NodeSummary(name, NodeSummary.Up, reporter.Describe(hasDetails: true))).Report!;
        }

        DataNodeId node = Find(DataNodes()) ?? Find(MembersOf(await TryAskMetadataAsync(token)))
            ?? throw new AdminException(AdminError.NotFound("the cluster has no such node"));
        NodeSummary answer = ShareOf(await AskAsync(node, hasDetails: true, token));
        return answer.Report
            ?? throw new AdminException(AdminError.Unavailable($"{node} sent no report; its state is {answer.State}"));

        DataNodeId? Find(IEnumerable<DataNodeId> known) =>
            known.Cast<DataNodeId?>().FirstOrDefault(each => each.ToString() == name);
    }

    /// <summary>Returns this process's present figures, plus the last ones of the other data nodes.</summary>
    public StoreCapacity ReadCapacity() => DataNodes()
        .Select(node => _capacities.GetValueOrDefault(node))
        .OfType<StoreCapacity>()
        .Aggregate(reporter.ReadCapacity(), (sum, node) => new StoreCapacity(
            sum.TotalBytes + node.TotalBytes, sum.UsedBytes + node.UsedBytes, sum.StoredBytes + node.StoredBytes));

    /// <summary>
    /// Cuts the report of a process with several data nodes down to the named one. The first node also gets the
    /// findings about the process.
    /// </summary>
    private static NodeSummary ShareOf(NodeSummary node)
    {
        if (node.Report is not { DataNodes: { Count: > 1 } all } report
            || all.FirstOrDefault(each => each.Condition.Node == node.Name) is not { } share)
        {
            return node with { Report = node.Report is null ? null : node.Report with { DataNodes = null } };
        }

        bool isFirst = ReferenceEquals(share, all[0]);
        return node with
        {
            Report = report with
            {
                Fault = isFirst ? report.Fault : null,
                Disks = share.Disks,
                Replicas = share.Replicas,
                Findings = [.. report.Findings.Where(f => f.Node == node.Name || (f.Node is null && isFirst))],
                Details = report.Details is { } details
                    ? details with { Replicas = [.. details.Replicas.Where(replica => replica.Node == node.Name)] }
                    : null,
                DataNodes = null,
            },
        };
    }

    private NodeSummary WithFolder(NodeSummary node) => node with
    {
        Folder = view.Node.Folders.FirstOrDefault(folder => $"{folder.Node}" == node.Name)?.Folder
            ?? (node.Report?.Disks is [var disk] ? disk.MountPath : _paths.GetValueOrDefault(node.Name)),
    };

    private string?[] NotesOn(MetadataReport? metadata) =>
    [
        network is null ? null : "Gateways without disks or metadata are checked only when you ask them directly.",
        view.Node.ServesS3 ? null : "Sites, targets, imports and inventories are checked only when you ask a gateway.",
        metadata is null ? "The metadata store is not checked, because this process has no answer from it." : null,
    ];

    private static IEnumerable<DataNodeId> MembersOf(MetadataReport? metadata) => (metadata?.Members ?? [])
        .Select(member => PeerRoutes.TryNode(member.Node, out DataNodeId node) ? node : (DataNodeId?)null)
        .OfType<DataNodeId>();

    /// <summary>Asks those again that are behind the first reports, since under load all are for a moment.</summary>
    private async Task<Protection> ProveAsync(
        ClusterLayout layout, ClusterCondition first, MetadataReport? metadata, CancellationToken token)
    {
        long began = view.Time.GetTimestamp();
        (ClusterCondition last, MetadataReport? members) = (first, metadata);
        while (true)
        {
            ClusterCondition proven = SyncProof.Apply(layout, first, last);
            IReadOnlyList<VotingGroup> groups = view.Node.MetadataStore.Place == MetadataPlace.None
                ? []
                : ClusterConditions.ProvenGroupsOf(metadata, members);
            DataNodeId[] behind = [.. DataNodes().Where(node => proven.Find(node)?.Replicas
                .Any(replica => replica is { InSync: true, Lags: true, Pulled: not null }) == true)];
            bool isMemberBehind = groups.Zip(ClusterConditions.GroupsOf(members, isByShard: true))
                .Any(group => group.First.InSync.Count < group.Second.InSync.Count);
            if ((behind is [] && !isMemberBehind) || view.Time.GetElapsedTime(began) >= ProofLimit)
            {
                var protection = new Protection(layout, proven, groups);
                _tolerance = protection.Tolerance;
                _tiers = TierStatus.Of(layout, last, groups);
                return protection;
            }

            await Task.Delay(ProofPause, view.Time, token);
            Task<NodeSummary[]> asking = AskAllAsync(behind, token);
            members = isMemberBehind ? await TryAskMetadataAsync(token) : members;
            ClusterCondition again = ClusterConditions.Of(await asking, layout, reporter.ReadConditions());

            // A disk that was left out for its missing probe stays out.
            last = new(again.Nodes.Where(node => !node.Unprobed || first.Nodes.Any(one => one.Node == node.Node))
                .Concat(last.Nodes.ExceptBy(behind.Select(id => $"{id}"), node => node.Node)));
        }
    }

    private static ClusterCondition OnlyProbed(ClusterCondition condition) =>
        new(condition.Nodes.Where(node => !node.Unprobed));

    /// <summary>Asks the data nodes. It wakes idle processes, also this one, and waits for their probes.</summary>
    private async Task<NodeSummary[]> AskProbedAsync(CancellationToken token)
    {
        long began = view.Time.GetTimestamp();
        view.Activity?.Note();
        NodeSummary[] others = await Task.WhenAll(OthersOf(DataNodes()).Select(AskUntilProbedAsync));
        while (view.Node.StorageNodes.Any(node => node.HasUnprobedDisk) && HasTime())
        {
            await Task.Delay(ProofPause / 10, view.Time, token);
        }

        return others;

        bool HasTime() => view.Time.GetElapsedTime(began) < ProbeLimit;

        async Task<NodeSummary> AskUntilProbedAsync(DataNodeId node)
        {
            NodeSummary answer = await AskAsync(node, hasDetails: false, token);
            while (answer.Report?.DataNodes?.Any(one => one.Condition.Unprobed) == true && HasTime())
            {
                await AskAsync(node, hasDetails: true, token);
                await Task.Delay(ProofPause, view.Time, token);
                answer = await AskAsync(node, hasDetails: false, token);
            }

            return answer;
        }
    }

    private ClusterCondition ConditionOf(NodeSummary[] others) =>
        ClusterConditions.Of(others, view.Node.Maps.Live.Current.Layout, reporter.ReadConditions());

    private StoreMachines NoteMachines(NodeSummary[] others, ClusterCondition condition)
    {
        ProcessReport report = reporter.Describe(hasDetails: false);
        HashSet<string> own = [OwnName, .. OwnNodes.Select(id => $"{id}")];
        var answers = own.Select(name => new NodeSummary(name, NodeSummary.Up, report)).Concat(others)
            .Select(ShareOf).ToLookup(node => node.Name);
        NodeSummary[] nodes = [.. DataNodes().Select(id => $"{id}").DefaultIfEmpty(OwnName)
            .Select(name => Locate(answers[name].FirstOrDefault() ?? new(name, NodeSummary.Unreachable, null)))];
        foreach (NodeSummary node in nodes.Where(node => node.Report?.Disks is [_]))
        {
            _paths[node.Name] = node.Report!.Disks[0].MountPath;
        }

        foreach (var folder in view.Node.Folders.Where(folder => folder.Node is not null))
        {
            own.Add($"{folder.Node}");
            _paths[$"{folder.Node}"] = folder.Folder;
        }

        return _machines = StoreMachines.Of(nodes, own, condition, _paths, Layout?.HardwareLayout.DiskSet);
    }

    private IEnumerable<DataNodeId> DataNodes() => (Layout?.HardwareLayout.Datacenters ?? [])
        .SelectMany(datacenter => datacenter.DataNodes, (_, node) => new DataNodeId(node.Hostname, node.Port));

    private NodeSummary Locate(NodeSummary summary) => (Layout?.HardwareLayout.Datacenters ?? [])
        .SelectMany(datacenter => datacenter.DataNodes
            .Where(node => $"{node.Hostname}:{node.Port}" == summary.Name)
            .Select(node => summary with
            {
                DataCenter = datacenter.Name,
                Rack = node.RackId,
                Machine = node.MachineId.Length > 0 ? node.MachineId : null,
            }))
        .FirstOrDefault(summary);

    private async Task<NodeSummary[]> AskAllAsync(IEnumerable<DataNodeId> nodes, CancellationToken token)
    {
        // The disks of a set's machine are in one process, whose report describes them all.
        var machines = (Layout?.HardwareLayout is { DiskSet: not null } set ? set.Datacenters[0].DataNodes : [])
            .ToDictionary(node => new DataNodeId(node.Hostname, node.Port), node => node.MachineId);
        Dictionary<string, Task<NodeSummary>> first = [];
        return await Task.WhenAll(OthersOf(nodes).Select(node =>
            machines.GetValueOrDefault(node, $"{node}") is var machine && first.TryGetValue(machine, out var sibling)
                ? AskBesideAsync(node, sibling, token)
                : first[machine] = AskAsync(node, hasDetails: false, token)));
    }

    /// <summary>A disk's own port may be blocked, so it must still answer a small request.</summary>
    private async Task<NodeSummary> AskBesideAsync(DataNodeId node, Task<NodeSummary> sibling, CancellationToken token)
    {
        ClusterMapResponse? probe = network is null
            ? null
            : await TryInTimeAsync(limit => network.ProbeAsync(node, limit), token);
        NodeSummary shared = await sibling with { Name = $"{node}" };
        if (probe is null or { Error: PeerError.Unreachable })
        {
            return new NodeSummary(shared.Name, NodeSummary.Unreachable, null);
        }

        if (probe.Error != PeerError.None
            || shared.Report?.DataNodes?.Any(n => n.Condition.Node == shared.Name) != true)
        {
            return await AskAsync(node, hasDetails: false, token);
        }

        _capacities[node] = CapacityOf(shared);
        return shared;
    }

    private static StoreCapacity CapacityOf(NodeSummary node)
    {
        ProcessReport report = ShareOf(node).Report!;
        bool isCounted =
            node.Report!.DataNodes?.Any(one => one.Condition.Node == node.Name && one.Condition.SharesSpace) ?? false;
        return ProcessReporter.CapacityOf(
            isCounted ? [] : report.Disks.Select(disk => (disk.CapacityBytes, disk.FreeBytes)),
            report.Replicas.UsedBytes);
    }

    private IEnumerable<DataNodeId> OthersOf(IEnumerable<DataNodeId> nodes) =>
        nodes.Except(OwnNodes).Where(node => node.ToString() != OwnName);

    private async Task<NodeSummary> AskAsync(DataNodeId node, bool hasDetails, CancellationToken token)
    {
        PeerReport? answer = network is null
            ? null
            : await TryInTimeAsync(limit => network.GetReportAsync(node, hasDetails, limit), token);
        NodeSummary summary = ToSummary(node.ToString(), answer ?? new PeerReport(PeerError.Unreachable));

        // A process answers for all its addresses, also for that of a disk that it could not open.
        if (summary.Report?.DataNodes is [_, ..] open && open.All(each => each.Condition.Node != summary.Name)
            && Layout?.HardwareLayout.DiskSet is not null)
        {
            return new NodeSummary(summary.Name, NodeSummary.Unreachable, null);
        }

        if (summary.Report is not null)
        {
            _capacities[node] = CapacityOf(summary);
        }

        return summary;
    }

    /// <summary>
    /// Waits out an election, such as a move causes, if the shard has a majority for it. It also waits while a leader
    /// lacks a majority: either a new member is about to report, or the leader is about to step down.
    /// </summary>
    private async Task<MetadataReport?> TryAskMetadataAsync(CancellationToken token)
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

    private async Task<MetadataReport?> TryAskMembersAsync(CancellationToken token) =>
        view.Node.MetadataStore.Store switch
        {
            IMetadataAdmin admin =>
                await TryInTimeAsync(admin.StatusAsync, token) is { } overview ? MetadataReports.Of(overview) : null,
            { } local => MetadataReports.Of(local),
            null => null,
        };

    private async Task<T?> TryInTimeAsync<T>(Func<CancellationToken, ValueTask<T>> ask, CancellationToken token)
        where T : class
    {
        using var limit = new CancellationTokenSource(AnswerLimit, view.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(token, limit.Token);
        try
        {
            return await ask(either.Token);
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            return null;
        }
    }
}
