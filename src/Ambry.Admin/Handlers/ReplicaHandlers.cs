using System.Text.Json;
using Ambry.Admin.Api;
using Ambry.ClusterMap.Status;
using Ambry.Protocol;
using Ambry.Replication;
using Ambry.Server;
using static Ambry.Admin.Handlers.StorageHandlers;

namespace Ambry.Admin.Handlers;

internal static class ReplicaHandlers
{
    private static readonly TextLine Done = new("done");

    public static readonly AdminHandler Stop = AdminHandler.Of(ReplicaApi.Stop, async (call, request) =>
        ToResult(await StorageOf(call, request.Node).StopReplicaAsync(new(request.Partition), call.Token)));

    public static readonly AdminHandler Start = AdminHandler.Of(ReplicaApi.Start, async (call, request) =>
        ToResult(await StorageOf(call, request.Node).StartReplicaAsync(new(request.Partition), call.Token)));

    public static readonly AdminHandler PauseReplication = AdminHandler.Immediate(
        ReplicaApi.PauseReplication, (call, request) => Switch(call, request, (engine, from) => engine.Pause(from)));

    public static readonly AdminHandler ResumeReplication = AdminHandler.Immediate(
        ReplicaApi.ResumeReplication, (call, request) => Switch(call, request, (engine, from) => engine.Resume(from)));

    public static readonly AdminHandler ListRequests = AdminHandler.Immediate(ReplicaApi.ListRequests, (call, _) =>
        new RequestSwitches(
            Array.ConvertAll(Enum.GetValues<PeerOperation>(), ToName),
            [
                .. from node in NodesOf(call)
                   let name = call.Process.Node.Folders.Count > 0 ? node.Id.ToString() : null
                   from replica in node.Replicas
                   orderby replica.Partition.Value
                   from operation in replica.Disabled
                   select new SwitchRequest(replica.Partition.Value, ToName(operation), name),
            ]));

    public static readonly AdminHandler DisableRequests = AdminHandler.Immediate(
        ReplicaApi.DisableRequests, (call, request) => Switch(request, StorageOf(call, request.Node).DisableRequests));

    public static readonly AdminHandler EnableRequests = AdminHandler.Immediate(
        ReplicaApi.EnableRequests, (call, request) => Switch(request, StorageOf(call, request.Node).EnableRequests));

    public static readonly AdminHandler ListBlobs = AdminHandler.Of(ReplicaApi.ListBlobs, async (call, request) =>
    {
        if (request.Node is not null && await call.Process.Monitor.Relay.TryAskAsync(call, request) is { } relayed)
        {
            return relayed;
        }

        StorageNode node = StorageOf(call, request.Node);
        if (request is not { Max: >= 1 and <= StorageNode.MaxPageRecords, Content: null or "" or "verify" })
        {
            return ReplicaApi.ListBlobs.Malformed;
        }

        BlobPage page = await node.ListBlobsAsync(
            new PartitionId(request.Partition), request.After, request.Max, request.Content == "verify", call.Token);
        return page.Error == PeerError.None ? Download.Of(ToLines(page)) : ToError(page.Error);
    });

    public static readonly AdminHandler GiveUp = AdminHandler.Of(ReplicaApi.GiveUp, async (call, request) =>
    {
        if (request.Node is not null && await call.Process.Monitor.Relay.TryAskAsync(call, request) is { } relayed)
        {
            return relayed;
        }

        StorageNode node = StorageOf(call, request.Node);
        if (!BlobId.TryParse(request.Blob, out BlobId id))
        {
            return AdminError.Invalid("that is not the id of a blob");
        }

        return await node.GiveUpAsync(id, call.Token) switch
        {
            PeerError.None => Done,
            PeerError.NotFound => AdminError.NotFound("no gap of this node is that blob's"),
            _ => AdminError.Unavailable("it could not be saved; see the log"),
        };
    });

    private static AdminResult<TextLine> Switch(
        AdminContext call, ReplicationRequest request, Action<ReplicationEngine, DataCenterId?> change)
    {
        IReadOnlyList<StorageNode> nodes = NodesOf(call);
        StorageNode node = nodes[0];
        if (node.Replication is null)
        {
            return AdminError.NotFound("this node has no replication peers");
        }

        if (request.DataCenter is { } named && node.View.Layout.HardwareLayout.Datacenters.All(d => d.Id != named))
        {
            return AdminError.NotFound("there is no such data centre");
        }

        foreach (StorageNode each in nodes)
        {
            change(each.Replication!, request.DataCenter is { } id ? new DataCenterId(id) : null);
        }

        return Done;
    }

    private static AdminResult<TextLine> Switch(
        SwitchRequest request, Func<PartitionId, PeerOperation, PeerError> change) =>
        Array.FindAll(Enum.GetValues<PeerOperation>(), known => ToName(known) == request.Operation) is [var operation]
            ? ToResult(change(new PartitionId(request.Partition), operation))
            : AdminError.Invalid("no such operation; GET /requests lists them");

    private static byte[] ToLines(BlobPage page)
    {
        using var lines = new MemoryStream();
        foreach (BlobRecord record in page.Records)
        {
            lines.Write(RecordLine.Of(record.Entry, ToName(record.Content)).ToJson());
            lines.WriteByte((byte)'\n');
        }

        bool isEnd = page.Records.Count == 0 || page.NextLsn >= page.LastLsn;
        lines.Write(new RecordsEnd(page.NextLsn, isEnd, page.LastLsn).ToJson());
        lines.WriteByte((byte)'\n');
        return lines.ToArray();
    }

    private static AdminResult<TextLine> ToResult(PeerError error) => error == PeerError.None ? Done : ToError(error);

    private static AdminError ToError(PeerError error) => error == PeerError.PartitionUnknown
        ? AdminError.NotFound("this node has no replica of that partition")
        : AdminError.Unavailable($"{error}: see /cluster/status and the log");

    private static string ToName(PeerOperation operation) =>
        JsonNamingPolicy.CamelCase.ConvertName(operation.ToString());

    /// <summary>A put that has since been deleted or has expired has no readable content.</summary>
    private static string? ToName(PeerError? content) => content switch
    {
        null or PeerError.Deleted or PeerError.Expired => null,
        PeerError.None => RecordLine.ContentOk,
        PeerError.NotFound => RecordLine.ContentMissing,
        _ => RecordLine.ContentCorrupt,
    };
}
