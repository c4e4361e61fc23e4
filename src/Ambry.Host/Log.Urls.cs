using Microsoft.Extensions.Logging;

namespace Ambry.Host;

/// <content>Presigned URLs.</content>
internal static partial class Log
{
    [LoggerMessage(
        8320,
        LogLevel.Warning,
        "A version 2 URL of access key {AccessKey} is valid until {Expiry:u}. Disabling the key revokes it, and "
        + "{Setting} bounds such URLs. More of them are not logged for an hour.")]
    public static partial void LongUrl(ILogger logger, string accessKey, DateTimeOffset expiry, string setting);
}
