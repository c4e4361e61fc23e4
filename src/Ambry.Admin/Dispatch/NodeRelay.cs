using System.Text;
using Ambry.Access;
using Ambry.Admin.Api;
using Ambry.Admin.Handlers;
using Ambry.ClusterMap;
using Ambry.ClusterMap.Status;
using Ambry.Node.Peers;
using Ambry.Protocol;

namespace Ambry.Admin.Dispatch;

/// <summary>
/// Passes requests for one disk of a disk set to its machine, whose admin listener may be private and has its own
/// token. They travel in the peer network's audit message, to addresses from the map only. The asked process authorizes
/// and logs them. Other clusters relay nothing, since their peers may have narrower roles. Thread safe.
/// </summary>
/// <param name="network">Null for a process without peers.</param>
internal sealed class NodeRelay(ProcessView view, NodeNetwork? network)
{
    /// <summary>A page fits into one frame.</summary>
    private const int PageRecordsMax = 1024;

    /// <summary>At most 128 MiB, which a busy disk reads within the peer's time limit.</summary>
    private const int PageRecordsWithContentMax = 32;

    private static readonly Principal Peer = new(PrincipalKind.Operator, "", "peer");

    /// <summary>Returns null if the request is for this process, like the next two.</summary>
    /// <exception cref="AdminException">The other machine refused the request, or did not answer.</exception>
    public async Task<NodeStatus?> TryAskAsync(AdminContext call, NodeRequest request) =>
        await TrySendAsync(call, request.Node, new(Status: request)) is { } body
            ? NodeStatus.TryParse(body) ?? throw new IOException($"{request.Node} sent no status")
            : null;

    public async Task<Download?> TryAskAsync(AdminContext call, ListBlobsRequest request)
    {
        int max = Math.Min(request.Max, request.Content == "verify" ? PageRecordsWithContentMax : PageRecordsMax);
        return await TrySendAsync(call, request.Node, new(ListBlobs: request with { Max = max })) is { } body
            ? Download.Of(body)
            : null;
    }

    public async Task<TextLine?> TryAskAsync(AdminContext call, GiveUpRequest request) =>
        await TrySendAsync(call, request.Node, new(GiveUp: request)) is null ? null : new TextLine("done");

    /// <inheritdoc cref="ProcessView.RestartAsync"/>
    public async Task<string?> RestartAsync(string node, bool isDryRun, CancellationToken token)
    {
        try
        {
            return await TrySendAsync(node, new() { Restart = !isDryRun }, token) is null ? "it is unknown" : null;
        }
        catch (AdminException refusal)
        {
            return refusal.Message;
        }
    }

    /// <summary>Returns null if the message is no relayed request.</summary>
    public async Task<PeerReport?> TryAnswerAsync(byte[] json, CancellationToken token)
    {
        object? message = AdminJson.TryRead(json, typeof(RelayedRequest));
        if (message is RelayedRequest { Restart: { } isReal })
        {
            string? fault = await view.RestartAsync(!isReal);
            int code = (int)(fault is null ? AdminStatus.Ok : AdminStatus.Conflict);
            return new(PeerError.None, AdminJson.Write(new RelayedAnswer(code, Encoding.UTF8.GetBytes(fault ?? ""))));
        }

        (AdminHandler Handler, object Request)? asked = message switch
        {
            RelayedRequest { Status: { } request } => (ClusterHandlers.GetStatus, request),
            RelayedRequest { ListBlobs: { Max: <= PageRecordsMax } request } => (ReplicaHandlers.ListBlobs, request),
            RelayedRequest { GiveUp: { } request } => (ReplicaHandlers.GiveUp, request),
            _ => null,
        };
        try
        {
            if (asked is not { } known || !view.Node.Maps.Live.Current.IsDiskSet)
            {
                return null;
            }

            AdminResult result = await known.Handler.RunAsync(new AdminContext(Peer, view, token), known.Request);
            return await ToReportAsync(result, token);
        }
        catch (AdminException refused)
        {
            return await ToReportAsync(new AdminResult(refused.Error.Code, refused.Error), token);
        }
    }

    private static async Task<PeerReport> ToReportAsync(AdminResult result, CancellationToken token)
    {
        using var lines = new MemoryStream();
        if (result.Body is Download download)
        {
            await download.WriteAsync(lines, token);
        }

        byte[] body = result.Body switch
        {
            AdminError error => Encoding.UTF8.GetBytes(error.Message),
            NodeStatus status => status.ToJsonLine(),
            _ => lines.ToArray(),
        };
        return new PeerReport(PeerError.None, AdminJson.Write(new RelayedAnswer((int)result.Status, body)));
    }

    private async Task<byte[]?> TrySendAsync(AdminContext call, string? name, RelayedRequest request) =>
        ReferenceEquals(call.Caller, Peer) ? null : await TrySendAsync(name, request, call.Token);

    private async Task<byte[]?> TrySendAsync(string? name, RelayedRequest request, CancellationToken token)
    {
        ClusterView map = view.Node.Maps.Live.Current;
        if (network is null || !map.IsDiskSet
            || map.Layout.HardwareLayout.Datacenters[0].DataNodes.Select(n => new DataNodeId(n.Hostname, n.Port))
                .Except(view.Node.StorageNodes.Select(own => own.Id))
                .Where(id => id.ToString() == name).ToList() is not [var node])
        {
            return null;
        }

        PeerReport report = await network.AuditAsync(node, AdminJson.Write(request), token);
        if (report.Error != PeerError.None
            || AdminJson.TryRead(report.Json.Span, typeof(RelayedAnswer)) is not RelayedAnswer answer)
        {
            throw new AdminException(AdminError.Unavailable(report.Error == PeerError.BadRequest
                ? $"{node} runs an earlier release, which takes this request only at its own admin listener"
                : $"{node} does not answer"));
        }

        return answer.Code == (int)AdminStatus.Ok
            ? answer.Body
            : throw new AdminException(new((AdminStatus)answer.Code, Encoding.UTF8.GetString(answer.Body)));
    }
}
