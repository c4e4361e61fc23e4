using Ambry.Admin.Api;
using Ambry.Admin.Status;
using Ambry.Configuration;
using Ambry.Protocol;

namespace Ambry.Admin.Observation;

/// <summary>Reads the answers of nodes. Pure.</summary>
internal static class NodeAnswers
{
    public static NodeSummary ToSummary(string name, PeerReport answer) => answer.Error switch
    {
        PeerError.None when AdminJson.TryRead(answer.Json.Span, typeof(ProcessReport)) is ProcessReport report =>
            new(name, NodeSummary.Up, report),
        PeerError.None or PeerError.BadRequest or PeerError.Internal => new(name, NodeSummary.Unknown, null),
        PeerError.Busy => new(name, NodeSummary.Starting, null),
        _ => new(name, NodeSummary.Unreachable, null),
    };

    /// <summary>
    /// Cuts the report of a process with several data nodes down to the named one. The first node also gets the
    /// findings about the process.
    /// </summary>
    public static NodeSummary ShareOf(NodeSummary node)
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

    /// <param name="node">With the report of its whole process.</param>
    public static StoreCapacity CapacityOf(NodeSummary node)
    {
        ProcessReport report = ShareOf(node).Report!;
        bool isCounted =
            node.Report!.DataNodes?.Any(one => one.Condition.Node == node.Name && one.Condition.SharesSpace) ?? false;
        return ProcessReporter.CapacityOf(
            isCounted ? [] : report.Disks.Select(disk => (disk.CapacityBytes, disk.FreeBytes)),
            report.Replicas.UsedBytes);
    }

    public static IEnumerable<DataNodeId> MembersOf(MetadataReport? metadata) => (metadata?.Members ?? [])
        .Select(member => PeerRoutes.TryNode(member.Node, out DataNodeId node) ? node : (DataNodeId?)null)
        .OfType<DataNodeId>();
}
