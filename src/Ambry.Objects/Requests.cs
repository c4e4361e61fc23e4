namespace Ambry.Objects;

public sealed record CreateBucketRequest(string Name, string Owner, string Region)
{
    /// <summary>By their names, each once; see <see cref="BucketSettingNames"/>.</summary>
    public IReadOnlyList<KeyValuePair<string, ReadOnlyMemory<byte>>> Settings { get; init; } = [];
}

/// <summary>What the digests of a body came to, asked for once its last byte has been read.</summary>
/// <param name="ETag">MD5 in lower-case hex.</param>
public sealed record ContentDigest(string ETag, IReadOnlyList<StoredChecksum> Checksums);

/// <summary>
/// A body on its way in: a stream that hashes what passes, and what the hashes came to. Reading to the end throws when
/// the body breaks its promise (length, checksum, chunk signature); nothing of it is then stored.
/// </summary>
/// <param name="LengthBytes">When announced.</param>
public sealed record ObjectContent(Stream Stream, long? LengthBytes, Func<ContentDigest> Digest);

/// <summary>ETags without quotes; see the mapping's WriteCondition.</summary>
public readonly record struct ObjectCondition(
    string? IfMatch = null,
    string? IfNoneMatch = null,
    DateTimeOffset? IfLastModified = null,
    long? IfSizeBytes = null)
{
    /// <summary>Whether only an object that is there can meet it.</summary>
    public bool RequiresOne => VersionTranslation.ToRecord(this).RequiresOne;

    /// <summary>The outcome of a commit against this version, or against none, by the shard's own rule.</summary>
    public ObjectError Check(StoredObject? current) =>
        ObjectErrorMap.From(VersionTranslation.ToRecord(this).Check(current?.Entry));
}

public sealed record PutObjectRequest(
    string Owner,
    ObjectContent Content,
    IReadOnlyList<KeyValuePair<string, string>> Headers,
    IReadOnlyList<KeyValuePair<string, string>> UserMetadata,
    ObjectCondition Condition)
{
    /// <summary>Within the bounds of IObjectStore.SetTagsAsync.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> Tags { get; init; } = [];
}

/// <param name="Owner">Of the delete marker, should there be one.</param>
/// <param name="VersionId">Null for the name and not one of its versions.</param>
/// <param name="Condition">Of the current version, or of the one that is named.</param>
public sealed record DeleteObjectRequest(string Owner, string? VersionId, ObjectCondition Condition);

/// <summary>What a copy gets beside the bytes.</summary>
/// <param name="Checksum">The source's own, or another over the same bytes.</param>
public sealed record CopyObjectRequest(
    string Owner,
    IReadOnlyList<KeyValuePair<string, string>> Headers,
    IReadOnlyList<KeyValuePair<string, string>> UserMetadata,
    StoredChecksum? Checksum,
    ObjectCondition Condition)
{
    /// <summary>The source's own, or others in their place.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> Tags { get; init; } = [];
}

/// <summary>What is to be added at the end of an object.</summary>
/// <param name="Combine">Told the new part and how many parts there are with it; says what the whole has then.</param>
public sealed record AppendObjectRequest(ObjectContent Content, Func<StoredPart, int, ContentDigest> Combine);

/// <summary>A rename.</summary>
/// <param name="ClientToken">Tells the same request sent again from another one; null when the client has none.</param>
/// <param name="Parameters">What else the request asks for, which has to be the same then.</param>
/// <param name="Check">Sees the source and what is under the new name, null for nothing, as they are when the name
/// changes; what it throws is thrown on. It runs again when one of them changed meanwhile.</param>
public sealed record RenameObjectRequest(
    string? ClientToken, string Parameters, Action<StoredObject, StoredObject?> Check);

public sealed record CreateUploadRequest(
    string Owner,
    IReadOnlyList<KeyValuePair<string, string>> Headers,
    IReadOnlyList<KeyValuePair<string, string>> UserMetadata,
    string? ChecksumAlgorithm,
    bool ChecksumIsComposite)
{
    /// <summary>Of the object it will become.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> Tags { get; init; } = [];
}

/// <param name="Parts">The parts to use, in order, as listed.</param>
public sealed record CompleteUploadRequest(
    string Owner, IReadOnlyList<StoredPart> Parts, string ETag, StoredChecksum? Checksum, ObjectCondition Condition);

/// <summary>Asks for a page of keys; see the mapping's ListQuery for the rules of <paramref name="After"/>.</summary>
public sealed record ListRequest(
    ReadOnlyMemory<byte> Prefix, ReadOnlyMemory<byte> Delimiter, ReadOnlyMemory<byte> After, int MaxItems);

/// <summary>Asks for a page of versions; see the mapping's VersionListQuery for the rules of the markers.</summary>
public sealed record ListVersionsRequest(
    ReadOnlyMemory<byte> Prefix,
    ReadOnlyMemory<byte> Delimiter,
    ReadOnlyMemory<byte> KeyMarker,
    string? VersionIdMarker,
    int MaxItems);

public sealed record ListUploadsRequest(
    ReadOnlyMemory<byte> Prefix,
    ReadOnlyMemory<byte> Delimiter,
    ReadOnlyMemory<byte> KeyMarker,
    string? UploadIdMarker,
    int MaxItems);
