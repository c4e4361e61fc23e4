using Ambry.Access.Acls;
using Ambry.Metadata;

namespace Ambry.Gateway.Authorization;

/// <summary>The attributes that a write takes from an existing version or upload instead of from its request.</summary>
internal sealed record StoredAttributes(
    IReadOnlyList<KeyValuePair<string, string>> Headers,
    IReadOnlyList<KeyValuePair<string, string>> Tags,
    IReadOnlyList<VersionField> Fields)
{
    /// <summary>For a decision that a second one follows, or whose request is certain to store nothing.</summary>
    public static readonly StoredAttributes Unknown = new([], [], []);

    /// <summary>The account that began the upload; null for a version.</summary>
    public string? Initiator { get; init; }

    public bool IsOfUpload => Initiator is not null;

    public bool IsUnknown => ReferenceEquals(this, Unknown);

    public static StoredAttributes Of(ObjectVersion version) => new(version.Headers, version.Tags, version.Fields);

    public static StoredAttributes Of(UploadRecord upload) =>
        new(upload.Headers, upload.Tags, upload.Fields) { Initiator = upload.Owner };

    /// <summary>Null when ACLs are disabled or the attributes have the default.</summary>
    public Acl? FindAcl(BucketAccess access, string bucketOwner) =>
        access.HasAcls && Fields.Find(VersionFields.Access) is { } acl
            ? access.Generations!.Resolve(AclCodec.Read(acl.Span, bucketOwner), bucketOwner)
            : null;
}
