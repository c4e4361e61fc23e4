using Ambry.Metadata;

namespace Ambry.Objects;

public sealed record CreateBucketRequest(string Name, string Owner, string Region)
{
    /// <summary>The initial settings, with unique names; see <see cref="BucketSettingNames"/>.</summary>
    public IReadOnlyList<KeyValuePair<string, ReadOnlyMemory<byte>>> Settings { get; init; } = [];
}

/// <summary>The digests of a body, available once its last byte has been read.</summary>
/// <param name="ETag">MD5 in lower-case hex.</param>
public sealed record ContentDigest(string ETag, IReadOnlyList<ObjectChecksum> Checksums);

/// <summary>
/// An incoming body: a hashing stream and its digests. Reading to the end throws if the length, checksum or a chunk
/// signature is wrong, and then nothing is stored.
/// </summary>
/// <param name="LengthBytes">The declared length, if any.</param>
public sealed record ObjectContent(Stream Stream, long? LengthBytes, Func<ContentDigest> Digest);

public sealed record PutObjectRequest(
    string Owner,
    ObjectContent Content,
    IReadOnlyList<KeyValuePair<string, string>> Headers,
    IReadOnlyList<KeyValuePair<string, string>> UserMetadata,
    WriteCondition Condition)
{
    /// <summary>Within the bounds of IObjectStore.SetTagsAsync.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> Tags { get; init; } = [];

    /// <summary>All fields of the new version; see <see cref="VersionFields"/>.</summary>
    public IReadOnlyList<VersionField> Fields { get; init; } = [];

    /// <summary>
    /// Adapts the fields to the bucket as it is once the content is stored. An exception propagates, and the content is
    /// deleted.
    /// </summary>
    public Func<BucketRecord, IReadOnlyList<VersionField>, ValueTask<IReadOnlyList<VersionField>>>? Revise
    {
        get;
        init;
    }
}

/// <param name="Owner">The owner of the delete marker, if one is created.</param>
/// <param name="VersionId">Null to delete the key instead of a specific version.</param>
/// <param name="Condition">Applies to the current or the specified version.</param>
public sealed record DeleteObjectRequest(string Owner, string? VersionId, WriteCondition Condition)
{
    /// <summary>The caller asks, and is permitted, to ignore a governance retention.</summary>
    public bool BypassesGovernance { get; init; }
}

/// <summary>The attributes of a copy.</summary>
/// <param name="Checksum">The source's own, or another over the same bytes.</param>
public sealed record CopyObjectRequest(
    string Owner,
    IReadOnlyList<KeyValuePair<string, string>> Headers,
    IReadOnlyList<KeyValuePair<string, string>> UserMetadata,
    ObjectChecksum? Checksum,
    WriteCondition Condition)
{
    /// <summary>The source's tags or their replacement.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> Tags { get; init; } = [];

    /// <summary>All fields of the new version; see <see cref="VersionFields"/>.</summary>
    public IReadOnlyList<VersionField> Fields { get; init; } = [];
}

/// <summary>The content to append to an object.</summary>
/// <param name="Combine">Computes the whole object's digest from the new part and the new part count.</param>
public sealed record AppendObjectRequest(ObjectContent Content, Func<PartRecord, int, ContentDigest> Combine)
{
    /// <summary>Merged over the fields of the object, except for its ACL.</summary>
    public IReadOnlyList<VersionField> Fields { get; init; } = [];
}

/// <summary>A rename.</summary>
/// <param name="ClientToken">The idempotency token; null if the client sent none.</param>
/// <param name="Parameters">The other request parameters, which a retry must repeat.</param>
/// <param name="Check">Receives the source and the destination (null if absent) as of the rename; its exceptions
/// propagate. It runs again if either changed meanwhile.</param>
public sealed record RenameObjectRequest(
    string? ClientToken, string Parameters, Action<StoredObject, StoredObject?> Check)
{
    /// <summary>
    /// Receives the source with the tags or the ACL that it got after the check, and decides whether the destination
    /// gets them too.
    /// </summary>
    public Func<ObjectVersion, bool> MayKeep { get; init; } = _ => true;
}

public sealed record CreateUploadRequest(
    string Owner,
    IReadOnlyList<KeyValuePair<string, string>> Headers,
    IReadOnlyList<KeyValuePair<string, string>> UserMetadata,
    string? ChecksumAlgorithm,
    bool ChecksumIsComposite)
{
    /// <summary>The tags of the resulting object.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> Tags { get; init; } = [];

    /// <summary>All fields of the new version; see <see cref="VersionFields"/>.</summary>
    public IReadOnlyList<VersionField> Fields { get; init; } = [];
}

/// <param name="Parts">The parts to use, in order, as listed.</param>
public sealed record CompleteUploadRequest(
    string Owner, IReadOnlyList<PartRecord> Parts, string ETag, ObjectChecksum? Checksum, WriteCondition Condition)
{
    /// <summary>Merged over the fields of the upload.</summary>
    public IReadOnlyList<VersionField> Fields { get; init; } = [];
}
