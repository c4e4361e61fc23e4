using Microsoft.Extensions.Logging;

namespace Ambry.Identity.Iam;

internal static partial class Log
{
    [LoggerMessage(7550, LogLevel.Information, "{Caller} with key {AccessKey}: {Action} {Targets} ({RequestId})")]
    public static partial void IamChanged(
        ILogger logger, string caller, string accessKey, string action, string targets, string requestId);

    [LoggerMessage(7551, LogLevel.Information, "Access file '{File}' in account {Account}: {Verb} {Kind} {Name}")]
    public static partial void FileChanged(
        ILogger logger, string file, string account, string verb, string kind, string name);

    [LoggerMessage(7552, LogLevel.Warning, "The IAM entities of account {Account} cannot be read: {Reason}")]
    public static partial void AccountUnreadable(ILogger logger, string account, string reason);

    [LoggerMessage(7553, LogLevel.Information, "Import from {Source}: created {Kind} {Name}")]
    public static partial void EntityImported(ILogger logger, string source, string kind, string name);

    [LoggerMessage(7554, LogLevel.Warning, "A stored change of access applies here with the next refresh: {Reason}")]
    public static partial void OwnChangeUnread(ILogger logger, string reason);
}
