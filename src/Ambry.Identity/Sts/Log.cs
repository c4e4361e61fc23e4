using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Identity.Sts;

/// <summary>Log messages of sessions and OIDC, ids 7500 to 7549.</summary>
internal static partial class Log
{
    /// <summary>Links the access key in later log lines to the identity behind it.</summary>
    [LoggerMessage(
        7500,
        LogLevel.Information,
        "{RequestId} issued session {AccessKey} for {Arn} to {Caller}, until {ExpiresAt:u}")]
    public static partial void SessionIssued(
        ILogger logger, string requestId, string accessKey, string arn, PlainText caller, DateTimeOffset expiresAt);

    [LoggerMessage(7501, LogLevel.Warning, "The keys of the OIDC provider {Issuer} cannot be fetched: {Reason}")]
    public static partial void IssuerUnavailable(ILogger logger, PlainText issuer, PlainText reason);

    [LoggerMessage(7502, LogLevel.Warning, "The UserInfo of the OIDC provider {Issuer} cannot be fetched: {Reason}")]
    public static partial void UserInfoUnavailable(ILogger logger, PlainText issuer, PlainText reason);
}
