using Ambry.Metadata.Commands;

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
