using Ambry.Access;
using Ambry.Metadata;
using Ambry.Objects;

namespace Ambry.Gateway.Authorization;

/// <summary>One resource that a request touches, with the stored attributes that decide access to it.</summary>
/// <param name="Bucket">Null when the request names no existing bucket.</param>
internal readonly record struct AccessTarget(BucketRecord? Bucket, BucketAccess Access, Resource Resource)
{
    public string? VersionId { get; init; }

    /// <summary>The existing version, if the decision depends on it.</summary>
    public ObjectVersion? Version { get; init; }

    /// <summary>Condition keys that belong to this resource instead of to the whole request.</summary>
    public ConditionValues? Keys { get; init; }

    /// <summary>The tags that a copy takes from its source instead of from the request.</summary>
    public IReadOnlyList<KeyValuePair<string, string>>? InheritedTags { get; init; }

    /// <summary>Set for a rename, an append, and an operation on a multipart upload.</summary>
    public StoredAttributes? Stored { get; init; }

    /// <inheritdoc cref="Facts.IsForPrefix"/>
    public bool IsPrefix { get; init; }

    public static AccessTarget Unowned(Resource resource) => new(null, BucketAccess.Default, resource);

    /// <summary>See <see cref="ObjectPermissions.NeedsParts"/>.</summary>
    public bool NeedsParts { get; init; }

    public Facts ToFacts(IRequestContext? context, bool isUpload)
    {
        var owner = Bucket?.Owner;
        return new Facts(owner)
        {
            Context = context,
            Policy = Access.Policy,
            Block = Access.Block,
            BucketAcl = Access.Acl,
            ObjectAcl = owner is null ? null : Access.AclOf(Version, owner),
            IsUpload = isUpload,
            IsForPrefix = IsPrefix,
            Initiator = Stored?.Initiator,
        };
    }

    /// <summary>
    /// Looks up the version with the rights of the bucket's owner, because its ACL and tags are needed before the
    /// caller has a grant.
    /// </summary>
    /// <exception cref="IOException">The look-up failed, which must not pass for an untagged object.</exception>
    public async ValueTask<Outcome<StoredObject>> InspectAsync(IObjectStore store, CancellationToken token)
    {
        var found = await (NeedsParts
            ? store.FindObjectAsync(PathOfOwner(), VersionId, token)
            : store.FindForReadAsync(PathOfOwner(), VersionId, token));
        return found.Error is ObjectError.None or ObjectError.NoSuchKey or ObjectError.NoSuchVersion
            or ObjectError.DeleteMarker or ObjectError.InvalidVersionId
            ? found
            : throw new IOException($"The ACL and the tags of an object cannot be read: {found.Error}.");
    }

    /// <summary>Looks up an upload in the same way. The handler reports one that does not exist.</summary>
    /// <exception cref="IOException">The look-up failed.</exception>
    public async ValueTask<StoredAttributes> InspectUploadAsync(IObjectStore store, string id, CancellationToken token)
    {
        var found = await store.FindUploadAsync(PathOfOwner(), id, token);
        return found.Error switch
        {
            ObjectError.None => StoredAttributes.Of(found.Value!),
            ObjectError.NoSuchUpload or ObjectError.NoSuchBucket => StoredAttributes.Unknown,
            _ => throw new IOException($"The attributes of an upload cannot be read: {found.Error}."),
        };
    }

    public ObjectPath PathOfOwner()
    {
        var owner = new Principal(PrincipalKind.Account, Bucket!.Owner, "bucket owner");
        var ask = new Ask("s3:GetObjectAcl", Resource);
        var grant = AccessRules.Decide(owner, ask, new Facts(owner.Account), AccessState.Empty).Grant!;
        return ObjectPath.Of(grant, Bucket);
    }
}
