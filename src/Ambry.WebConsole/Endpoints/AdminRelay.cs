using Ambry.Access;
using Ambry.Admin;
using Ambry.Admin.Api;
using Ambry.Admin.Dispatch;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Routing.Template;

namespace Ambry.WebConsole.Endpoints;

/// <summary>Runs an admin operation for an identity whose policies allow its action. Thread safe.</summary>
internal sealed class AdminRelay(AdminDispatcher dispatcher, ListedGateways listed, TimeProvider time)
{
    /// <summary>Names the gateway whose own requests, jobs or history a page asks for.</summary>
    public const string GatewayParameter = "gateway";

    /// <summary>
    /// The changes that pages make. The others, such as exporting keys or replacing the cluster map, need a token.
    /// </summary>
    private static readonly string[] Changes =
    [
        "POST /credentials", "POST /credentials/{key}/enable", "POST /credentials/{key}/disable",
        "DELETE /credentials/{key}", "POST /users", "DELETE /users/{id}", "POST /sessions/revoke",
        "POST /users/disable", "POST /users/enable", "POST /access/plan", "POST /access/apply",
        "POST /ldap/find", "POST /ldap/check", "POST /ldap/adopt", "POST /ldap/remove",
        "POST /usage/count", "POST /buckets/{name}/quota", "DELETE /buckets/{name}/quota",
        "POST /users/{name}/quota", "DELETE /users/{name}/quota", "POST /buckets/{bucket}/lifecycle/dry-run",
        "POST /buckets/{bucket}/cache-defaults", "POST /buckets/{bucket}/scan", "DELETE /buckets/{bucket}/scan",
        "POST /buckets/{bucket}/inventory/run", "POST /rate-limits", "DELETE /rate-limits",
        "POST /mapping/verify", "POST /mapping/backups/take", "POST /compact", "DELETE /jobs/{id}",
        "POST /mapping/lost/drop", "POST /backups/{name}/run", "POST /backups/{name}/verify",
        "POST /imports", "POST /imports/{name}/finish", "POST /imports/free", "POST /imports/confirm",
        "POST /tiers/flush", "POST /buckets/{bucket}/tier", "POST /feed/enable", "POST /targets/{name}",
        "POST /targets/{name}/retry", "POST /targets/{name}/skip", "POST /buckets/{bucket}/slashes",
        "DELETE /targets/{name}", "POST /targets/{name}/test", "POST /targets/{name}/replay",
        "POST /targets/{name}/resync", "POST /sites/verify", "POST /sites/repair", "POST /sites/promote",
        "POST /sites/peers/{name}/address", "POST /sites/peers/{name}/retry", "POST /sites/peers/{name}/give-up",
        "DELETE /sites/peers/{name}", "DELETE /sites/invitations/{name}", "POST /buckets/{name}/replication/confirm",
        "POST /undo/enable", "POST /undo/erase", "GET /undo/buckets", "POST /undo/buckets/{bucket}/restore",
        "POST /buckets/{bucket}/undo/retention",
        "POST /kms/keys/{name}/create", "POST /kms/keys/{name}/rotate", "POST /kms/keys/{name}/enable",
        "POST /kms/keys/{name}/disable", "POST /kms/keys/{name}/schedule-deletion",
        "POST /kms/keys/{name}/cancel-deletion",
    ];

    /// <summary>As often as the gateway authorizes its own streams again.</summary>
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(5);

    private (AdminOperation Operation, TemplateMatcher Matcher)[] Routes => field ??=
    [
        .. from operation in dispatcher.Operations
           where operation.Action.Right < OperatorRight.Operate || Changes.Contains(RouteOf(operation))
           select (operation, new TemplateMatcher(TemplateParser.Parse(operation.Template), [])),
    ];

    /// <summary>Returns routes such as "GET /usage".</summary>
    public IEnumerable<string> ListAllowed(ConsoleCall call) =>
        Routes.Select(route => route.Operation).Where(operation => Allows(call, operation)).Select(RouteOf).Order();

    /// <summary>Empty if no other gateway is known, or the caller may ask none.</summary>
    public IReadOnlyList<string> ListGateways(ConsoleCall call) =>
        !NodeRelay.OfOneProcess.Any(handler => Allows(call, handler.Operation)) ? []
        : listed.Names.Count > 0 ? listed.Names
        : call.Backend.Machines.ListMachines();

    public async Task CallAsync(ConsoleCall call, string path)
    {
        HttpRequest request = call.Http.Request;
        request.Path = new PathString(path);
        AdminOperation operation = Find(request);
        string name = call.Caller.Arn ?? call.Caller.Name;
        OperatorRight right = Allows(call, operation) ? operation.Action.Right : OperatorRight.None;
        string? gateway = NodeRelay.OfOneProcess.Any(handler => handler.Operation == operation)
            ? request.Query[GatewayParameter].FirstOrDefault()
            : null;
        if (gateway is not null && right != OperatorRight.None && listed.Names.Contains(gateway))
        {
            await listed.ForwardAsync(call, gateway);
            return;
        }

        bool isOperator = OperatorRules.Allows(call.Caller, operation.Action, call.Keys, call.State);
        Task<AdminResult> running = dispatcher.RunAsync(
            operation,
            new HttpExchange(call.Http, operation) { Machine = gateway },
            AdminAccess.ToOperator(name, right) with { Administrator = isOperator ? null : call.Caller },
            call.Origin.Address,
            call.Aborted);
        if (HttpMethods.IsGet(operation.Method))
        {
            await WatchAsync(call, operation, running);
        }

        if ((await running).Status == AdminStatus.Denied && !call.Http.Response.HasStarted)
        {
            throw new ConsoleException(StatusCodes.Status403Forbidden, $"{name} may not do {operation.Action.Name}.");
        }
    }

    private static string RouteOf(AdminOperation operation) => $"{operation.Method} {operation.Template}";

    private static bool Allows(ConsoleCall call, AdminOperation operation) =>
        OperatorRules.Allows(call.Caller, operation.Action, call.Keys, call.State)
        || MinioEquivalents.AllowOperation(call.Caller, RouteOf(operation), operation.Action, call.Keys, call.State);

    /// <summary>Cuts a trace or a feed off once its caller has lost the session or the right.</summary>
    private async Task WatchAsync(ConsoleCall call, AdminOperation operation, Task running)
    {
        do
        {
            await running.WaitAsync(CheckInterval, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        while (!running.IsCompleted && await IsStillAllowedAsync(call, operation));

        if (!running.IsCompleted)
        {
            call.Http.Abort();
        }
    }

    private async Task<bool> IsStillAllowedAsync(ConsoleCall call, AdminOperation operation)
    {
        try
        {
            var present = await call.Session.RefreshAsync(call.Backend, time.GetUtcNow(), CancellationToken.None);
            call.Session = present ?? call.Session;
            return present is not null && Allows(call, operation);
        }
        catch (IOException)
        {
            // An expired copy of the keys grants nothing.
            return false;
        }
    }

    private AdminOperation Find(HttpRequest request)
    {
        foreach ((AdminOperation operation, TemplateMatcher matcher) in Routes)
        {
            var values = new RouteValueDictionary();
            if (operation.Method == request.Method && matcher.TryMatch(request.Path, values))
            {
                request.RouteValues = values;
                return operation;
            }
        }

        throw new ConsoleException(StatusCodes.Status404NotFound, "The console does not offer this operation.");
    }
}
