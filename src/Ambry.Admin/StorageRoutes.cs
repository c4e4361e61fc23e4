using Ambry.Protocol;
using Ambry.Server;
using Microsoft.AspNetCore.Http;

namespace Ambry.Admin;

/// <summary>The admin routes of this process's data node; 404 if it has none.</summary>
internal static class StorageRoutes
{
    /// <param name="storage">Returns null until the node is open, or without the data role.</param>
    public static IEnumerable<AdminRoute> Create(Func<StorageNode?> storage) =>
    [
        DiskRoutes.Create(storage),
        .. ReplicaRoutes.Create(storage),
        .. ReplicationRoutes.Create(storage),
        .. RequestRoutes.Create(storage),
        PartitionBlobsRoute.Create(storage),
        GapRoutes.Create(storage),
    ];

    /// <summary>Wraps a handler that needs the data node.</summary>
    public static Func<AdminCall, Task> On(Func<StorageNode?> storage, Func<AdminCall, StorageNode, Task> answer) =>
        call => storage() is { } node
            ? answer(call, node)
            : call.NotFoundAsync("no data node here: it is starting, or this process has another role");

    /// <summary>Responds with the result of an admin request for one partition.</summary>
    public static Task AnswerAsync(AdminCall call, PeerError error) => error switch
    {
        PeerError.None => call.LineAsync(StatusCodes.Status200OK, "done"),
        PeerError.PartitionUnknown => call.NotFoundAsync("this node has no replica of that partition"),
        _ => call.LineAsync(StatusCodes.Status503ServiceUnavailable, $"{error}: see /cluster/status and the log"),
    };
}
