using System.Net;
using Ambry.Access;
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

    public void Note(Principal caller, IPAddress? address, string request, int status, string? note, bool isCutOff) =>
        Log.OperatorActed(
            _logger,
            caller.Name,
            address?.ToString() ?? "an unknown address",
            request,
            status,
            (note is null ? "" : $": {note}") + (isCutOff ? ", cut off" : ""));
}
