using System.Collections.Frozen;
using System.Net;
using Ambry.Access;
using Ambry.Admin.Api;
using Microsoft.Extensions.Logging;

namespace Ambry.Admin;

/// <summary>
/// The only way to a handler, for every front end. It authorizes the caller, enforces the operation's timeout, turns
/// failures into errors and writes the audit line. Thread safe.
/// </summary>
internal sealed class AdminDispatcher(IEnumerable<AdminHandler> handlers, ProcessView process, ILoggerFactory logs)
{
    private readonly FrozenDictionary<AdminOperation, AdminHandler> _handlers =
        handlers.ToDictionary(handler => handler.Operation).ToFrozenDictionary();

    private readonly AuditLog _audit = new(logs);
    private readonly ILogger _logger = logs.CreateLogger("Ambry.Host.Admin");

    public IEnumerable<AdminOperation> Operations => _handlers.Keys;

    /// <summary>Runs an operation for a front end in this process. The caller then reads a download itself.</summary>
    /// <param name="address">The client's address, for the audit line.</param>
    public async Task<AdminResult<TResponse>> CallAsync<TRequest, TResponse>(
        AdminOperation<TRequest, TResponse> operation,
        TRequest request,
        Principal caller,
        IPAddress? address,
        CancellationToken token)
        where TRequest : class
        where TResponse : class
    {
        AdminResult result = await RunAsync(operation, new LocalExchange(operation, request), caller, address, token);
        return result as AdminResult<TResponse> ?? new AdminResult<TResponse>(result.Error!);
    }

    /// <summary>Returns <see cref="AdminStatus.Denied"/> without using the exchange, or the delivered result.</summary>
    public async Task<AdminResult> RunAsync(
        AdminOperation operation,
        IAdminExchange exchange,
        Principal caller,
        IPAddress? address,
        CancellationToken token)
    {
        var recorder = new AdminRecorder(process, operation, exchange, caller, address);
        if (AccessRules.DecideOperation(caller, operation.Action).Grant is null)
        {
            recorder.Note(AdminStatus.Denied, note: null);
            return ToResult(new AdminError(AdminStatus.Denied, $"'{caller.Name}' may not do {operation.Action.Name}"));
        }

        using var limit = new CancellationTokenSource(operation.Timeout, process.Time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, token);
        var call = new AdminContext(caller, process, stop.Token);
        AdminResult result = await AnswerAsync(_handlers[operation], exchange, call);
        if (operation.Action.Right == OperatorRight.Operate)
        {
            process.Activity?.Note();
            bool isCutOff = call.IsCutOff || token.IsCancellationRequested;
            _audit.Note(caller, address, exchange.Request, (int)result.Status, call.Note, isCutOff);
            recorder.Note(result.Status, call.Note);
        }

        return result;
    }

    private static AdminResult ToResult(AdminError error) => new(error.Code, error);

    private async Task<AdminResult> AnswerAsync(AdminHandler handler, IAdminExchange exchange, AdminContext call)
    {
        AdminResult? result = null;
        try
        {
            object request = await exchange.ReadAsync(call.Token);
            result = request is AdminError malformed ? ToResult(malformed)
                : exchange.Machine is { } name ? await process.Monitor.Relay.RunAtAsync(name, handler, call, request)
                : await handler.RunAsync(call, request);
            await exchange.WriteAsync(result, call.Token);
            return result;
        }
        catch (Exception fault)
        {
            AdminError error = fault switch
            {
                AdminException refusal => refusal.Error,
                OperationCanceledException when call.Token.IsCancellationRequested =>
                    new AdminError(AdminStatus.TimedOut, "it took too long"),
                IOException when result is null => LogOutage(handler.Operation, fault),
                _ => LogFailure(handler.Operation, fault),
            };
            call.IsCutOff = !await exchange.TryFailAsync(error);
            return call.IsCutOff && result is not null ? result : ToResult(error);
        }
    }

    private AdminError LogOutage(AdminOperation operation, Exception fault)
    {
        Log.AdminUnavailable(_logger, operation.Method, operation.Template, fault.Message);
        return AdminError.Unavailable(fault.Message);
    }

    private AdminError LogFailure(AdminOperation operation, Exception fault)
    {
        Log.AdminFailed(_logger, operation.Method, operation.Template, fault);
        return new AdminError(AdminStatus.Failed, "failed; see the log");
    }

    /// <summary>The caller has the request as a record, and takes the result from the return value.</summary>
    private sealed class LocalExchange(AdminOperation operation, object request) : IAdminExchange
    {
        public string Request => $"{operation.Method} {RequestCodec.Encode(operation, request).Target}";

        public Task<object> ReadAsync(CancellationToken token) => Task.FromResult(request);

        public Task WriteAsync(AdminResult result, CancellationToken token) => Task.CompletedTask;

        public Task<bool> TryFailAsync(AdminError error) => Task.FromResult(true);
    }
}
