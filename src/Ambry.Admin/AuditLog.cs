using Microsoft.Extensions.Logging;

namespace Ambry.Admin;

/// <summary>
/// Logs every operator change and every read of secrets, with caller, address, request and result. Thread safe.
/// </summary>
internal sealed class AuditLog(ILoggerFactory logs)
{
    public const string Category = "Ambry.Audit";

    /// <summary>Audit lines are written regardless of the configured log level.</summary>
    public const LogLevel Level = LogLevel.Information;

    private readonly ILogger _logger = logs.CreateLogger(Category);

    public void Note(AdminCall call)
    {
        var (request, response) = (call.Context.Request, call.Context.Response);
        string what = call.Note is { } note ? $": {note}" : "";
        string end = call.Context.RequestAborted.IsCancellationRequested ? ", cut off" : "";
        Log.OperatorActed(
            _logger,
            call.Caller.Name,
            call.Context.Connection.RemoteIpAddress?.ToString() ?? "an unknown address",
            $"{request.Method} {request.Path.ToUriComponent()}{request.QueryString.Value}",
            response.StatusCode,
            what + end);
    }
}
