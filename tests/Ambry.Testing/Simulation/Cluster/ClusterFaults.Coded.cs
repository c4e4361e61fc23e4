using Ambry.ClusterMap;
using Ambry.Coding;
using Ambry.Protocol;

namespace Ambry.Testing.Simulation.Cluster;

/// <content>What hurts coded partitions: whole machines, and writes that stop half-way.</content>
internal sealed partial class ClusterFaults
{
    /// <summary>False if the turn is left to the faults of single nodes.</summary>
    private bool TryBreakCoded(SimNode node)
    {
        SimNode[] machine = world.MachineOf(node);
        switch (_random.Next(world.Options.ChangesMap ? 20 : 16))
        {
            case 0:
                WipeMachine(machine);
                return true;
            case 1:
                Array.ForEach(machine, one => StopProcess(one, "cut the power of", one.CutPower, false));
                return true;
            case 2:
                Later(LeaveUnfinishedWritesAsync());
                return true;
            case 3 or 4:
                Later(LoseMachineAfterLagAsync(machine));
                return true;
            case 16:
                LoseMachineForGood(machine);
                return true;
            case > 16:
                ChangeMap();
                return true;
            default:
                return false;
        }
    }

    private bool MayLose(SimNode[] machine) => machine.All(node => node.Node is not null) && TryLoseData(machine[0]);

    private void WipeMachine(SimNode[] machine)
    {
        if (MayLose(machine))
        {
            world.Trace.Add($"wipe machine {machine[0].MachineId}");
            foreach (SimNode node in machine)
            {
                node.Wipe();
                Later(RestartAsync(node));
            }
        }
    }

    /// <summary>One node misses writes, and a machine is lost before that node has caught up.</summary>
    private async Task LoseMachineAfterLagAsync(SimNode[] machine)
    {
        SimNode[] others = [.. world.Nodes.Except(machine)];
        SimNode late = others[_random.Next(others.Length)];
        Task cut = CutAsync("keep behind " + late.Site.Name, LinksOf(late.Site), 8000);
        await AWhileAsync(4000);
        WipeMachine(machine);
        await cut;
    }

    private void LoseMachineForGood(SimNode[] machine)
    {
        if (!_hasChangedMap && maps.Unfinished is null && MayLose(machine))
        {
            _hasChangedMap = true;
            maps.Replace(machine);
        }
    }

    /// <summary>A gateway dies while it writes: a blob reaches some replicas, and nobody deletes it.</summary>
    private async Task LeaveUnfinishedWritesAsync()
    {
        SimGateway gateway = world.Gateways[0];
        var peers = new SimPeerClient(world.Network, gateway.Site);
        foreach (Partition partition in gateway.Map.Current.WritablePartitions.Where(p => p.ServesFragments))
        {
            byte[] content = new byte[_random.Next(SimGateway.ChunkBytes)];
            _random.NextBytes(content);
            var id = new BlobId(gateway.Site.DataCenter, 1, 2, partition.Id, BlobKind.Chunk, world.Ids.NextId());
            var now = DateTimeOffset.FromUnixTimeMilliseconds(world.Time.GetUtcNow().ToUnixTimeMilliseconds());
            var whole = new PutBlobRequest(id, new BlobProperties(content.Length, now), default, content);
            EncodedBlob blob = Encode(partition.Coding!.Value, content);
            world.Trace.Add($"leave {SimPeerClient.Short(id)} unfinished");
            foreach (Replica replica in partition.Serving.Replicas.Where(_ => _random.Next(2) == 0))
            {
                await peers.PutAsync(replica.Node, blob.ToRequest(whole, replica.Fragment!.Value.Number), default);
            }
        }
    }

    /// <summary>The content of a blob as a node's replica stores it.</summary>
    private static byte[] StoredOn(SimNode node, SimBlob blob) =>
        node.View.ReplicasOf(node.Id).FirstOrDefault(r => r.Partition == blob.Id.Partition)?.Fragment is { } fragment
            ? Encode(fragment.Code, blob.Content).ContentOf(fragment.Number).ToArray()
            : blob.Content;

    private static EncodedBlob Encode(ErasureCode code, byte[] content) =>
        new(code, content, new byte[EncodedBlob.ScratchBytes(code, content.Length)]);
}
