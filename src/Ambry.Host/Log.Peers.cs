using Microsoft.Extensions.Logging;

namespace Ambry.Host;

/// <summary>Peer authentication messages; event ids 8060 to 8079.</summary>
internal static partial class Log
{
    [LoggerMessage(
        8060,
        LogLevel.Warning,
        "Anybody who reaches {Address} can read, change and delete everything in this cluster: no proof is asked for "
        + "there. Give every process a cluster secret ('ambryctl cluster secret'), or peerTls.")]
    public static partial void PeersUnproven(ILogger logger, string address);

    [LoggerMessage(8061, LogLevel.Information, "{File} was reloaded.")]
    public static partial void FileTaken(ILogger logger, string file);

    [LoggerMessage(8062, LogLevel.Warning, "The previous content stays in force: {Fault}")]
    public static partial void FileKept(ILogger logger, string fault);

    [LoggerMessage(8063, LogLevel.Warning, "{File} can be read by every user of this machine: chmod 600.")]
    public static partial void SecretReadable(ILogger logger, string file);

    [LoggerMessage(8064, LogLevel.Information, "The access file {File} was applied with {Count} change(s).")]
    public static partial void AccessFileApplied(ILogger logger, string file, int count);
}
