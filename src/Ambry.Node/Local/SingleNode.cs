using Ambry.ClusterMap;
using Ambry.Disks;
using Ambry.Protocol;
using Ambry.Server;

namespace Ambry.Node.Local;

/// <summary>The node of a store on one disk. It has no peers.</summary>
internal sealed class SingleNode(LocalNodes local, NodeContext node, IFolderDisk folder)
    : LocalNode(local, node, folder)
{
    protected override async Task<StorageRules> FindRulesAsync(ClusterView view, CancellationToken token) =>
        new(await SegmentSizes.FindAsync(FolderDisk, Options, token))
        {
            Growth = (Node.Memory with { Disks = 1 }).Growth,
        };

    protected override IPeerClient CreateClient(StorageNode storage, IPeerClient direct) => direct;

    protected override Task ServeAsync() => Task.CompletedTask;
}
