using System.Buffers.Binary;
using Ambry.Metadata;
using Ambry.Metadata.Feed;
using Ambry.Objects;

namespace Ambry.Backup.Format;

/// <summary>One version or delete marker in a backup. Immutable.</summary>
/// <param name="Version">As <see cref="Metadata.Sites.SiteCodec"/> carries it: with its number, and no blob.</param>
public sealed record BackupRow(string Bucket, ObjectKey Key, ObjectVersion Version, StoredContent Content)
{
    internal static BlobReference NoBlob { get; } = new(default);

    /// <summary>The id that clients know, or "null".</summary>
    public string VersionId => VersionIds.Format(Version);

    /// <summary>Drops all that belongs to one store: the blob, and the copies of bucket replication.</summary>
    /// <param name="version">With its parts and tags, which listings omit.</param>
    public static BackupRow Of(string bucket, ObjectKey key, ObjectVersion version, StoredContent content)
    {
        var exemption = ReplicationState.FirstField(ReplicationState.Of(version).Exemption);
        var fields = version.Fields.With(VersionFields.Replication, exemption).With(VersionFields.Installed, null);
        return new(bucket, key, version with { Blob = NoBlob, Fields = fields }, content);
    }
}

/// <summary>Where a version's stored bytes lie. They are ciphertext if the version is encrypted.</summary>
/// <param name="Sha256">In lower-case hex; null without bytes.</param>
public sealed record StoredContent(string? Sha256, IReadOnlyList<PackExtent> Extents)
{
    /// <summary>Of a delete marker or an empty object.</summary>
    public static StoredContent None { get; } = new(null, []);

    /// <summary>Tells the blob that was read from others. A repair changes nothing else of a version.</summary>
    public ulong Source { get; init; }

    public long SizeBytes => Extents.Sum(extent => (long)extent.Length);

    internal static ulong SourceOf(ObjectVersion version)
    {
        Span<byte> id = stackalloc byte[16];
        _ = version.Blob.Id.Uuid.TryWriteBytes(id, bigEndian: true, out _);
        return BinaryPrimitives.ReadUInt64BigEndian(id) ^ BinaryPrimitives.ReadUInt64BigEndian(id[8..]);
    }
}

/// <summary>A range of a pack's plaintext.</summary>
public readonly record struct PackExtent(string Pack, int Offset, int Length);
