using Ambry.Metadata;
using Ambry.Objects.Consistency;
using Ambry.Protocol;
using Ambry.Router;
using Microsoft.Extensions.Logging;

namespace Ambry.Objects;

/// <summary>Log messages of the object layer; event ids 6000 to 6999.</summary>
internal static partial class Log
{
    [LoggerMessage(6000, LogLevel.Error, "The blob {Blob} of a live key cannot be read: {Error}.")]
    public static partial void BlobUnreadable(ILogger logger, BlobId blob, RouterError error);

    [LoggerMessage(
        6001,
        LogLevel.Warning,
        "The blob {Blob} was not committed and could not be deleted ({Error}); it is left for the garbage scan.")]
    public static partial void BlobLeaked(ILogger logger, BlobId blob, RouterError error);

    [LoggerMessage(
        6002,
        LogLevel.Warning,
        "A reference of the blob {Blob} could not be released ({Error}); it is left for the garbage scan.")]
    public static partial void ReferenceLeaked(ILogger logger, BlobId blob, MetadataError error);

    [LoggerMessage(
        6003,
        LogLevel.Debug,
        "The blob {Blob} could not be deleted yet ({Error}); it stays in the garbage queue.")]
    public static partial void CollectionDeferred(ILogger logger, BlobId blob, RouterError error);

    [LoggerMessage(
        6004,
        LogLevel.Error,
        "The garbage queue of the shard {Shard} is not worked off as it should; it is tried again.")]
    public static partial void CollectionFailed(ILogger logger, int shard, Exception fault);

    [LoggerMessage(6005, LogLevel.Debug, "The garbage queue of the shard {Shard} still fails.")]
    public static partial void CollectionStillFails(ILogger logger, int shard, Exception fault);

    [LoggerMessage(
        6006,
        LogLevel.Warning,
        "The blob {Blob} took longer than {Limit} to write; it is not committed, as a garbage scan may delete it.")]
    public static partial void PutTookTooLong(ILogger logger, BlobId blob, TimeSpan limit);

    [LoggerMessage(
        6007,
        LogLevel.Error,
        "The blob {Blob} was committed after its deadline and may have been deleted: {Error}.")]
    public static partial void LateNameUnsafe(ILogger logger, BlobId blob, RouterError error);

    [LoggerMessage(
        6009, LogLevel.Information, "The upload {UploadId} of {InitiatedAt} was abandoned, and is aborted.")]
    public static partial void UploadAbandoned(ILogger logger, string uploadId, DateTimeOffset initiatedAt);

    [LoggerMessage(6100, LogLevel.Warning, "No replica of the partition {Partition} could be walked to its end.")]
    public static partial void PartitionSkipped(ILogger logger, PartitionId partition);

    [LoggerMessage(
        6101,
        LogLevel.Information,
        "A garbage scan looked at {Examined} blobs: {Orphans} without a reference, {Deleted} deleted; complete: "
        + "{Complete}.")]
    public static partial void GarbageScanned(
        ILogger logger, long examined, long orphans, long deleted, bool complete);

    [LoggerMessage(6102, LogLevel.Debug, "The blob {Blob} of {CreatedAt} had no reference and is deleted.")]
    public static partial void GarbageDeleted(ILogger logger, BlobId blob, DateTimeOffset createdAt);

    [LoggerMessage(6103, LogLevel.Warning, "The blob {Blob} has no reference and could not be deleted: {Error}.")]
    public static partial void GarbageNotDeleted(ILogger logger, BlobId blob, RouterError error);

    [LoggerMessage(6104, LogLevel.Information, "The blob {Blob} had a reference of a failed copy; released.")]
    public static partial void ReferenceReleased(ILogger logger, BlobId blob);

    [LoggerMessage(
        6105,
        LogLevel.Warning,
        "A shard did not answer: the references of failed copies are left for the next scan.")]
    public static partial void ReferencesUnknown(ILogger logger);

    [LoggerMessage(
        6010,
        LogLevel.Error,
        "A copy of the blob {Blob} was committed after its deadline and may have lost its content: {Error}. "
        + "Copy it again.")]
    public static partial void LateShareUnsafe(ILogger logger, BlobId blob, MetadataError error);

    [LoggerMessage(
        6110,
        LogLevel.Warning,
        "The metadata store was rebuilt from blobs: {Objects} objects in {Buckets} buckets; complete: {Complete}, "
        + "{Error}.")]
    public static partial void MetadataRebuilt(
        ILogger logger, long objects, int buckets, bool complete, RebuildError error);

    [LoggerMessage(
        6120, LogLevel.Information,
        "{Names} keys were compared with their blobs: {Faults} faults; complete: {Complete}.")]
    public static partial void MetadataVerified(ILogger logger, long names, long faults, bool complete);

    [LoggerMessage(
        6008,
        LogLevel.Debug,
        "The metadata store returned no identity ({Reason}); garbage scans will keep the blobs written now.")]
    public static partial void MetadataUnknown(ILogger logger, string reason);

    [LoggerMessage(6300, LogLevel.Warning, "The lifecycle pass of bucket {BucketId} stopped and will resume. {Reason}")]
    public static partial void LifecycleInterrupted(ILogger logger, ulong bucketId, string reason);

    [LoggerMessage(
        6800,
        LogLevel.Warning,
        "The system clock has jumped by {Jump}. Object locks accept the new time in a day, or after a restart.")]
    public static partial void ClockJumped(ILogger logger, TimeSpan jump);
}
