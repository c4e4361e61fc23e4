using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Identity.Ldap;

/// <summary>Log messages of the directory, ids 7600 to 7649.</summary>
internal static partial class Log
{
    [LoggerMessage(7600, LogLevel.Warning, "The LDAP directory is unusable, and nobody is removed: {Reason}")]
    public static partial void DirectoryUnusable(ILogger logger, PlainText reason);

    [LoggerMessage(7601, LogLevel.Information, "The LDAP directory answers again")]
    public static partial void DirectoryUsable(ILogger logger);

    [LoggerMessage(7602, LogLevel.Information, "{Dn} has left the LDAP directory; its sessions and keys are removed")]
    public static partial void PersonRemoved(ILogger logger, PlainText dn);

    [LoggerMessage(7603, LogLevel.Information, "{Dn} is absent from the LDAP directory; its keys are suspended")]
    public static partial void PersonSuspended(ILogger logger, PlainText dn);

    [LoggerMessage(7604, LogLevel.Information, "{Dn} is back in the LDAP directory; its keys work again")]
    public static partial void PersonResumed(ILogger logger, PlainText dn);
}
