using Ambry.Access;
using Ambry.Gateway.Operations;
using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.S3.Locks;
using Ambry.S3.Names;

namespace Ambry.Gateway.Authorization;

/// <summary>
/// The condition keys for the attributes of the version that a write stores, for one decision. Not thread safe.
/// </summary>
internal sealed class AttributeKeys(
    OperationCall call, AccessTarget target, RequestKeys request, GatewayOptions options)
{
    private const string Prefix = "s3:";

    private readonly Dictionary<string, ConditionValue> _found = [];

    /// <summary>An append behind existing content gets no defaults. Its second decision sees the object.</summary>
    private bool GetsDefaults => target.Stored is not null || !ObjectAppender.Extends(call);

    public static bool Has(string name) => name
        is "s3:x-amz-acl" or "s3:x-amz-grant-read" or "s3:x-amz-grant-write" or "s3:x-amz-grant-read-acp"
        or "s3:x-amz-grant-write-acp" or "s3:x-amz-grant-full-control" or "s3:x-amz-server-side-encryption"
        or "s3:x-amz-server-side-encryption-aws-kms-key-id" or "s3:x-amz-server-side-encryption-customer-algorithm"
        or "s3:x-amz-storage-class" or "s3:x-amz-website-redirect-location" or "s3:requestobjecttag/"
        or "s3:requestobjecttagkeys" or "s3:object-lock-mode" or "s3:object-lock-legal-hold"
        or "s3:object-lock-retain-until-date" or "s3:object-lock-remaining-retention-days";

    public ConditionValue Find(ConditionKey key)
    {
        if (target.Stored is { IsUnknown: true })
        {
            return ConditionValue.CheckedElsewhere;
        }

        if (!_found.TryGetValue(key.Name, out var value))
        {
            value = Compute(key, key.Name[Prefix.Length..]);
            if (key.Name != "s3:requestobjecttag/")
            {
                _found.Add(key.Name, value);
            }
        }

        return value;
    }

    /// <summary>The remaining days fall while an upload lasts, so only its creation judges them.</summary>
    private static ConditionValue OfLock(ObjectLock stored, string name) => (name, stored) switch
    {
        ("object-lock-legal-hold", { LegalHold: { } isOn }) => LockValues.FormatHold(isOn),
        ("object-lock-mode", { Retention: { } kept }) => LockValues.FormatMode(kept.IsCompliance),
        ("object-lock-retain-until-date", { Retention: { } kept }) => (DateTimeOffset?)kept.Until,
        ("object-lock-remaining-retention-days", { Retention: not null }) => ConditionValue.CheckedElsewhere,
        _ => default(ConditionValue),
    };

    private ConditionValue Compute(ConditionKey key, string name)
    {
        var tags = target.InheritedTags ?? target.Stored?.Tags;
        return name switch
        {
            "requestobjecttag/" when tags is not null => key.FindTag(tags),
            "requestobjecttagkeys" when tags is not null => tags.Select(tag => tag.Key).ToArray(),
            StorageClasses.HeaderName => ConditionValue.Of(OfClass()),
            WebsiteRedirect.HeaderName => target.Stored is { } stored
                ? stored.Headers.FirstOrDefault(header => header.Key == name).Value?.Trim()
                : Requested(name),
            _ when name.StartsWith("x-amz-server-", StringComparison.Ordinal) => ConditionValue.Of(
                new EncryptionKeys(call, target, GetsDefaults ? request.DefaultEncryption : null, options).Find(name)),
            _ when name.StartsWith("x-amz-", StringComparison.Ordinal) =>
                ConditionValue.Of(AclKeys.Find(call, target, name)),

            // Only an upload passes its lock on.
            _ => target.Stored is { IsOfUpload: true } upload
                ? OfLock(ObjectLock.Of(upload.Fields), name)
                : request.Find(key),
        };
    }

    /// <summary>The standard class is stored in the same way whether or not its request named it.</summary>
    private AttributeValue OfClass()
    {
        var stored = target.Stored is null ? null : StoredClass.Of(target.Stored.Headers);
        var named = stored is null or StorageClasses.Standard ? Requested(StorageClasses.HeaderName) : stored;
        if (named is not null)
        {
            return new([[named]]);
        }

        var isOfUpload = target.Stored is { IsOfUpload: true };
        var isStandard = stored is not null || (OperationKeys.IsUpload(call) && GetsDefaults);
        return new(isOfUpload ? [[StorageClasses.Standard]] : [])
        {
            Implied = isStandard ? [StorageClasses.Standard] : [],
            MayBeAbsent = isOfUpload,
        };
    }

    private string? Requested(string header) => OperationKeys.IsUpload(call) ? call.Header(header)?.Trim() : null;
}
