using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.WebConsole;

/// <summary>Log messages of the console; event ids from 8800.</summary>
internal static partial class Log
{
    [LoggerMessage(8800, LogLevel.Error, "A request of the console failed.")]
    public static partial void RequestFailed(ILogger logger, Exception fault);

    [LoggerMessage(8801, LogLevel.Information, "{Principal} at {Address} signed in to the console with {AccessKey}")]
    public static partial void SignedIn(ILogger logger, string principal, string address, string accessKey);

    [LoggerMessage(8802, LogLevel.Warning, "A sign-in to the console from {Address} failed: {Cause}")]
    public static partial void SignInFailed(ILogger logger, string address, string cause);

    [LoggerMessage(EventId = 8820, Level = LogLevel.Warning, Message = "A sign-in goes on without UserInfo: {Cause}")]
    public static partial void UserInfoUnused(ILogger logger, string cause);

    [LoggerMessage(8830, LogLevel.Information, "{Principal} made the share link {AccessKey} until {End:u} for {Path}")]
    public static partial void LinkCreated(
        ILogger logger, string principal, string accessKey, DateTimeOffset end, PlainText path);

    [LoggerMessage(8831, LogLevel.Information, "{Principal} revoked {Links}")]
    public static partial void LinkRevoked(ILogger logger, string principal, string links);
}
