using System.Text;
using Ambry.Access;
using Ambry.Gateway.Documents;
using Ambry.Gateway.InProcess;
using Ambry.Gateway.Operations;
using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Conditions;
using Ambry.S3.Errors;
using Ambry.S3.Operations;
using Ambry.S3.Payload;

namespace Ambry.Gateway.Authorization;

/// <summary>
/// Checks the permissions that the operation's row lists, and resolves the buckets they apply to. Bucket records come
/// from the cache; only a miss causes a look-up.
/// </summary>
internal sealed class Authorizer(
    IObjectStore store,
    BucketAccessCache buckets,
    EncryptionDocument encryption,
    RefusedProofs refusals,
    GatewayOptions options)
{
    private const string ExpectedOwner = "x-amz-expected-bucket-owner";
    private const string ExpectedSourceOwner = "x-amz-source-expected-bucket-owner";
    private const int AccountIdLength = 12;

    private readonly SiteRules _sites = new(options.Sites);

    /// <summary>Authorizes the request and records the authorized buckets and objects in the call.</summary>
    /// <exception cref="S3Exception">AccessDenied or NoSuchBucket, also for a copy source.</exception>
    public async ValueTask CheckAsync(OperationCall call)
    {
        _sites.RequirePresentRights(call, options.RootAccessKey);
        await CheckAsync(call, _sites);
        if (call.FoundBucket is { } bucket
            && (_sites.Asks(bucket) || (HasSource(call) && _sites.Asks(call.Source.Target.Bucket!)))
            && await _sites.PrepareAsync(store, call))
        {
            call.Prefetched = new(call.Prefetched?.Document, Target: null);
            await CheckAsync(call, peers: default);
        }
    }

    /// <param name="peers">Their versions stand in for those that this site lacks.</param>
    private async ValueTask CheckAsync(OperationCall call, SiteRules peers)
    {
        var kind = call.Operation.Kind;
        var isOfService = call.Operation.Level == S3Level.Service;
        var resource = isOfService ? Resource.Store : new Resource(call.BucketName, call.Target.Key);
        if (isOfService || kind == S3OperationKind.CreateBucket)
        {
            await CheckUnownedAsync(call, resource);
            return;
        }

        var bucket = RequireBucket(call, call.BucketName, await store.FindBucketAsync(call.BucketName, call.Aborted));
        call.FoundBucket = bucket;
        call.Access = Exempt(await buckets.FindAsync(bucket, call.Aborted), call.Exemption);
        await PrefetchDocumentAsync(call);
        var target = new AccessTarget(bucket, call.Access, resource) { VersionId = call.VersionId };
        var hasRules = call.Access.HasAcls || Permissions.HasPolicies(call.Caller, call.Access);
        if (hasRules && call.Target.IsObject)
        {
            target = await AddAttributesAsync(call, target);
        }

        if (call.Access.DependsOnObject(call.Caller) && ConcernsExistingObject(call))
        {
            target = target with { NeedsParts = ObjectPermissions.NeedsParts(call) };
            call.Prefetched = new(call.Prefetched?.Document, await InspectAsync(call, target, peers));
        }

        // DeleteObjects is authorized key by key, unless nothing could give the caller access to any key.
        if (kind != S3OperationKind.DeleteObjects
            || (call.Owner != bucket.Owner && call.Access is { Policy: null, Acl: null }))
        {
            var grant = await RequireAsync(call, target, call.Prefetched?.Target, ofSource: false);
            if (call.Target.IsObject)
            {
                call.Path = ObjectPath.Of(grant, bucket);
            }
        }

        if (hasRules && ConditionReads.AreIn(call))
        {
            await RequireReadAsync(call, target, peers);
        }

        if (target.Stored is not null && call.Operation.Method is "PUT" or "POST")
        {
            ObjectPermissions.RequireUnblocked(call, target);
        }

        CheckCaller(call, bucket);
        CheckExpected(call, bucket, ExpectedOwner);
        call.Approved = bucket;
        if (HasSource(call))
        {
            call.Source = await CheckSourceAsync(call, peers);
        }

        _sites.RequireWritingSite(call, bucket);
    }

    /// <summary>Whether a fault reports an absence. Others need not be caught and thrown again.</summary>
    public static bool MayReplace(S3Exception fault) => fault.Error == S3Errors.NoSuchBucket
        || fault.Error == S3Errors.NoSuchKey || fault.Error == S3Errors.NoSuchVersion;

    /// <summary>Throws the error that replaces the fault of an authorized operation, if there is one.</summary>
    /// <exception cref="S3Exception">
    /// AccessDenied for an absence that the caller may not learn. ServiceUnavailable if another bucket has taken the
    /// name of an authorized one, so that SDKs retry and are authorized again.
    /// </exception>
    public async ValueTask ReplaceFaultAsync(OperationCall call, S3Exception fault)
    {
        if (fault.Error == S3Errors.NoSuchBucket
            && (await IsAnewAsync(call, call.Bucket)
                || (HasSource(call) && await IsAnewAsync(call, call.Source.Path.Bucket))))
        {
            throw new S3Exception(S3Errors.ServiceUnavailable);
        }

        if (HideAbsence(call, fault) is { } denial)
        {
            throw denial;
        }
    }

    /// <summary>
    /// Returns the AccessDenied that replaces a 404 for a caller that may not list the bucket. As at MinIO, a user with
    /// one of its policies gets the 404 of a key that it may read. So does a visitor in MinIO's place, unless tags or
    /// ACLs could keep an object of that key private.
    /// </summary>
    private static S3Exception? HideAbsence(OperationCall call, S3Exception fault) =>
        fault.Error != S3Errors.NoSuchKey && fault.Error != S3Errors.NoSuchVersion ? null
        : call.Caller.HasMinioPolicy && !HasSource(call) && call.Request.Method is "GET" or "HEAD"
            && call.Approved.Owner == call.Caller.Account ? null
        : call is { Permissions.IsLenient: true, Caller.Kind: PrincipalKind.Anonymous, Request.Method: "GET" or "HEAD" }
            && !call.Access.DependsOnObject(call.Caller) ? null
        : HasSource(call) ? call.Permissions.HideAbsence(call, call.Source.Target)
        : call.Operation.Kind == S3OperationKind.RenameObject ? call.Permissions.HideAbsence(
            call, call.TargetFor(RenameSource.ParseKey(call.Header(RenameSource.HeaderName), call.BucketName)))
        : ConcernsExistingObject(call) ? call.Permissions.HideAbsence(call, call.TargetFor(call.Target.Key))
        : null;

    public static bool HasSource(OperationCall call) => call.Operation.Header == CopySource.HeaderName;

    private static BucketAccess Exempt(BucketAccess access, PolicyExemption exemption) => exemption switch
    {
        PolicyExemption.Connection => access with { Policy = access.Policy?.ForWorkers },
        PolicyExemption.Whole => access with { Policy = null },
        _ => access,
    };

    private async ValueTask<bool> IsAnewAsync(OperationCall call, BucketRef approved) =>
        (await store.FindBucketAsync(approved.Name, call.Aborted)).Value is { } present && present.Ref != approved;

    public static bool ConcernsExistingObject(OperationCall call) =>
        call.Target.IsObject && !OperationKeys.IsUpload(call)
        && call.Operation is not ({ Selector: "uploadId" } or { Kind: S3OperationKind.RenameObject });

    /// <summary>The ACL and the tags of a peer's version decide like those of a local one.</summary>
    private async ValueTask<Outcome<StoredObject>> InspectAsync(
        OperationCall call, AccessTarget target, SiteRules peers) =>
        await peers.OrOfPeerAsync(call, target, await target.InspectAsync(store, call.Aborted));

    private async ValueTask CheckUnownedAsync(OperationCall call, Resource resource)
    {
        await PrefetchDocumentAsync(call);

        // The handler of a filtered list decides bucket by bucket.
        if (call.Permissions.FindBucketFilter(call) is null)
        {
            await RequireAsync(call, AccessTarget.Unowned(resource), found: null, ofSource: false);
        }

        CheckAccount(call);
    }

    private async ValueTask PrefetchDocumentAsync(OperationCall call)
    {
        if (call.Prefetched?.Document is null && OperationKeys.NeedsDocument(call)
            && (call.Access.HasAcls || Permissions.HasPolicies(call.Caller, call.Access)))
        {
            var body = await RequestBody.ReadDocumentAsync(call, BodyRules.Document, options.SmallDocumentBytesMax);
            call.Prefetched = new Prefetched(body, Target: null);
        }
    }

    /// <summary>Reads the inputs of the attributes that the request would store without naming them.</summary>
    private async ValueTask<AccessTarget> AddAttributesAsync(OperationCall call, AccessTarget target)
    {
        if (call.Operation.Method is "PUT" or "POST" && (options.EncryptsAll || encryption.IsSet(target.Bucket!)))
        {
            call.Permissions.KeysOf(call).DefaultEncryption =
                await encryption.FindEffectiveAsync(target.Bucket!, call.Aborted);
        }

        return call.Operation switch
        {
            { Selector: "uploadId" } => target with
            {
                Stored = await target.InspectUploadAsync(store, UploadQuery.UploadId(call), call.Aborted),
            },

            // The handler decides again with the very version that it renames.
            { Kind: S3OperationKind.RenameObject } => target with { Stored = StoredAttributes.Unknown },
            _ => target,
        };
    }

    /// <summary>Requires the right to read the object that a condition tests.</summary>
    private async ValueTask RequireReadAsync(OperationCall call, AccessTarget target, SiteRules peers)
    {
        var isDelete = call.Operation.Kind == S3OperationKind.DeleteObject;
        target = target with { VersionId = isDelete ? target.VersionId : null, Stored = null };
        if (call.Access.DependsOnObject(call.Caller))
        {
            var found = call.Prefetched?.Target ?? await InspectAsync(call, target, peers);
            target = target with { Version = found.Value?.Version };
        }

        var action = ConditionReads.ActionFor(target.VersionId);
        if (call.Permissions.Decide(call, action, target) is { Grant: null } denied)
        {
            throw Count(call, Permissions.Deny(call, action, target, denied.Denial));
        }
    }

    private async ValueTask<NamedSource> CheckSourceAsync(OperationCall call, SiteRules peers)
    {
        var source = CopySource.Parse(call.Header(CopySource.HeaderName) ?? string.Empty);
        var bucket = source.Bucket == call.BucketName
            ? call.Approved
            : RequireBucket(call, source.Bucket, await store.FindBucketAsync(source.Bucket, call.Aborted));
        var access = await buckets.FindAsync(bucket, call.Aborted);
        var target = new AccessTarget(bucket, access, new(source.Bucket, source.Key)) { VersionId = source.VersionId };
        var found = access.DependsOnObject(call.Caller)
            ? await InspectAsync(call, target, peers)
            : default(Outcome<StoredObject>?);
        var grant = await RequireAsync(call, target, found, ofSource: true);
        CheckExpected(call, bucket, ExpectedSourceOwner);
        return new NamedSource(ObjectPath.Of(grant, bucket), source.VersionId) { Target = target };
    }

    /// <summary>Anonymous callers do not learn which buckets exist.</summary>
    private BucketRecord RequireBucket(OperationCall call, string name, Outcome<BucketRecord> found) =>
        found.Error != ObjectError.NoSuchBucket ? found.Require(call)
        : call.Caller.IsOfAccount ? throw new S3Exception(S3Errors.NoSuchBucket) { Extras = [new("BucketName", name)] }
        : throw Count(call, new S3Exception(S3Errors.AccessDenied));

    /// <summary>Requires all permissions and returns the first grant, which is for the resource itself.</summary>
    /// <param name="found">The existing object, if the decision depends on it.</param>
    private ValueTask<Grant> RequireAsync(
        OperationCall call, AccessTarget target, Outcome<StoredObject>? found, bool ofSource)
    {
        target = target with { Version = found?.Value?.Version };
        var decision = call.Permissions.DecideOperation(call, target, ofSource, out var action);
        call.IsAllowedByAcl |= decision.Reason == AccessReason.Acl;
        return decision.Grant is { } grant ? new(grant) : RefuseAsync(call, target, found, decision, action, ofSource);
    }

    /// <summary>Throws AccessDenied, or NoSuchKey for a read whose caller could learn that from a listing.</summary>
    private async ValueTask<Grant> RefuseAsync(
        OperationCall call,
        AccessTarget target,
        Outcome<StoredObject>? found,
        Decision decision,
        string action,
        bool ofSource)
    {
        var isRead = ofSource || (call.Request.Method is "GET" or "HEAD" && ConcernsExistingObject(call));
        if (isRead && target.Bucket is not null && !decision.IsExplicitDeny
            && call.Permissions.HideAbsence(call, target) is null
            && (found ?? await InspectAsync(call, target, _sites)).Error == ObjectError.NoSuchKey)
        {
            throw new S3Exception(S3Errors.NoSuchKey)
            {
                Extras = [new("Key", Encoding.UTF8.GetString(target.Resource.Key.Span))],
            };
        }

        throw Count(call, Permissions.Deny(call, action, target, decision.Denial));
    }

    private S3Exception Count(OperationCall call, S3Exception denial)
    {
        if (call.Caller.Kind == PrincipalKind.Anonymous)
        {
            refusals.AddAnonymous();
        }

        return denial;
    }

    /// <summary>Rejects the requests that S3 rejects whatever a policy allows.</summary>
    private static void CheckCaller(OperationCall call, BucketRecord bucket)
    {
        if (call.Operation.Selector == "policy" && call.Owner != bucket.Owner && !call.Permissions.IsRoot(call.Caller))
        {
            throw new S3Exception(S3Errors.MethodNotAllowed)
            {
                Extras = [new("Method", call.Request.Method), new("ResourceType", "BUCKETPOLICY")],
            };
        }

        if (!call.Caller.IsOfAccount && !call.Permissions.IsLenient
            && (HasSource(call) || call.Operation.Kind == S3OperationKind.CreateMultipartUpload))
        {
            throw new S3Exception(
                S3Errors.AccessDenied, "Anonymous users cannot copy objects or initiate multipart uploads.");
        }
    }

    /// <summary>An S3 Control request works on the caller's own account only.</summary>
    private static void CheckAccount(OperationCall call)
    {
        if (call.Operation.ControlPath is not null
            && !call.Owners.IsNamed(call.Owner, call.Header(S3ControlRows.AccountHeader) ?? ""))
        {
            throw new S3Exception(S3Errors.AccessDenied, "The account id is not that of the caller's account.");
        }
    }

    private static void CheckExpected(OperationCall call, BucketRecord bucket, string expectation)
    {
        if (call.Header(expectation) is { } expected && !call.Owners.IsNamed(bucket.Owner, expected))
        {
            var isAccount = expected.Length == AccountIdLength && expected.All(char.IsAsciiDigit);
            throw new S3Exception(isAccount ? S3Errors.AccessDenied : S3Errors.InvalidBucketOwnerAWSAccountID);
        }
    }
}
