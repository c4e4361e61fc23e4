using Ambry.Protocol;

namespace Ambry.Node.DiskSets;

/// <summary>The state of one disk of a set, for operators.</summary>
/// <param name="Node">The node that the folder serves or last served; null when unknown.</param>
/// <param name="Fault">Why the disk is out of service, as the predicate of a sentence; null while it serves.</param>
internal sealed record FolderReport(string Folder, DataNodeId? Node, string? Fault)
{
    public const string Opening = "is opening";
}
