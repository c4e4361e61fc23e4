using Ambry.Admin.Api;

namespace Ambry.Admin.Status;

/// <summary>
/// Words the findings about all nodes for a disk set or a cluster from URLs, whose operator knows disks, machines and
/// objects, and has made no partitions, shards or members. Kinds, severities and nodes stay. Pure.
/// </summary>
internal static class SetWording
{
    private const string BringBack = "Bring back the disks and machines that the other findings name";
    private const string LossPage = "operations/disk-sets.md#when-too-many-disks-are-lost";

    public static StatusFinding Of(StatusFinding finding, IReadOnlyList<NodeSummary> nodes, MetadataReport? metadata) =>
        finding.Kind switch
        {
            "nodeUnreachable" => OfSilent(finding, nodes.First(node => node.Name == finding.Node), nodes),
            "partitionDown" => finding with
            {
                Problem = "Some objects cannot be read, because too few of their disks are in service.",
                Remedy = $"{BringBack}. Reuse none of them until you know what is lost.",
                Page = LossPage,
            },
            "lastReplica" => finding with
            {
                Problem = "Some objects have only one copy left in service.",
                Remedy = $"{BringBack}, and stop no other.",
                Page = LossPage,
            },
            "noLeader" => OfOutage(finding, metadata!),
            "metadataReplica" => finding with
            {
                Problem = "The disk's copy of the metadata is not in sync.",
                Remedy = "After a start or a replacement, it catches up by itself. If this lasts, check the disk, the "
                    + "network and the log. `ambryctl mapping status` has the cause.",
            },
            _ => finding,
        };

    private static StatusFinding OfSilent(StatusFinding finding, NodeSummary node, IReadOnlyList<NodeSummary> nodes) =>
        node.Machine is not { } machine
        || nodes.Any(other => other.Machine == machine && other.State != NodeSummary.Unreachable)
            ? finding with
            {
                Problem = $"The disk {node.Folder ?? node.Name} is out of service.",
                Remedy = "Mount the disk again. If it is lost for good, mount an empty one in its place.",
                Page = "operations/disk-sets.md#replace-a-disk",
            }
            : finding with
            {
                Problem = $"The machine {machine} does not answer, or has no disk in service.",
                Remedy = "Start the machine, or repair the network. If it is lost for good, start an empty one under "
                    + $"its name, or one with another name and run `ambryctl cluster replace {machine} NEW`.",
                Page = "operations/cluster.md#add-or-replace-a-machine",
            };

    /// <summary>Every request needs shard 0. With placed shards, the remedy already names the disks.</summary>
    private static StatusFinding OfOutage(StatusFinding finding, MetadataReport metadata)
    {
        bool isWhole = metadata.Shards.Any(shard => shard is { Shard: 0, Leader: null });
        finding = finding with
        {
            Problem = $"Requests{(isWhole ? "" : " for some objects")} fail, because the disks with their metadata "
                + "have no working majority.",
        };
        return metadata.Placement is not null ? finding : finding with
        {
            Remedy = $"After a start or a failure, wait some seconds. {BringBack}. If they are gone for good, "
                + "`ambry restore` recovers from the others.",
            Page = LossPage,
        };
    }
}
