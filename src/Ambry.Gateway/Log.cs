using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Gateway;

/// <summary>Log messages of the S3 gateway, ids 7000 to 7999.</summary>
internal static partial class Log
{
    /// <summary>One line per request.</summary>
    /// <param name="accessKey">The caller's access key; the secret is never logged.</param>
    /// <param name="target">The path as sent. It contains bucket and key, so it is logged at Debug only.</param>
    [LoggerMessage(
        EventId = 7000,
        Message = "{RequestId} {AccessKey} {Operation} answered {Status} {ErrorCode} in {Milliseconds:0.0} ms, "
            + "{BytesIn} bytes in, {BytesOut} out {Target}")]
    public static partial void RequestFinished(
        ILogger logger,
        LogLevel level,
        string requestId,
        string accessKey,
        string operation,
        int status,
        string errorCode,
        double milliseconds,
        long bytesIn,
        long bytesOut,
        string target);

    [LoggerMessage(7001, LogLevel.Error, "{RequestId} {Operation} failed for a reason of our own")]
    public static partial void InternalError(ILogger logger, Exception exception, string requestId, string operation);

    [LoggerMessage(7002, LogLevel.Warning, "{RequestId} {Operation} was cut off after {Bytes} bytes of its answer")]
    public static partial void ResponseAborted(
        ILogger logger, Exception exception, string requestId, string operation, long bytes);

    [LoggerMessage(7003, LogLevel.Debug, "{RequestId} {Operation}: the client went away")]
    public static partial void ClientGone(ILogger logger, string requestId, string operation);

    [LoggerMessage(7004, LogLevel.Warning, "{RequestId} {Operation} cannot be answered now: {Reason}")]
    public static partial void Unavailable(ILogger logger, string requestId, string operation, string reason);

    /// <param name="accessKey">The claimed key: untrusted input.</param>
    [LoggerMessage(7005, LogLevel.Warning, "Refused {Address}, which claimed access key {AccessKey}: {Reason}")]
    public static partial void ProofRefused(ILogger logger, PlainText accessKey, string address, string reason);

    [LoggerMessage(
        7006, LogLevel.Warning, "Refused {Address} {Count} times more, for access key {AccessKey}: {Reason}")]
    public static partial void ProofRefusedAgain(
        ILogger logger, long count, PlainText accessKey, string address, string reason);

    [LoggerMessage(
        7007, LogLevel.Warning, "Refused {Count} more requests without a valid proof, of other keys or clients")]
    public static partial void OtherProofsRefused(ILogger logger, long count);

    [LoggerMessage(
        7008,
        LogLevel.Warning,
        "A client uses MinIO's default keys, but the root keys are random. To accept those public keys, set "
        + "MINIO_ROOT_USER=minioadmin and MINIO_ROOT_PASSWORD=minioadmin.")]
    public static partial void DefaultKeyUnknown(ILogger logger);

    [LoggerMessage(
        7010,
        LogLevel.Warning,
        "{Address} forwards requests, but s3.trustedProxies does not list it. Policies, logs and the limit on sign-ins "
            + "take all its clients for that one address. If it is your proxy, list it.")]
    public static partial void UnlistedProxy(ILogger logger, string address);

    [LoggerMessage(
        7100, LogLevel.Information, "{RequestId} {AccessKey} at {Address} changed access with {Operation} on {Target}")]
    public static partial void AccessChanged(
        ILogger logger, string requestId, string accessKey, string address, string operation, PlainText target);

    [LoggerMessage(
        7102,
        LogLevel.Information,
        "{RequestId} {AccessKey} at {Address} bypassed governance retention with {Operation} on {Target}")]
    public static partial void RetentionBypassed(
        ILogger logger, string requestId, string accessKey, string address, string operation, PlainText target);

    [LoggerMessage(
        7103, LogLevel.Information, "{RequestId} {AccessKey} at {Address} lifted the legal hold on {Target}")]
    public static partial void HoldLifted(
        ILogger logger, string requestId, string accessKey, string address, PlainText target);

    [LoggerMessage(
        7101,
        LogLevel.Error,
        "The policy of bucket {BucketId} is unreadable and denies all requests until its owner replaces or deletes it")]
    public static partial void PolicyUnreadable(ILogger logger, ulong bucketId);

    [LoggerMessage(
        7040,
        LogLevel.Warning,
        "The server access log of {Bucket} was not delivered to {Target}: {Error}. The target must exist and allow "
            + "s3:PutObject to the service logging.s3.amazonaws.com.")]
    public static partial void BucketLogRefused(ILogger logger, string bucket, string? target, string error);

    [LoggerMessage(7041, LogLevel.Warning, "The last server access logs were not delivered: {Fault}")]
    public static partial void BucketLogsNotFlushed(ILogger logger, string fault);

    [LoggerMessage(7060, LogLevel.Warning, "The scanner {Scanner} is unavailable: {Fault}")]
    public static partial void ScannerUnavailable(ILogger logger, string scanner, string fault);

    [LoggerMessage(7061, LogLevel.Information, "The scanner {Scanner} is available again")]
    public static partial void ScannerBack(ILogger logger, string scanner);

    [LoggerMessage(7062, LogLevel.Information, "{RequestId}: the scanner {Scanner} rejected the content: {Finding}")]
    public static partial void ContentRejected(ILogger logger, string requestId, string scanner, string finding);

    [LoggerMessage(7063, LogLevel.Information, "{RequestId} passes without a verdict of {Scanner}: {Reason}")]
    public static partial void AcceptedUnscanned(ILogger logger, string requestId, string scanner, string reason);

    [LoggerMessage(7064, LogLevel.Error, "The scanner {Scanner} is broken: {Defect}")]
    public static partial void ScannerBroken(ILogger logger, string scanner, string defect);
}
