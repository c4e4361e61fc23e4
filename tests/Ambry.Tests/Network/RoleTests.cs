using Ambry.Network;
using Ambry.Protocol;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Network;

/// <summary>Every message type with every role, on a real connection that has proved the role.</summary>
[Trait("Speed", "Slow")]
public sealed class RoleTests : IDisposable
{
    private static readonly PeerRoles[] Roles = [PeerRoles.Gateway, PeerRoles.Data, PeerRoles.Metadata];

    private readonly CertificateKit _certificates = new();

    public static TheoryData<int> Requests => [.. Enum.GetValues<MessageType>()
        .Where(type => type is not MessageType.None && (int)type < 0x80).Select(type => (int)type)];

    public void Dispose() => _certificates.Dispose();

    [Theory]
    [MemberData(nameof(Requests))]
    public async Task A_request_is_answered_to_the_roles_of_its_row_alone(int number)
    {
        var type = (MessageType)number;
        MessageRights.Rows.ShouldContainKey(type, "A new message type needs a row.");
        if (type is MessageType.Hello or MessageType.Proof)
        {
            return;
        }

        foreach (PeerRoles role in Roles)
        {
            await using var kit = new MetadataKit(
                options => options with
                {
                    Tls = _certificates.Make("node", "127.0.0.1", PeerRoles.Data),
                    Reporter = _ => new PeerReport(PeerError.None, "{}"u8.ToArray()),
                    Auditor = (json, _) => Task.FromResult(new PeerReport(PeerError.None, json)),
                },
                new Ambry.Testing.Peers.InMemoryPeerService());
            TcpPeerClient client = kit.Client(
                options => options with { Tls = _certificates.Make($"{role}", "peer", role) });

            bool isAnswered = await IsAnsweredAsync(client, kit.Node, type);

            isAnswered.ShouldBe(MessageRights.Allows(role, type), $"{type} as {role}");
        }
    }

    [Fact]
    public async Task What_the_mapping_does_not_permit_a_role_is_refused_and_the_connection_goes_on()
    {
        await using var kit = new MetadataKit(
            options => options with { Tls = _certificates.Make("node", "127.0.0.1", PeerRoles.Metadata) });
        TcpPeerClient client = kit.Client(
            options => options with { Tls = _certificates.Make("gateway", "peer", PeerRoles.Gateway) });

        (await client.CallMetadataAsync(kit.Node, new byte[] { 0 }, default).InTimeAsync()).Error
            .ShouldBe(PeerError.BadRequest);
        (await client.CallMetadataAsync(kit.Node, new byte[] { 1 }, default).InTimeAsync()).Error
            .ShouldBe(PeerError.None);
        kit.Service.Calls.ShouldBe(1);
    }

    [Fact]
    public async Task Nobody_takes_a_gateway_for_a_node()
    {
        await using var kit = new NetworkKit(
            options => options with { Tls = _certificates.Make("false", "127.0.0.1", PeerRoles.Gateway) });
        TcpPeerClient client = kit.Client(
            options => options with { Tls = _certificates.Make("gateway", "peer", PeerRoles.Gateway) });

        (await client.PutAsync(kit.Node, NetworkKit.Blob(1, 10), default).InTimeAsync())
            .ShouldBe(PeerError.Unreachable);
    }

    [Fact]
    public async Task What_gateways_have_of_the_secret_opens_what_gateways_need()
    {
        ClusterSecret cluster = ClusterSecret.Read(ClusterSecret.NewText(), out _)[0];
        ClusterSecret derived = ClusterSecret.Read(cluster.ToGatewayText(), out _)[0];
        derived.IsForGateways.ShouldBeTrue();
        await using var kit = new NetworkKit(
            options => options with { Secrets = new PeerSecrets([cluster], isRequired: true) });
        TcpPeerClient client = kit.Client(
            options => options with { Secrets = new PeerSecrets([derived], isRequired: true) });

        (await IsAnsweredAsync(client, kit.Node, MessageType.Put)).ShouldBeTrue();
        (await IsAnsweredAsync(client, kit.Node, MessageType.FetchBlobs)).ShouldBeFalse();

        await using var other = new NetworkKit(
            options => options with { Secrets = new PeerSecrets([derived], isRequired: true) });
        TcpPeerClient node = other.Client(
            options => options with { Secrets = new PeerSecrets([cluster], isRequired: true) });
        (await IsAnsweredAsync(node, other.Node, MessageType.Put)).ShouldBeFalse();
    }

    /// <summary>False for a bad request, and for no answer at all.</summary>
    private static async Task<bool> IsAnsweredAsync(TcpPeerClient client, DataNodeId node, MessageType type)
    {
        BlobId id = NetworkKit.Id(1);
        DateTimeOffset now = DateTimeOffset.UnixEpoch;
        var fragment = new FragmentId(new ErasureCode(2, 2), 3);
        PeerError error = type switch
        {
            MessageType.PutFragment =>
                await client.PutAsync(node, NetworkKit.Blob(1, 10) with { Fragment = fragment }, default),
            MessageType.GetFragment =>
                (await client.GetFragmentAsync(node, new GetBlobRequest(id) { Fragment = fragment }, default)).Error,
            MessageType.Put => await client.PutAsync(node, NetworkKit.Blob(1, 10), default),
            MessageType.Get => (await client.GetAsync(node, new GetBlobRequest(id), default)).Error,
            MessageType.Delete => await client.DeleteAsync(node, new DeleteBlobRequest(id, now), default),
            MessageType.UpdateTtl => await client.UpdateTtlAsync(node, new UpdateTtlRequest(id, now, now), default),
            MessageType.Undelete => await client.UndeleteAsync(node, new UndeleteBlobRequest(id, now), default),
            MessageType.DeleteLife or MessageType.UndeleteLife =>
                (await client.ChangeLifeAsync(node, new(id, type == MessageType.UndeleteLife, now), default)).Error,
            MessageType.DeleteIf or MessageType.UndeleteIf => (await client.ChangeLifeAsync(
                node, new(id, type == MessageType.UndeleteIf, now) { IsConditional = true }, default)).Error,
            MessageType.ReplicaMetadata => (await client.GetReplicaMetadataAsync(
                node, new ReplicaMetadataRequest(node, [], 1), default)).Error,
            MessageType.ChangedPartitions => (await client.GetChangedPartitionsAsync(
                node, new ChangedPartitionsRequest(node, default), default)).Error,
            MessageType.FetchBlobs => (await client.FetchBlobsAsync(
                node, new FetchBlobsRequest(node, id.Partition, [id]), default)).Error,
            MessageType.FetchFragments => (await client.FetchBlobsAsync(
                node, new FetchBlobsRequest(node, id.Partition, [id]) { Fragment = fragment }, default)).Error,
            MessageType.ClusterMap => (await client.GetClusterMapAsync(node, 0, default)).Error,
            MessageType.MetadataStore => (await client.CallMetadataAsync(node, new byte[] { 1 }, default)).Error,
            MessageType.Report => (await client.GetReportAsync(node, hasDetails: true, default)).Error,
            MessageType.Audit => (await client.AuditAsync(node, "{}"u8.ToArray(), default)).Error,
            MessageType.OpenStream => await OpenAsync(client, node),
            _ => throw new ArgumentOutOfRangeException(nameof(type), type, "How is it sent?"),
        };
        return error is not (PeerError.BadRequest or PeerError.Unreachable);
    }

    private static async Task<PeerError> OpenAsync(TcpPeerClient client, DataNodeId node)
    {
        try
        {
            await using Stream stream = await client.OpenStreamAsync(node, 1, default);
            return PeerError.None;
        }
        catch (IOException)
        {
            return PeerError.BadRequest;
        }
    }
}
