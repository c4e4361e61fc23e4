using System.Globalization;
using Ambry.Admin.Api;
using Ambry.Node.Cluster;

namespace Ambry.Admin.Handlers;

internal static class ClusterHandlers
{
    public static readonly AdminHandler GetMap = AdminHandler.Immediate(ClusterApi.GetMap, (call, _) =>
    {
        ClusterMapStore maps = call.Process.Node.Maps;
        string version = maps.Live.Current.Layout.Version.ToString(CultureInfo.InvariantCulture);
        return new AdminResult<Download>(Download.Of(maps.Json))
        {
            ETag = version,
            ForkHosts = call.Process.Node.Local.Process.Options is { Plan.HasOwnMap: true, Fork: { } fork }
                ? string.Join(',', fork.Hosts.Select(host => $"{host.Key}={host.Value}"))
                : null,
        };
    });

    public static readonly AdminHandler PutMap = AdminHandler.Of(ClusterApi.PutMap, async (call, request) =>
    {
        INodeComponents node = call.Process.Node;
        if (request.EditedFrom?.Trim('"') is not { Length: > 0 } match)
        {
            return new AdminError(
                AdminStatus.PreconditionRequired, "If-Match has to name the version that the edit began with");
        }

        if (!long.TryParse(match, NumberStyles.None, CultureInfo.InvariantCulture, out long editedFrom))
        {
            return AdminError.Invalid("If-Match is not a version");
        }

        // Without a replicated metadata store, the operator sends the edit to each node.
        return ToResult(node.SharedMap is { } shared
            ? await shared.OfferAsync(request.Map, editedFrom, call.Token)
            : await node.Maps.OfferAsync(request.Map, "An operator", editedFrom, call.Token));
    });

    public static readonly AdminHandler GetStatus = AdminHandler.Of(ClusterApi.GetStatus, async (call, request) =>
        request.Node is null
            ? NodeReports.Of(call.Process.Node, null)
            : await call.Process.Monitor.Relay.TryAskAsync(call, request)
                ?? NodeReports.Of(call.Process.Node, StorageHandlers.StorageOf(call, request.Node)));

    private static AdminResult<MapVerdict> ToResult(MapAnswer answer)
    {
        AdminStatus status = answer.Result switch
        {
            MapResult.Taken or MapResult.Known => AdminStatus.Ok,
            MapResult.Outdated or MapResult.Split => AdminStatus.Conflict,
            MapResult.Invalid => AdminStatus.Invalid,
            MapResult.Unavailable => AdminStatus.Unavailable,
            _ => AdminStatus.Failed,
        };
        return new(new MapVerdict(answer.Result.ToString(), answer.Version, answer.Offered, answer.Faults), status)
        {
            ETag = answer.Version.ToString(CultureInfo.InvariantCulture),
        };
    }
}
