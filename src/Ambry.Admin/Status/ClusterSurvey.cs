using System.Collections.Concurrent;
using Ambry.Admin.Api;
using Ambry.Admin.Handlers;
using Ambry.ClusterMap;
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

    /// <summary>A silent node keeps its last figures, so that an outage does not look like deleted data.</summary>
    private readonly ConcurrentDictionary<DataNodeId, StoreCapacity> _capacities = new();

    private string OwnName => network is not null && self is { } id ? id.ToString() : "this process";

    private ClusterLayout? Layout => network is null ? null : view.Node.Maps.Live.Current.Layout;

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
        Task<NodeSummary[]> asking = AskDataNodesAsync(token);
        MetadataReport? metadata = await TryAskMetadataAsync(token);
        NodeSummary[] members = await AskAllAsync(MembersOf(metadata).Except(DataNodes()), token);
        var own = new NodeSummary(OwnName, NodeSummary.Up, reporter.Describe(hasDetails: false));
        NodeSummary[] nodes = [.. (await asking).Concat(members).Prepend(own).DistinctBy(n => n.Name).Select(Locate)];
        List<StatusFinding> findings = ClusterRules.Check(nodes, Layout, metadata);
        if (metadata is null && view.Node.MetadataStore.Store is not null)
        {
            findings.Add(Findings.Attention(
                "metadataUnknown",
                "The metadata replicas did not report their state in time",
                "Run `ambryctl mapping status` against one of them.",
                "metadata.md#status"));
        }

        string?[] notes =
        [
            network is null ? null : "Gateways without disks or metadata are checked only when you ask them directly.",
            metadata is null ? "The metadata store is not checked, because this process has no answer from it." : null,
        ];
        string verdict = findings is [var worst, ..] ? worst.Severity : StatusSummary.Well;
        return new(
            verdict, view.Time.GetUtcNow(), findings, [.. notes.OfType<string>()], ReadCapacity(), nodes, metadata);
    }

    /// <exception cref="AdminException">The node is unknown, or sends no report.</exception>
    public async Task<ProcessReport> DescribeAsync(string? name, CancellationToken token)
    {
        if (name is null || name == OwnName)
        {
            return reporter.Describe(hasDetails: true);
        }

        DataNodeId node = Find(DataNodes()) ?? Find(MembersOf(await TryAskMetadataAsync(token)))
            ?? throw new AdminException(AdminError.NotFound("the cluster has no such node"));
        NodeSummary answer = await AskAsync(node, hasDetails: true, token);
        return answer.Report
            ?? throw new AdminException(AdminError.Unavailable($"{node} sent no report; its state is {answer.State}"));

        DataNodeId? Find(IEnumerable<DataNodeId> known) =>
            known.Cast<DataNodeId?>().FirstOrDefault(each => each.ToString() == name);
    }

    public Task<NodeSummary[]> AskDataNodesAsync(CancellationToken token) => AskAllAsync(DataNodes(), token);

    /// <summary>Returns this process's present figures, plus the last ones of the other data nodes.</summary>
    public StoreCapacity ReadCapacity() => DataNodes()
        .Select(node => _capacities.GetValueOrDefault(node))
        .OfType<StoreCapacity>()
        .Aggregate(reporter.ReadCapacity(), (sum, node) => new StoreCapacity(
            sum.TotalBytes + node.TotalBytes, sum.UsedBytes + node.UsedBytes, sum.StoredBytes + node.StoredBytes));

    private static IEnumerable<DataNodeId> MembersOf(MetadataReport? metadata) => (metadata?.Members ?? [])
        .Select(member => PeerRoutes.TryNode(member.Node, out DataNodeId node) ? node : (DataNodeId?)null)
        .OfType<DataNodeId>();

    private IEnumerable<DataNodeId> DataNodes() => (Layout?.HardwareLayout.Datacenters ?? [])
        .SelectMany(datacenter => datacenter.DataNodes, (_, node) => new DataNodeId(node.Hostname, node.Port));

    private NodeSummary Locate(NodeSummary summary) => (Layout?.HardwareLayout.Datacenters ?? [])
        .SelectMany(datacenter => datacenter.DataNodes
            .Where(node => $"{node.Hostname}:{node.Port}" == summary.Name)
            .Select(node => summary with { DataCenter = datacenter.Name, Rack = node.RackId }))
        .FirstOrDefault(summary);

    private Task<NodeSummary[]> AskAllAsync(IEnumerable<DataNodeId> nodes, CancellationToken token) =>
        Task.WhenAll(nodes.Where(node => node != self).Select(node => AskAsync(node, hasDetails: false, token)));

    private async Task<NodeSummary> AskAsync(DataNodeId node, bool hasDetails, CancellationToken token)
    {
        PeerReport? answer = await TryInTimeAsync(limit => network!.GetReportAsync(node, hasDetails, limit), token);
        NodeSummary summary = ToSummary(node.ToString(), answer ?? new PeerReport(PeerError.Unreachable));
        if (summary.Report is { } report)
        {
            _capacities[node] = ProcessReporter.CapacityOf(
                report.Disks.Select(disk => (disk.CapacityBytes, disk.FreeBytes)), report.Replicas.UsedBytes);
        }

        return summary;
    }

    private async Task<MetadataReport?> TryAskMetadataAsync(CancellationToken token) =>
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
