using Ambry.Access;
using Ambry.Gateway.Operations;
using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Conditions;
using Ambry.S3.Errors;
using static Ambry.S3.Operations.S3OperationKind;

namespace Ambry.Gateway.Authorization;

/// <summary>The rules for requests to a store that may be one site of a group. Thread safe.</summary>
/// <param name="sites">Null for a store that cannot join one.</param>
internal readonly struct SiteRules(IPeerSites? sites)
{
    /// <summary>Half of the time after which the first SDKs give a request up.</summary>
    private static readonly TimeSpan ArrivalLimit = TimeSpan.FromSeconds(15);

    /// <summary>A deletion needs no content. It waits only so that it makes its event.</summary>
    private static readonly TimeSpan DeletionLimit = TimeSpan.FromSeconds(2);

    public bool Asks(BucketRecord bucket) => sites?.Asks(bucket) == true;

    /// <summary>Replaces a miss with a peer's version, which can only be read. A delete marker is no miss.</summary>
    public async ValueTask<Outcome<StoredObject>> OrOfPeerAsync(
        OperationCall call, AccessTarget target, Outcome<StoredObject> found)
    {
        if (!IsMiss(found) || !Asks(target.Bucket!) || !TrySelect(target, out var selector, out var name))
        {
            return found;
        }

        var peer = await sites!.FindAsync(target.Bucket!, new ObjectKey(target.Resource.Key), selector, call.Aborted);
        return peer is not null && name.Names(peer.Version)
            ? peer.ToStored(target.PathOfOwner(), target.Bucket!)
            : found;
    }

    /// <summary>
    /// Gives an authorized request all that the peers have of the objects that it reads or changes. Returns true if it
    /// must be authorized again, because those may have changed.
    /// </summary>
    /// <exception cref="S3Exception">ServiceUnavailable, if something has not arrived in time.</exception>
    public async ValueTask<bool> PrepareAsync(IObjectStore store, OperationCall call)
    {
        if (call.Operation.Kind is ListObjects or ListObjectsV2 or ListObjectVersions)
        {
            RequireArrival(await sites!.WaitForCopyAsync(call.Approved, ArrivalLimit, call.Aborted));
        }

        if (!call.Target.IsObject || call.Operation.Kind is ListParts or AbortMultipartUpload)
        {
            return false;
        }

        var target = call.TargetFor(call.Target.Key) with { VersionId = call.VersionId };
        if (call.Operation.Method is "GET" or "HEAD")
        {
            var found = call.Prefetched?.Target ?? await OrOfPeerAsync(call, target, await store.FindTargetAsync(call));
            call.Prefetched = new(call.Prefetched?.Document, found);
            return false;
        }

        if (call.Operation.Kind == DeleteObject)
        {
            call.Unarrived = await FetchForDeletionAsync(target, HasCondition(call), call.Aborted);
            return true;
        }

        List<AccessTarget> needed = [];
        if (HasCondition(call) || Authorizer.ConcernsExistingObject(call))
        {
            needed.Add(target);
        }

        if (call.Operation.Kind == RenameObject)
        {
            needed.Add(call.TargetFor(RenameSource.ParseKey(call.Header(RenameSource.HeaderName), call.BucketName)));
        }
        else if (Authorizer.HasSource(call))
        {
            needed.Add(call.Source.Target);
        }

        foreach (var one in needed)
        {
            RequireArrival(await FetchAsync(one, ArrivalLimit, call.Aborted) is null);
        }

        return needed.Count > 0;
    }

    /// <summary>Waits until a listing has the bucket's first copy, and the newest version of the call's key.</summary>
    public async ValueTask PrepareListingAsync(OperationCall call) => RequireArrival(!Asks(call.Approved)
        || (await sites!.WaitForCopyAsync(call.Approved, ArrivalLimit, call.Aborted)
            && await FetchAsync(call.TargetFor(call.Target.Key), ArrivalLimit, call.Aborted) is null));

    /// <summary>Returns the version that a deletion concerns, if it has not arrived in time.</summary>
    public async ValueTask<ObjectVersion?> FetchForDeletionAsync(
        AccessTarget target, bool hasCondition, CancellationToken token) =>
        hasCondition || target.VersionId is not null || target.Bucket!.Versioning == VersioningMode.Off
            ? await FetchAsync(target, hasCondition ? ArrivalLimit : DeletionLimit, token)
            : null;

    /// <summary>Deletes an object here, and the version that would otherwise arrive later and stay.</summary>
    /// <param name="unarrived">From <see cref="FetchForDeletionAsync"/>.</param>
    public async ValueTask<Outcome<StoredObject>> DeleteAsync(
        IObjectStore store, OperationCall call, ObjectPath path, DeleteObjectRequest request, ObjectVersion? unarrived)
    {
        if (unarrived is null)
        {
            return await store.DeleteObjectAsync(path, request, call.Aborted);
        }

        // A condition and an ACL are checked only against a version that is here.
        if (request.Condition != default || call.Access.Acl is not null
            || (request.VersionId is null && !unarrived.IsNull))
        {
            return ObjectError.Unavailable;
        }

        var deleted = await store.DeleteObjectAsync(path, request, call.Aborted);
        return (deleted.Error == ObjectError.None || IsMiss(deleted))
            && !await sites!.TryRemoveAsync(call.Approved, new ObjectKey(path.Key), unarrived, call.Aborted)
                ? ObjectError.Unavailable
                : deleted;
    }

    /// <summary>A revoked key or a withdrawn public policy must not work again after a rollback.</summary>
    /// <exception cref="S3Exception">ServiceUnavailable, except for the root.</exception>
    public void RequirePresentRights(OperationCall call, string? rootAccessKey)
    {
        if (sites is { HasOutdatedRights: true } && !(call is S3Call
            ? call.Authentication.Credential is { } key && key.AccessKey == rootAccessKey
            : call.Permissions.IsRoot(call.Caller)))
        {
            throw new S3Exception(
                S3Errors.ServiceUnavailable, "This site runs on an older copy of its files. Use another site.");
        }
    }

    /// <exception cref="S3Exception">AccessDenied, if only another site may change the bucket's objects.</exception>
    public void RequireWritingSite(OperationCall call, BucketRecord bucket)
    {
        // Every site delivers its own access log, under keys that no other site uses.
        if (sites is null || !ChangesObjects(call)
            || call.Caller is { Kind: PrincipalKind.LogDelivery, Name: Principal.LoggingService }
            || sites.FindWritingSite(bucket) is not { } site)
        {
            return;
        }

        // DeleteObjects is authorized later, key by key, so a caller of another account may have no right at all.
        throw call.Operation.Kind == DeleteObjects && call.Owner != bucket.Owner
            ? new S3Exception(S3Errors.AccessDenied)
            : new S3Exception(S3Errors.AccessDenied, $"Only the site {site} accepts writes to this bucket.");
    }

    /// <summary>An upload stays at the site where it began, so only that site can abort it.</summary>
    private static bool ChangesObjects(OperationCall call) => call.Operation switch
    {
        { Method: "GET" or "HEAD" } => false,
        { Kind: AbortMultipartUpload or SelectObjectContent } => false,
        { Kind: DeleteObjects or PostObject } => true,
        _ => call.Target.IsObject,
    };

    private static bool HasCondition(OperationCall call) => ConditionReads.AreIn(call)
        || (call.Header("If-Match") ?? call.Header("If-None-Match") ?? call.Header(ObjectAppender.OffsetHeader))
        is not null;

    private static bool IsMiss(Outcome<StoredObject> found) =>
        found is { Error: ObjectError.NoSuchKey or ObjectError.NoSuchVersion, Value: null };

    private static void RequireArrival(bool hasArrived)
    {
        if (!hasArrived)
        {
            throw new S3Exception(
                S3Errors.ServiceUnavailable, "This site is still copying what the request needs from another site.");
        }
    }

    /// <summary>False for the id of an imported version, which a peer cannot be asked for.</summary>
    private static bool TrySelect(AccessTarget target, out VersionRef? selector, out VersionName name)
    {
        name = default;
        selector = target.VersionId is { } id && VersionIds.TryParse(id, out name) ? name.Version : null;
        return target.VersionId is null || selector is not null;
    }

    private async ValueTask<ObjectVersion?> FetchAsync(AccessTarget target, TimeSpan limit, CancellationToken token)
    {
        if (target.Resource.Key.IsEmpty || !Asks(target.Bucket!))
        {
            return null;
        }

        if (!TrySelect(target, out var selector, out var name))
        {
            // Imported versions travel only in a first copy.
            RequireArrival(await sites!.WaitForCopyAsync(target.Bucket!, limit, token));
            return null;
        }

        var missing = await sites!.FetchAsync(target.Bucket!, new(target.Resource.Key), selector, limit, token);
        return missing is not null && name.Names(missing) ? missing : null;
    }
}
