using Ambry.Access;
using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Errors;
using Ambry.S3.Operations;

namespace Ambry.Gateway.Authorization;

/// <summary>The checks that depend on the very version that a handler works on. Denials throw AccessDenied.</summary>
internal static class ObjectPermissions
{
    /// <summary>Finds the requested version. If its ACL or tags decided, returns the one that was authorized.</summary>
    public static ValueTask<Outcome<StoredObject>> FindTargetAsync(this IObjectStore store, OperationCall call) =>
        call.Prefetched?.Target is { } found ? new(found)
        : NeedsParts(call) ? store.FindObjectAsync(call.Path, call.VersionId, call.Aborted)
        : store.FindForReadAsync(call.Path, call.VersionId, call.Aborted);

    /// <summary>A version that is still at the source of an import does not know its parts.</summary>
    public static bool NeedsParts(OperationCall call) =>
        call.Operation.Kind == S3OperationKind.GetObjectAttributes || call.Parameter("partNumber") is not null;

    /// <summary>Whether a response may show the number of the version's tags.</summary>
    public static bool MayReadTags(OperationCall call, ObjectVersion version)
    {
        var action = call.VersionId is null ? "s3:GetObjectTagging" : "s3:GetObjectVersionTagging";
        var target = call.TargetFor(call.Target.Key) with { VersionId = call.VersionId, Version = version };
        return call.Permissions.Decide(call, action, target).Grant is not null;
    }

    /// <summary>The source of a copy may have been replaced since the request was authorized.</summary>
    public static void RequireSource(OperationCall call, ObjectVersion version) =>
        RequireOfSource(call, version, "s3:GetObject", "s3:GetObjectVersion");

    public static void RequireCopiedTags(OperationCall call, ObjectVersion source)
    {
        if (source.Tags.Count > 0)
        {
            RequireOfSource(call, source, "s3:GetObjectTagging", "s3:GetObjectVersionTagging");
            RequireTags(call, source);
        }
    }

    /// <summary>A rename deletes the old key and publishes its content and attributes under the new one.</summary>
    /// <param name="version">Null if it is absent or does not affect the decision.</param>
    public static ObjectPath RequireRename(OperationCall call, ReadOnlyMemory<byte> key, ObjectVersion? version)
    {
        var source = call.TargetFor(key) with { Version = version };
        call.Permissions.Require(call, "s3:GetObject", source);
        var grant = call.Permissions.Require(call, "s3:DeleteObject", source);
        if (version is not null)
        {
            RequireKept(call, version);
        }

        return ObjectPath.Of(grant, call.Approved);
    }

    /// <summary>
    /// An append reveals the size and the checksum of the existing content, and writes under its attributes.
    /// </summary>
    public static void RequireAppend(OperationCall call, ObjectVersion version)
    {
        call.Permissions.Require(call, "s3:GetObject", call.TargetFor(call.Target.Key) with { Version = version });
        RequireKept(call, version);
    }

    /// <summary>A restore reads the deleted version, and writes under its attributes.</summary>
    public static void RequireRestore(OperationCall call, StoredObject source, bool restoresAcl)
    {
        var deleted = call.TargetFor(call.Target.Key) with { Version = source.Version, VersionId = source.VersionId };
        call.Permissions.Require(call, ConditionReads.ActionFor(source.VersionId), deleted);
        var fields = source.Version.Fields.With(VersionFields.Lock, null);
        var kept = source.Version with { Fields = restoresAcl ? fields : fields.With(VersionFields.Access, null) };
        RequireKept(call, kept);
        if (restoresAcl && !kept.IsDeleteMarker)
        {
            var target = call.TargetFor(call.Target.Key) with { Stored = StoredAttributes.Of(kept), Version = kept };
            call.Permissions.Require(call, "s3:PutObjectAcl", target);
        }
    }

    /// <summary>For tags or an ACL that the source got during its rename, which can no longer fail.</summary>
    public static bool MayKeep(OperationCall call, ObjectVersion version)
    {
        try
        {
            RequireKept(call, version);
            return true;
        }
        catch (S3Exception denial) when (denial.Error == S3Errors.AccessDenied)
        {
            return false;
        }
    }

    /// <summary>The public access block treats an ACL that a write keeps like one that it names.</summary>
    public static void RequireUnblocked(OperationCall call, in AccessTarget target)
    {
        if (target.Access.Block.HasFlag(PublicAccessBlock.BlockPublicAcls)
            && target.Stored?.FindAcl(target.Access, target.Bucket!.Owner) is { IsPublic: true })
        {
            throw Permissions.Deny(call, "s3:PutObject", target, Denial.BlockPublicAcls);
        }
    }

    /// <summary>Writing under existing attributes needs the same rights as writing with these attributes.</summary>
    private static void RequireKept(OperationCall call, ObjectVersion version)
    {
        var target = call.TargetFor(call.Target.Key) with { Stored = StoredAttributes.Of(version) };
        call.Permissions.Require(call, "s3:PutObject", target);
        if (version.Tags.Count > 0 && Permissions.HasPolicies(call.Caller, call.Access))
        {
            call.Permissions.Require(call, "s3:PutObjectTagging", target);
        }

        if (call.Access.AclOf(version, call.BucketOwner) is { } acl && !acl.IsPrivateTo(call.Caller.CanonicalId))
        {
            call.Permissions.Require(call, "s3:PutObjectAcl", target with { Version = version });
            RequireUnblocked(call, target);
        }
    }

    private static void RequireOfSource(OperationCall call, ObjectVersion version, string action, string ofVersion) =>
        call.Permissions.Require(
            call, call.Source.VersionId is null ? action : ofVersion, call.Source.Target with { Version = version });

    /// <summary>Copied tags must pass the conditions that tags in the request would have to pass.</summary>
    private static void RequireTags(OperationCall call, ObjectVersion source)
    {
        if (!Permissions.HasPolicies(call.Caller, call.Access))
        {
            return;
        }

        var target = call.TargetFor(call.Target.Key) with { InheritedTags = source.Tags };
        call.Permissions.Require(call, "s3:PutObject", target);
        call.Permissions.Require(call, "s3:PutObjectTagging", target);
    }
}
