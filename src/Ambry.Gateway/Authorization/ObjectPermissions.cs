using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Objects;

namespace Ambry.Gateway.Authorization;

/// <summary>The checks that depend on the very version that a handler works on. Denials throw AccessDenied.</summary>
internal static class ObjectPermissions
{
    /// <summary>Finds the requested version. If its ACL or tags decided, returns the one that was authorized.</summary>
    public static ValueTask<Outcome<StoredObject>> FindTargetAsync(this IObjectStore store, S3Call call) =>
        call.Prefetched?.Target is { } found
            ? new(found)
            : store.FindObjectAsync(call.Path, call.VersionId, call.Aborted);

    /// <summary>Whether a response may show the number of the version's tags.</summary>
    public static bool MayReadTags(S3Call call, ObjectVersion version)
    {
        var action = call.VersionId is null ? "s3:GetObjectTagging" : "s3:GetObjectVersionTagging";
        var target = call.TargetFor(call.Target.Key) with { VersionId = call.VersionId, Version = version };
        return call.Permissions.Decide(call, action, target).Grant is not null;
    }

    /// <summary>The source of a copy may have been replaced since the request was authorized.</summary>
    public static void RequireSource(S3Call call, ObjectVersion version) =>
        RequireOfSource(call, version, "s3:GetObject", "s3:GetObjectVersion");

    public static void RequireCopiedTags(S3Call call, ObjectVersion source)
    {
        if (source.Tags.Count > 0)
        {
            RequireOfSource(call, source, "s3:GetObjectTagging", "s3:GetObjectVersionTagging");
            RequireTags(call, source);
        }
    }

    /// <summary>A rename deletes the old key and publishes its content, tags and ACL under the new one.</summary>
    /// <param name="version">Null if it is absent or does not affect the decision.</param>
    public static ObjectPath RequireRename(S3Call call, ReadOnlyMemory<byte> key, ObjectVersion? version)
    {
        var source = call.TargetFor(key) with { Version = version };
        call.Permissions.Require(call, "s3:GetObject", source);
        var grant = call.Permissions.Require(call, "s3:DeleteObject", source);
        if (version is not null)
        {
            RequireTags(call, version);
            RequireKeptAcl(call, version);
        }

        return ObjectPath.Of(grant, call.Approved);
    }

    /// <summary>
    /// An append reveals the size and the checksum of the existing content, and writes under its tags and ACL.
    /// </summary>
    public static void RequireAppend(S3Call call, ObjectVersion version)
    {
        call.Permissions.Require(call, "s3:GetObject", call.TargetFor(call.Target.Key) with { Version = version });
        RequireTags(call, version);
        RequireKeptAcl(call, version);
    }

    /// <summary>Writing under an existing ACL needs the same right as writing with that ACL.</summary>
    private static void RequireKeptAcl(S3Call call, ObjectVersion version)
    {
        if (call.Access.AclOf(version, call.BucketOwner) is { } acl && !acl.IsPrivateTo(call.Caller.CanonicalId))
        {
            var target = call.TargetFor(call.Target.Key) with { Version = version };
            call.Permissions.Require(call, "s3:PutObjectAcl", target);
        }
    }

    private static void RequireOfSource(S3Call call, ObjectVersion version, string action, string ofVersion) =>
        call.Permissions.Require(
            call, call.Source.VersionId is null ? action : ofVersion, call.Source.Target with { Version = version });

    /// <summary>Inherited tags must pass the conditions that tags in the request would have to pass.</summary>
    private static void RequireTags(S3Call call, ObjectVersion source)
    {
        if (source.Tags.Count == 0 || !Permissions.HasPolicies(call.Caller, call.Access))
        {
            return;
        }

        var target = call.TargetFor(call.Target.Key) with { InheritedTags = source.Tags };
        call.Permissions.Require(call, "s3:PutObject", target);
        call.Permissions.Require(call, "s3:PutObjectTagging", target);
    }
}
