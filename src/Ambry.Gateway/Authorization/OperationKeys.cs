using Ambry.Access;
using Ambry.Gateway.Inventory;
using Ambry.Gateway.Operations;
using Ambry.Gateway.Pipeline;
using Ambry.S3.Conditions;
using Ambry.S3.Locks;
using Ambry.S3.Tags;
using Ambry.S3.Xml;
using static Ambry.S3.Operations.S3OperationKind;

namespace Ambry.Gateway.Authorization;

/// <summary>
/// The condition keys that come from the arguments of an operation. A key has a value only if the operation obeys the
/// argument; otherwise a client could satisfy a condition with a header that has no effect. Not thread safe.
/// </summary>
internal sealed class OperationKeys(OperationCall call, TimeProvider time)
{
    private const string Prefix = "s3:";

    private ReadOnlyMemory<byte> Document => call.Prefetched?.Document ?? default;

    private CreateBucketConfiguration? Configuration => field ??=
        call.Operation.Kind == CreateBucket && !Document.IsEmpty ? CreateBucketConfiguration.Parse(Document) : null;

    private IReadOnlyList<KeyValuePair<string, string>>? BucketTags => field ??=
        call.Operation.Kind == TagResource ? ResourceTags.ParseAdded(Document) : Configuration?.Tags;

    private IReadOnlyList<KeyValuePair<string, string>> Tags => field ??= call.Operation.Kind switch
    {
        PutObject or CreateMultipartUpload => ObjectTags.Read(call),
        PostObject => ObjectTags.ReadForm(call, call.Upload.Form),
        CopyObject => ObjectTags.ReadReplacement(call) ?? [],
        PutObjectTagging => ObjectTags.ReadDocument(Document),
        _ => [],
    };

    private IReadOnlyDictionary<string, string> LockFields => field ??= call.Operation.Kind == PutObjectRetention
        ? EventHolds.ParseRetention(Document)
        : FlatDocument.Parse(Document, "LegalHold");

    /// <summary>Whether the request sets the attributes of a new object.</summary>
    public static bool IsUpload(OperationCall call) =>
        call.Operation.Kind is PutObject or PostObject or CopyObject or CreateMultipartUpload;

    /// <summary>
    /// Whether the body is read before the decision: it holds condition keys, or a slow body would let the ACL that
    /// decided become outdated.
    /// </summary>
    public static bool NeedsDocument(OperationCall call) => call.Operation.Kind
        is CreateBucket or PutObjectTagging or PutObjectRetention or PutObjectLegalHold or PutObjectAcl or PutBucketAcl
        or PutBucketInventoryConfiguration or TagResource;

    public ConditionValue Find(ConditionKey key) => (key.Name, call.Operation.Kind) switch
    {
        ("s3:prefix" or "s3:delimiter", ListObjects or ListObjectsV2 or ListObjectVersions) =>
            call.Target.Query[key.Name[Prefix.Length..]],
        ("s3:prefix", ListenBucketNotification or ListenNotification) => call.Target.Query["prefix"],
        ("s3:max-keys", ListObjects or ListObjectsV2 or ListObjectVersions) => call.Parameter("max-keys"),
        ("s3:if-match", PutObject or PostObject or CopyObject or CompleteMultipartUpload or RenameObject
            or DeleteObject) => Header(key)?.Trim('"'),
        ("s3:if-none-match", PutObject or PostObject or CopyObject or CompleteMultipartUpload or RenameObject) =>
            Header(key) == "*" ? "*" : null,
        ("s3:objectcreationoperation", var kind) => kind is not (CreateMultipartUpload or UploadPart or UploadPartCopy),
        ("s3:x-amz-copy-source", CopyObject or UploadPartCopy) => Source(),
        ("s3:x-amz-metadata-directive", CopyObject) => Header(key),
        ("s3:x-amz-object-ownership" or "s3:x-amz-bucket-namespace", CreateBucket) => Header(key),
        ("s3:locationconstraint", CreateBucket) => Configuration?.LocationConstraint,
        ("aws:requesttag/", _) => key.FindTag(BucketTags),
        ("aws:tagkeys", UntagResource) => ResourceTags.ParseRemoved(call.Target.Query),
        ("aws:tagkeys", _) => BucketTags?.Select(tag => tag.Key).ToArray(),
        ("s3:inventoryaccessibleoptionalfields", PutBucketInventoryConfiguration) =>
            InventoryConfiguration.Parse(Document).Fields.ToArray(),
        _ => FindAttribute(key),
    };

    /// <summary>The tags and the lock that the request names.</summary>
    private ConditionValue FindAttribute(ConditionKey key) => key.Name switch
    {
        "s3:requestobjecttag/" => key.FindTag(Tags),
        "s3:requestobjecttagkeys" => Tags.Select(tag => tag.Key).ToArray(),
        "s3:object-lock-mode" => OfLock("mode", "Mode"),
        "s3:object-lock-legal-hold" => OfLock("legal-hold", "Status"),
        "s3:object-lock-retain-until-date" => RetainUntil(),
        "s3:object-lock-remaining-retention-days" =>
            RetainUntil() - time.GetUtcNow() is { } left ? Math.Ceiling(left.TotalDays).ToString("0") : null,
        _ => default(ConditionValue),
    };

    private string? Header(ConditionKey key) => call.Header(key.Name[Prefix.Length..])?.Trim();

    private string? OfLock(string header, string element) =>
        call.Operation.Kind is PutObjectRetention or PutObjectLegalHold ? LockFields.GetValueOrDefault(element)
        : IsUpload(call) ? call.Header("x-amz-object-lock-" + header)?.Trim()
        : null;

    private DateTimeOffset? RetainUntil() => LockValues.ParseDate(OfLock("retain-until-date", "RetainUntilDate"));

    /// <summary>The decoded source, so that another spelling of the header cannot evade a condition.</summary>
    private string Source()
    {
        var source = CopySource.Parse(call.Header(CopySource.HeaderName) ?? "");
        return $"{source.Bucket}/{source.KeyText}";
    }
}
