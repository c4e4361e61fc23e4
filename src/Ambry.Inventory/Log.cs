using Microsoft.Extensions.Logging;

namespace Ambry.Inventory;

/// <summary>Log messages of the inventory worker; event ids from the block 8000 to 8499.</summary>
internal static partial class Log
{
    [LoggerMessage(8395, LogLevel.Warning, "An inventory report of bucket {BucketId} was not written: {Fault}")]
    public static partial void InventoryNotWritten(ILogger logger, string bucketId, string fault);
}
