using Ambry.ClusterMap;
using Ambry.Protocol;

namespace Ambry.Testing.Simulation.Cluster;

/// <summary>Faults of the product that the simulation has to find, put between a node and the network.</summary>
public static class PlantedFaults
{
    /// <summary>A put is acknowledged when one replica has it.</summary>
    public static ClusterSimulationOptions AcknowledgeAtOneReplica(ClusterSimulationOptions options) =>
        options with { Router = router => router.PutSuccessTarget = 1 };

    /// <summary>A replica that is not level says "not found" of what it lacks, as if it knew.</summary>
    public static ClusterSimulationOptions VoteWhileBehind(ClusterSimulationOptions options) =>
        options with { Service = static (_, service) => new HastyVote(service) };

    /// <summary>The gateways do not know the machines, so any k + 1 fragments are a quorum.</summary>
    public static ClusterSimulationOptions AcknowledgeAtOneSpareFragment(ClusterSimulationOptions options) =>
        options with { GatewayMap = WithoutMachines };

    /// <summary>Repair takes a replica that does not send its fragment for one that has none.</summary>
    public static ClusterSimulationOptions SkipDespiteSilence(ClusterSimulationOptions options) =>
        options with { NodeClient = static client => new SilenceAsAbsence(client) };

    /// <summary>The replicas of fragments 0 and 1 get each other's content.</summary>
    public static ClusterSimulationOptions SwapFragments(ClusterSimulationOptions options) =>
        options with { GatewayClient = static client => new SwappedFragments(client) };

    private static ClusterLayout WithoutMachines(ClusterLayout layout) => layout with
    {
        HardwareLayout = layout.HardwareLayout with
        {
            Datacenters =
            [
                .. layout.HardwareLayout.Datacenters.Select(center => center with
                {
                    DataNodes = [.. center.DataNodes.Select(node => node with { MachineId = "" })],
                }),
            ],
        },
    };

    private sealed class SilenceAsAbsence(IReplicationClient client) : IReplicationClient
    {
        public async ValueTask<GetBlobResponse> GetFragmentAsync(
            DataNodeId node, GetBlobRequest request, CancellationToken token)
        {
            GetBlobResponse answer = await client.GetFragmentAsync(node, request, token);
            return answer.Error is PeerError.Unreachable or PeerError.ReplicaUnavailable or PeerError.DiskUnavailable
                or PeerError.TemporarilyDisabled
                ? new GetBlobResponse(PeerError.NotFound)
                : answer;
        }

        public ValueTask<ChangedPartitionsResponse> GetChangedPartitionsAsync(
            DataNodeId node, ChangedPartitionsRequest request, CancellationToken token) =>
            client.GetChangedPartitionsAsync(node, request, token);

        public ValueTask<ReplicaMetadataResponse> GetReplicaMetadataAsync(
            DataNodeId node, ReplicaMetadataRequest request, CancellationToken token) =>
            client.GetReplicaMetadataAsync(node, request, token);

        public ValueTask<FetchBlobsResponse> FetchBlobsAsync(
            DataNodeId node, FetchBlobsRequest request, CancellationToken token) =>
            client.FetchBlobsAsync(node, request, token);

        public ValueTask<ClusterMapResponse> GetClusterMapAsync(
            DataNodeId node, long knownVersion, CancellationToken token) =>
            client.GetClusterMapAsync(node, knownVersion, token);
    }

    private sealed class SwappedFragments(IPeerClient client) : IPeerClient
    {
        private readonly Dictionary<(BlobId Id, int Number), byte[]> _sent = [];

        public async ValueTask<PeerError> PutAsync(DataNodeId node, PutBlobRequest request, CancellationToken token)
        {
            if (request.Fragment is { Number: (0 or 1) and var number })
            {
                // The router starts the puts of all fragments before any of them goes on.
                _sent[(request.Id, number)] = request.Content.ToArray();
                await Task.Yield();
                request = _sent.Remove((request.Id, 1 - number), out byte[]? other)
                    ? request with { Content = other }
                    : request;
            }

            return await client.PutAsync(node, request, token);
        }

        public ValueTask<GetBlobResponse> GetAsync(DataNodeId node, GetBlobRequest request, CancellationToken token) =>
            client.GetAsync(node, request, token);

        public ValueTask<PeerError> DeleteAsync(DataNodeId node, DeleteBlobRequest request, CancellationToken token) =>
            client.DeleteAsync(node, request, token);

        public ValueTask<PeerError> UpdateTtlAsync(
            DataNodeId node, UpdateTtlRequest request, CancellationToken token) =>
            client.UpdateTtlAsync(node, request, token);

        public ValueTask<PeerError> UndeleteAsync(
            DataNodeId node, UndeleteBlobRequest request, CancellationToken token) =>
            client.UndeleteAsync(node, request, token);

        public ValueTask<LifeChangeResponse> ChangeLifeAsync(
            DataNodeId node, LifeChangeRequest request, CancellationToken token) =>
            client.ChangeLifeAsync(node, request, token);
    }

    private sealed class HastyVote(IPeerService service) : IPeerService
    {
        public ValueTask<PeerError> PutAsync(PutBlobRequest request, CancellationToken token) =>
            service.PutAsync(request, token);

        public async ValueTask<GetBlobResponse> GetAsync(GetBlobRequest request, CancellationToken token)
        {
            GetBlobResponse answer = await service.GetAsync(request, token);
            return answer.Error == PeerError.NotLevel ? new GetBlobResponse(PeerError.NotFound) : answer;
        }

        public ValueTask<PeerContent?> TryOpenContentAsync(GetBlobRequest request, CancellationToken token) =>
            service.TryOpenContentAsync(request, token);

        public ValueTask<PeerError> DeleteAsync(DeleteBlobRequest request, CancellationToken token) =>
            service.DeleteAsync(request, token);

        public ValueTask<PeerError> UpdateTtlAsync(UpdateTtlRequest request, CancellationToken token) =>
            service.UpdateTtlAsync(request, token);

        public ValueTask<PeerError> UndeleteAsync(UndeleteBlobRequest request, CancellationToken token) =>
            service.UndeleteAsync(request, token);

        public ValueTask<LifeChangeResponse> ChangeLifeAsync(LifeChangeRequest request, CancellationToken token) =>
            service.ChangeLifeAsync(request, token);

        public ChangedPartitionsResponse GetChangedPartitions(ChangedPartitionsRequest request) =>
            service.GetChangedPartitions(request);

        public ValueTask<ReplicaMetadataResponse> GetReplicaMetadataAsync(
            ReplicaMetadataRequest request, CancellationToken token) => service.GetReplicaMetadataAsync(request, token);

        public ValueTask<FetchBlobsResponse> FetchBlobsAsync(FetchBlobsRequest request, CancellationToken token) =>
            service.FetchBlobsAsync(request, token);

        public ValueTask<ClusterMapResponse> GetClusterMapAsync(long knownVersion, CancellationToken token) =>
            service.GetClusterMapAsync(knownVersion, token);
    }
}
