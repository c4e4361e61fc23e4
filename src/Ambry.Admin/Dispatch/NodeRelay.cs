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
    /// <summary>In Base64 it fits into one frame.</summary>
    public const int AnswerBytesMax = 5 * 1024 * 1024;

    /// <summary>Longer than a page of the access log takes, and shorter than the lease of a trace.</summary>
    public static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(8);

    /// <summary>The operations on state that each process has for itself.</summary>
    public static readonly AdminHandler[] OfOneProcess =
    [
        ActivityHandlers.Trace, ActivityHandlers.Top, ActivityHandlers.Search, StatusHandlers.GetHistory,
        JobHandlers.Get, JobHandlers.List, JobHandlers.Cancel, JobHandlers.ListWorkers,
    ];

    /// <summary>A page fits into one frame.</summary>
    private const int PageRecordsMax = 1024;

    /// <summary>At most 128 MiB, which a busy disk reads within the peer's time limit.</summary>
    private const int PageRecordsWithContentMax = 32;

    private static readonly Principal Peer = new(PrincipalKind.Operator, "", "peer");

    /// <summary>Empty unless this is a cluster from URLs, whose machines are all gateways.</summary>
    public IReadOnlyList<string> ListMachines() => [.. NodesByMachine().Select(machine => machine.Key)];

    /// <summary>Runs one of <see cref="OfOneProcess"/>. A machine answers at any of its disks that work.</summary>
    public async Task<AdminResult> RunAtAsync(string machine, AdminHandler handler, AdminContext call, object request)
    {
        DataNodeId[] nodes = [.. NodesByMachine()[machine]];
        if (view.Node.StorageNodes.Any(own => nodes.Contains(own.Id)))
        {
            return await handler.RunAsync(call, request);
        }

        byte[] fields = request is NoRequest ? [] : AdminJson.Write(request);
        byte[] json =
            AdminJson.Write(new RelayedRequest { Operation = new($"{handler.Operation}", fields, call.Caller.Name) });
        PeerReport report = await AskAnyAsync(nodes, json, call.Token);
        RelayedAnswer answer = ReadAnswer(machine, report);
        return new AdminResult(
            (AdminStatus)answer.Code,
            handler.Operation.ResponseType == typeof(TextLine)
                ? new TextLine(Encoding.UTF8.GetString(answer.Body))
                : Download.Of(answer.Body));
    }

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
            RelayedRequest { Operation: { } operation } => Decode(operation),
            _ => null,
        };
        try
        {
            if (asked is not { } known || !view.Node.Maps.Live.Current.IsDiskSet)
            {
                return null;
            }

            Principal who = message is RelayedRequest { Operation.Caller: { } name } ? Peer with { Name = name } : Peer;
            AdminResult result = await known.Handler.RunAsync(new AdminContext(who, view, token), known.Request);
            return await ToReportAsync(result, token);
        }
        catch (AdminException refused)
        {
            return await ToReportAsync(new AdminResult(refused.Error.Code, refused.Error), token);
        }
    }

    private static (AdminHandler, object)? Decode(RelayedOperation asked) =>
        Array.Find(OfOneProcess, one => $"{one.Operation}" == asked.Route) is { Operation.RequestType: var type } known
        && (type == typeof(NoRequest) ? new NoRequest() : AdminJson.TryRead(asked.Request, type)) is { } request
            ? (known, request)
            : null;

    /// <exception cref="AdminException">The other machine refused the request, or did not answer.</exception>
    private static RelayedAnswer ReadAnswer(string name, PeerReport report)
    {
        if (report.Error != PeerError.None
            || AdminJson.TryRead(report.Json.Span, typeof(RelayedAnswer)) is not RelayedAnswer answer)
        {
            throw new AdminException(AdminError.Unavailable(report.Error == PeerError.BadRequest
                ? $"{name} runs an earlier release, which takes this request only at its own admin listener"
                : $"{name} does not answer"));
        }

        return (AdminStatus)answer.Code is AdminStatus.Ok or AdminStatus.Accepted
            ? answer
            : throw new AdminException(new((AdminStatus)answer.Code, Encoding.UTF8.GetString(answer.Body)));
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
            TextLine line => Encoding.UTF8.GetBytes(line.Text),
            Download => lines.ToArray(),
            var response => AdminJson.Write(response),
        };
        RelayedAnswer answer = body.Length > AnswerBytesMax
            ? new((int)AdminStatus.TooLarge, [.. "the answer is too long; narrow the filter"u8])
            : new((int)result.Status, body);
        return new PeerReport(PeerError.None, AdminJson.Write(answer));
    }

    private ILookup<string, DataNodeId> NodesByMachine()
    {
        ClusterView map = view.Node.Maps.Live.Current;
        return map.Layout.HardwareLayout.Datacenters[0].DataNodes.Where(_ => network is not null && map.IsDiskSet)
            .ToLookup(
                node => node.MachineId is "" ? node.Hostname : node.MachineId,
                node => new DataNodeId(node.Hostname, node.Port));
    }

    private async Task<PeerReport> AskAnyAsync(DataNodeId[] nodes, byte[] json, CancellationToken token)
    {
        using var limit = new CancellationTokenSource(AnswerLimit, view.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(token, limit.Token);
        var report = new PeerReport(PeerError.Unreachable);
        try
        {
            for (int i = 0; i < nodes.Length && report.Error is not (PeerError.None or PeerError.BadRequest); i++)
            {
                report = await network!.AuditAsync(nodes[i], json, either.Token);
            }

            return report;
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            return report;
        }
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

        return ReadAnswer($"{node}", await network.AuditAsync(node, AdminJson.Write(request), token)).Body;
    }
}
