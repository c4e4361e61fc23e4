using Ambry.ClusterMap;
using Ambry.Disks;
using Ambry.Node.Peers;
using Ambry.Protocol;
using Ambry.Server;

namespace Ambry.Node.Local;

/// <summary>The node of a process in a cluster whose map the operator writes. That map names its disks.</summary>
internal sealed class MappedNode(LocalNodes local, NodeContext node, IFolderDisk folder)
    : LocalNode(local, node, folder)
{
    protected override bool GainsDisks => true;

    protected override async Task<StorageRules> FindRulesAsync(ClusterView view, CancellationToken token)
    {
        int disks = view.ReplicasOf(Id).DistinctBy(replica => replica.MountPath).Count();
        return new(Options.SegmentBytes)
        {
            Mounts = await MountRegister.OpenAsync(FolderDisk, Node.Ids, token),
            Growth = (Node.Memory with { Disks = disks }).Growth,
        };
    }

    protected override IPeerClient CreateClient(StorageNode storage, IPeerClient direct) => new LocalFirstPeerClient(
        Id, direct, Local.Network!.Client, Node.Content, Node.Memory.PeerContentBytes, Node.Time);

    protected override Task ServeAsync()
    {
        Listen(Member);
        return Task.CompletedTask;
    }
}
