using Ambry.Gateway;
using Microsoft.Extensions.Logging;

namespace Ambry.Host;

/// <content>Access control messages, ids 8600 to 8699.</content>
internal static partial class Log
{
    /// <summary>The audit line for an operator's change or read of secrets, in its own category.</summary>
    /// <param name="who">The name of the token.</param>
    /// <param name="request">Method and target.</param>
    /// <param name="what">Optional extra detail.</param>
    [LoggerMessage(8600, LogLevel.Information, "{Who} at {Address}: {Request} answered {Status}{What}")]
    public static partial void OperatorActed(
        ILogger logger, string who, string address, string request, int status, string what);

    [LoggerMessage(8601, LogLevel.Warning, "{Listener}: refused {Count} request(s) from {Address}: {Reason}")]
    public static partial void Refused(ILogger logger, string listener, long count, string address, Refusal reason);

    [LoggerMessage(8602, LogLevel.Information, "{Count} secrets of {File} are taken now.")]
    public static partial void SecretFileTaken(ILogger logger, int count, string file);

    [LoggerMessage(8603, LogLevel.Warning, "The secrets stay as they were: {Fault}")]
    public static partial void SecretFileKept(ILogger logger, string fault);
}
