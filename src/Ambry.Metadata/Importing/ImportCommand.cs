using Ambry.Metadata.Commands;
using Ambry.Protocol;

namespace Ambry.Metadata.Importing;

/// <summary>Adds a version with its own number, below all versions that were written here.</summary>
/// <param name="Fallback">The bucket's fall-back as the caller knows it; empty for none.</param>
/// <param name="Replaces">The reference id of the imported null version that a null version may replace.</param>
internal sealed record ImportVersionCommand(
    BucketId Bucket, ObjectKey Key, Guid Fallback, ObjectVersion Version, Guid Replaces)
    : Command(CommandKind.ImportVersion);

/// <summary>Follows a change at the source in the imported version with the reference id.</summary>
/// <param name="Tags">Null removes the version, unless it is locked.</param>
internal sealed record ReviseImportedCommand(
    BucketId Bucket,
    ObjectKey Key,
    Guid Fallback,
    VersionRef Version,
    Guid Present,
    DateTimeOffset Now,
    IReadOnlyList<KeyValuePair<string, string>>? Tags) : Command(CommandKind.ReviseImported);

/// <summary>Raises the mark of a key. It never lowers one.</summary>
internal sealed record MarkKeyCommand(BucketId Bucket, ObjectKey Key, Guid Fallback, KeyMark Mark)
    : Command(CommandKind.MarkKey);

/// <summary>
/// Refuses the fall-back's commands from now on, and removes some of the bucket's marks. The outcome's number is their
/// count.
/// </summary>
internal sealed record EndFallbackCommand(BucketId Bucket, Guid Fallback) : Command(CommandKind.EndFallback);

/// <summary>
/// Gives a version the blob, the reference id and the envelope of <paramref name="Right"/>, if it still has those of
/// <paramref name="Wrong"/>.
/// </summary>
internal sealed record ReplaceContentCommand(
    BucketId Bucket, ObjectKey Key, VersionRef Version, ContentPlace Wrong, ContentPlace Right)
    : Command(CommandKind.ReplaceContent);

/// <param name="Fields">Only the envelope, if there is one.</param>
internal sealed record ContentPlace(BlobId Blob, Guid ReferenceId, IReadOnlyList<VersionField> Fields)
{
    public ReadOnlyMemory<byte> Envelope => Fields.Find(VersionFields.Encryption) ?? default;

    public static ContentPlace Of(ObjectVersion version) => new(
        version.Blob.Id, version.ReferenceId, [.. version.Fields.Where(one => one.Number == VersionFields.Encryption)]);

    public bool IsOf(ObjectVersion version) => (Blob, ReferenceId) == (version.Blob.Id, version.ReferenceId)
        && Envelope.Span.SequenceEqual(Of(version).Envelope.Span);
}
