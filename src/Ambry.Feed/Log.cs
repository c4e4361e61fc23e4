using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Feed;

/// <summary>Log messages of the feed's consumers, ids 9000 to 9099.</summary>
internal static partial class Log
{
    [LoggerMessage(
        EventId = 9000, Level = LogLevel.Warning, Message = "The target {Target} fails, and is tried again: {Fault}")]
    public static partial void TargetFails(ILogger logger, string target, string fault);

    [LoggerMessage(EventId = 9001, Level = LogLevel.Information, Message = "The target {Target} works again.")]
    public static partial void TargetWorks(ILogger logger, string target);

    [LoggerMessage(EventId = 9050, Level = LogLevel.Warning, Message = "The target {Target} drops events: {Cause}")]
    public static partial void EventUnreceived(ILogger logger, string target, string cause);

    [LoggerMessage(
        EventId = 9051,
        Level = LogLevel.Warning,
        Message = "The notification rules of {Bucket} name events that this store never sends: {Events}")]
    public static partial void EventsUnsent(ILogger logger, string bucket, string events);

    [LoggerMessage(
        EventId = 9002,
        Level = LogLevel.Error,
        Message = "The feed has overtaken the target {Target}: it misses the records of shard {Shard} after sequencer "
            + "{After:X16} up to {Last:X16}. Raise feed.bytesMax to outlast such an outage.")]
    public static partial void TargetOverrun(ILogger logger, string target, int shard, ulong after, ulong last);

    [LoggerMessage(
        EventId = 9003, Level = LogLevel.Warning, Message = "The target {Target} pauses in shard {Shard}: {Fault}")]
    public static partial void ReaderPauses(ILogger logger, string target, int shard, string fault);

    [LoggerMessage(
        EventId = 9004,
        Level = LogLevel.Error,
        Message = "{Count} changes of the handle API are not in the feed, because the metadata store was unavailable.")]
    public static partial void BlobChangesLost(ILogger logger, long count);

    [LoggerMessage(
        EventId = 9010,
        Level = LogLevel.Warning,
        Message = "The target {Target} does not take {Item}, which is tried again: {Cause}")]
    public static partial void ItemFails(ILogger logger, string target, PlainText item, PlainText cause);

    [LoggerMessage(
        EventId = 9011,
        Level = LogLevel.Warning,
        Message = "The target {Target} rejects {Item}, which is set aside; see 'ambryctl target items': {Cause}")]
    public static partial void ItemSetAside(ILogger logger, string target, PlainText item, PlainText cause);

    [LoggerMessage(
        EventId = 9012, Level = LogLevel.Warning, Message = "An operator has skipped {Item} for the target {Target}.")]
    public static partial void ItemSkipped(ILogger logger, PlainText item, string target);

    [LoggerMessage(
        EventId = 9030,
        Level = LogLevel.Warning,
        Message = "Locked versions of {Bucket} cannot arrive at {Target}, whose bucket has no object lock.")]
    public static partial void DestinationLacksLock(ILogger logger, string bucket, string target);
}
