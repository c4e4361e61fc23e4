using Ambry.Gateway.InProcess;
using Ambry.Import.Drives;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Protocol;

namespace Ambry.Import.Sources;

/// <summary>An entry of a source's listing: a version, a delete marker or a common prefix. Immutable.</summary>
/// <param name="Id">Null for the null version.</param>
/// <param name="ETag">Without quotes. Empty if it is known only once the version is read, as for a file.</param>
/// <param name="LastModified">To the millisecond.</param>
internal sealed record SourceVersion(
    ObjectKey Key, string? Id, long SizeBytes, string ETag, DateTimeOffset LastModified)
{
    /// <summary>It has the form of a multipart ETag, so that no client compares it with the content.</summary>
    private const string UnknownETag = "00000000000000000000000000000000-1";

    /// <summary>A listing encodes its versions, and only a well-formed id decodes.</summary>
    private static readonly BlobReference NoBlob = new(new BlobId(default, 0, 0, default, BlobKind.Simple, Guid.Empty));

    public bool IsMarker { get; init; }

    public bool IsPrefix { get; init; }

    /// <summary>Whether the source's listings omit it.</summary>
    public bool IsHidden { get; init; }

    /// <summary>Whether a client waits for its first byte.</summary>
    public bool IsAwaited { get; init; }

    public bool IsLatest { get; init; } = true;

    public string? StorageClass { get; init; }

    /// <summary>Why it cannot be read from MinIO's drives; null if nothing is known against that.</summary>
    public string? Obstacle { get; init; }

    /// <summary>Its place on MinIO's drives, so that a key's description is read once for all its versions.</summary>
    public StoredVersion? Stored { get; init; }

    /// <summary>
    /// The version of a backup as it is stored here, with its number and without a blob. Its source then reads stored
    /// bytes, and checks a read of all of them.
    /// </summary>
    public ObjectVersion? Saved { get; init; }

    /// <summary>Whether it stands for all versions of a key whose description cannot be read.</summary>
    public bool IsUnknown => Obstacle is not null && Stored is null;

    public static SourceVersion OfPrefix(ObjectKey prefix) => new(prefix, null, 0, "", default) { IsPrefix = true };

    public static DateTimeOffset ToMilliseconds(DateTimeOffset time) =>
        DateTimeOffset.FromUnixTimeMilliseconds(Math.Max(time.ToUnixTimeMilliseconds(), 0));

    /// <summary>Whether a version here is this one. A null version is known only by its attributes.</summary>
    public bool Matches(ObjectVersion local) =>
        local.IsDeleteMarker == IsMarker && local.SizeBytes == SizeBytes && local.LastModified == LastModified
        && (ETag.Length == 0 || local.ETag == ETag);

    /// <summary>The form for a listing. It has no reference id, as it is not stored.</summary>
    public ObjectVersion ToListed(string owner) => Saved is not null
        ? Saved with { Blob = NoBlob }
        : new ImportedVersion(VersionOrder.ImportedFrom, Id, LastModified, Put: null).Describe(owner) with
        {
            Kind = IsMarker ? VersionKind.DeleteMarker : VersionKind.Object,
            Blob = NoBlob,
            SizeBytes = SizeBytes,
            ETag = ETag.Length > 0 || IsMarker ? ETag : UnknownETag,
            Headers = ForeignObjects.HeadersOfClass(StorageClass),
        };

    public override string ToString() => Id is null ? $"{Key}" : $"{Key} (version {Id})";
}
