using System.Text;
using Ambry.Access;
using Ambry.Access.Records;
using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Objects.Lifecycle;
using Ambry.S3.Auth;
using Ambry.S3.Conditions;
using Ambry.S3.Errors;
using Ambry.S3.Operations;
using Ambry.S3.Requests;
using Ambry.S3.Xml;
using static Ambry.S3.Operations.S3OperationKind;

namespace Ambry.Gateway.AccessLogs;

/// <summary>
/// Turns a gateway's finished work into records for the access log and for bucket logs. It allocates nothing for a
/// request that neither of them wants. Thread safe.
/// </summary>
internal sealed class AccessRecorder(
    GatewayOptions options, TrafficMetrics traffic, BucketLogs bucketLogs, TimeProvider time)
{
    private readonly IAccessSink? _sink = options.AccessLog;

    /// <summary>After a fault or a disconnection, an authorized change may have taken effect.</summary>
    /// <param name="ofSuccess">The category that the request has if it takes effect.</param>
    public static AccessCategory Classify(AccessCategory ofSuccess, bool isAuthorized, int status) =>
        isAuthorized && status is < 400 or >= AccessRecord.ClientGoneStatus ? ofSuccess
        : ofSuccess is AccessCategory.Requests or AccessCategory.Writes ? AccessCategory.Requests
        : AccessCategory.Refused;

    public void NoteFinished(S3Call call, TimeSpan elapsed)
    {
        var status = call.IsClientGone ? AccessRecord.ClientGoneStatus : call.Http.Response.StatusCode;
        var account = call.KnownAuthentication?.Principal.AccountNumber;
        traffic.Add(call.FoundBucket?.Name, account, status, call.Body?.Position ?? 0, call.BytesSent);

        // A bulk delete succeeds even if every key is refused. Its keys have records of their own.
        var category = call.KnownOperation is { Kind: DeleteObjects }
            ? (status >= 400 ? AccessCategory.Refused : AccessCategory.Requests)
            : Classify(CategoryOf(call), call.AuthorizedAt is not null, status);
        var source = call.KnownSource?.Target.Bucket;
        if (!IsWanted(category, call.FoundBucket) && !BucketLogs.IsOn(source))
        {
            return;
        }

        var record = AddSource(Describe(call, status, elapsed), call);
        if (BucketLogs.IsOn(source))
        {
            bucketLogs.Add(source, BucketLogLine.OfSource(source.Owner, record, call), record.Time);
        }

        Publish(category, record, call.FoundBucket, call);
    }

    /// <summary>Records one key of DeleteObjects at once, because the request may never finish.</summary>
    public void NoteDeleted(S3Call call, XmlDeleted item, int status)
    {
        var category = Classify(AccessCategory.Deletions, isAuthorized: true, status);
        if (IsWanted(category, call.FoundBucket))
        {
            var record = Describe(call, status, TimeSpan.Zero) with
            {
                Error = item.Code,
                Key = Encoding.UTF8.GetString(item.Key.Span[..Math.Min(item.Key.Length, S3Target.KeyLengthMaxBytes)]),
                VersionId = item.MarkerVersionId ?? AccessRecord.Cut(item.VersionId),
                IsDeleteMarker = item.MarkerVersionId is not null,
                IsItem = true,
                BytesIn = 0,
            };
            Publish(category, record, call.FoundBucket, call);
        }
    }

    /// <summary>Records one object that a forced deletion removed, or that an archive's upload wrote.</summary>
    public void NoteItem(S3Call call, OperationCall item, string? versionId, S3Error? error)
    {
        int status = error?.Status ?? (call.IsUpload ? 200 : 204);
        var category = Classify(call.IsUpload ? CategoryOf(call) : AccessCategory.Deletions, true, status);
        if (IsWanted(category, call.FoundBucket))
        {
            var record = Describe(call, status, TimeSpan.Zero) with
            {
                Operation = item.OperationName,
                Error = error?.Code,
                Key = item.Target.KeyText,
                VersionId = versionId,
                IsItem = true,
                BytesIn = 0,
            };
            Publish(category, record, call.FoundBucket, call);
        }
    }

    public void NoteExpired(BucketRecord bucket, DueItem item)
    {
        if (IsWanted(AccessCategory.Lifecycle, bucket))
        {
            var operation = item.Expiry is null ? "AbortMultipartUpload" : "DeleteObject";
            var record = new AccessRecord(time.GetUtcNow(), "lifecycle", operation, "lifecycle", Status: 204)
            {
                Bucket = bucket.Name,
                Key = item.Key.ToString(),
                VersionId = item.VersionId,
                IsDeleteMarker = item.Expiry?.Kind == ExpiryKind.LoneMarker,
                Detail = $"rule {item.RuleId}",
                IsItem = true,
            };
            Publish(AccessCategory.Lifecycle, record, bucket, call: null);
        }
    }

    private static AccessCategory CategoryOf(S3Call call) => call.KnownOperation switch
    {
        null or { Method: "GET" or "HEAD" or "OPTIONS" } or { State: not S3OperationState.Implemented } =>
            AccessCategory.Requests,
        { Kind: DeleteObject or RenameObject or AbortMultipartUpload } => AccessCategory.Deletions,
        { Kind: UploadPart or UploadPartCopy } => AccessCategory.Requests,
        { Kind: PutObject or PostObject or CopyObject or CreateMultipartUpload or CompleteMultipartUpload } =>
            MayReplaceOrGrant(call) ? AccessCategory.Writes : AccessCategory.Requests,
        _ => AccessCategory.Changes,
    };

    /// <summary>A commit does not report whether its key existed, so every write without versioning counts.</summary>
    private static bool MayReplaceOrGrant(S3Call call) => call is { AuthorizedAt: not null, FoundBucket: { } bucket }
        && (call.Access.HasAcls
            || (bucket.Versioning != VersioningMode.Enabled && call.Operation.Kind != CreateMultipartUpload));

    /// <summary>An unknown key is left out: it is often a secret that was entered in the wrong field.</summary>
    private static string? FindAccessKey(S3Call call) => call.KnownAuthentication?.Credential?.AccessKey
        ?? (call.ErrorCode == S3Errors.SignatureDoesNotMatch.Code && call.KnownOperation is not null
            ? ClaimedKey.Of(call.Request)
            : null);

    /// <summary>Parses the header again, so that a refused request has its source too.</summary>
    private static AccessRecord AddSource(AccessRecord record, S3Call call)
    {
        try
        {
            if (call.KnownOperation?.Kind == RenameObject)
            {
                var key = RenameSource.ParseKey(call.Header(RenameSource.HeaderName), call.BucketName);
                return record with { SourceBucket = record.Bucket, SourceKey = Encoding.UTF8.GetString(key.Span) };
            }

            if (call.KnownOperation?.Header != CopySource.HeaderName)
            {
                return record;
            }

            var source = CopySource.Parse(call.Header(CopySource.HeaderName) ?? "");
            return record with
            {
                SourceBucket = AccessRecord.Cut(source.Bucket),
                SourceKey = Encoding.UTF8.GetString(source.Key.Span),
                SourceVersionId = AccessRecord.Cut(call.AnsweredSourceVersionId ?? source.VersionId),
            };
        }
        catch (S3Exception)
        {
            // The request has failed for the same malformed header.
            return record;
        }
    }

    private bool IsWanted(AccessCategory category, BucketRecord? bucket) =>
        _sink?.Wants(category) == true || BucketLogs.IsOn(bucket);

    private void Publish(AccessCategory category, AccessRecord record, BucketRecord? bucket, S3Call? call)
    {
        if (BucketLogs.IsOn(bucket))
        {
            bucketLogs.Add(bucket, BucketLogLine.Of(bucket.Owner, record, call), record.Time);
        }

        _sink?.Add(category, record);
    }

    private AccessRecord Describe(S3Call call, int status, TimeSpan elapsed)
    {
        var (who, target) = (call.KnownAuthentication?.Principal ?? Principal.Anonymous, call.KnownTarget);
        return new AccessRecord(time.GetUtcNow(), "s3", call.OperationName, who.LogName, status)
        {
            Error = call.ErrorCode,
            Arn = who.Kind == PrincipalKind.Account ? null : who.Arn,
            Account = who.AccountNumber,
            AccessKey = FindAccessKey(call),
            Address = call.FindOrigin(options).Address?.ToString(),
            Method = AccessRecord.Cut(call.Http.Request.Method),
            Bucket = AccessRecord.Cut(target?.Bucket),
            Key = target is { IsObject: true } ? target.KeyText : null,
            VersionId = AccessRecord.Cut(call.AnsweredVersionId ?? target?.Query["versionId"]),
            IsDeleteMarker = call.AnsweredDeleteMarker,
            Detail = target is { IsObject: false } && AccessRecord.Cut(target.Query["prefix"]) is { } prefix
                ? $"prefix={prefix}"
                : null,
            BytesIn = call.Body?.Position ?? 0,
            BytesOut = call.BytesSent,
            Microseconds = elapsed.Ticks / TimeSpan.TicksPerMicrosecond,
            RequestId = call.Ids.RequestId,
            UserAgent = AccessRecord.Cut(call.FindTransportKey("aws:useragent")),
        };
    }
}
