using System.Collections.Immutable;
using Ambry.Protocol;

namespace Ambry.Metadata.Commands;

/// <summary>
/// The type of a command. Log entries store the values, so they never change. 2 to 6, 10, 11, 20, 23 and 30 are
/// reserved: logs older than format 1 hold them.
/// </summary>
internal enum CommandKind : byte
{
    CreateBucket = 1,
    SetBucketSetting = 7,
    CreateBucketWithSettings = 8,
    CommitVersion = 12,
    DeleteCurrent = 13,
    DeleteVersion = 14,
    SetTags = 15,
    PutPart = 21,
    AbortUpload = 22,
    BeginUpload = 24,
    CompleteVersion = 25,
    ReleaseReference = 31,
    AddVersionReference = 32,
    AcknowledgeGarbage = 40,
    PutSetting = 50,
    DeleteSetting = 51,

    /// <summary>As PutSetting, where there are more than the first releases take; see <see cref="CommandLevel"/>.
    /// </summary>
    PutSettingOfMany = 52,
    BeginDeletion = 60,
    RemoveDeleted = 61,
    AbandonDeletion = 62,
    CloseForDeletion = 63,
    ReopenAfterDeletion = 64,
    ExchangeVersion = 70,

    /// <summary>The same, but the new version gets the tags of the old one.</summary>
    ExtendVersion = 71,
}

/// <summary>
/// One change of one shard, with all that is needed to decide it: applied to equal state, equal commands have equal
/// outcomes. Immutable.
/// </summary>
internal abstract record Command(CommandKind Kind);

/// <param name="Settings">Null or empty for a bucket without any.</param>
internal sealed record CreateBucketCommand(
    string Name,
    string Owner,
    string Region,
    int Width,
    DateTimeOffset Now,
    ImmutableSortedDictionary<string, ReadOnlyMemory<byte>>? Settings = null)
    : Command(Settings is null or { IsEmpty: true }
        ? CommandKind.CreateBucket
        : CommandKind.CreateBucketWithSettings);

/// <summary>
/// Marks a bucket as being deleted, in the system shard, by a new attempt whose number is the outcome's version: older
/// attempts can do nothing from then on.
/// </summary>
/// <param name="OnlyIfBegun">Only takes over what another attempt began.</param>
internal sealed record BeginDeletionCommand(BucketId Bucket, string Name, bool OnlyIfBegun)
    : Command(CommandKind.BeginDeletion);

/// <summary>Removes the record, or takes the mark away, if the attempt is still the newest; in the system
/// shard.</summary>
internal sealed record EndDeletionCommand(CommandKind Kind, BucketId Bucket, string Name, ulong Attempt)
    : Command(Kind);

/// <summary>Closes a bucket in one shard if it is empty there, or opens it again, if no newer attempt was
/// here.</summary>
internal sealed record CloseForDeletionCommand(CommandKind Kind, BucketId Bucket, ulong Attempt) : Command(Kind);

/// <summary>Sets a setting of a bucket in the system shard, or removes it.</summary>
internal sealed record SetBucketSettingCommand(
    BucketId Bucket, string Name, string Setting, ReadOnlyMemory<byte>? Value)
    : Command(CommandKind.SetBucketSetting);

/// <param name="Mode">Of the bucket, as the process knew it when it made the command.</param>
internal sealed record CommitObjectCommand(
    BucketId Bucket,
    ObjectKey Key,
    ObjectVersion Entry,
    WriteCondition Condition,
    VersioningMode Mode = VersioningMode.Off) : Command(CommandKind.CommitVersion);

internal sealed record DeleteObjectCommand(
    BucketId Bucket,
    ObjectKey Key,
    WriteCondition Condition,
    VersioningMode Mode = VersioningMode.Off,
    MarkerSeed? Marker = null) : Command(CommandKind.DeleteCurrent);

internal sealed record DeleteVersionCommand(
    BucketId Bucket, ObjectKey Key, VersionRef Version, WriteCondition Condition)
    : Command(CommandKind.DeleteVersion);

/// <param name="Version">Null for the current one.</param>
internal sealed record SetTagsCommand(
    BucketId Bucket, ObjectKey Key, VersionRef? Version, IReadOnlyList<NameValue> Tags)
    : Command(CommandKind.SetTags);

/// <summary>Puts an entry in the place of one certain version, or takes that away, in a bucket without versioning.
/// </summary>
/// <param name="Present">The holder of the version that has to be the current one.</param>
/// <param name="Entry">Null to take it away.</param>
/// <param name="Absorbs">The entry's blob has taken over what the other's is made of: that is not deleted.</param>
internal sealed record ExchangeCommand(
    BucketId Bucket,
    ObjectKey Key,
    Guid Present,
    ObjectVersion? Entry,
    bool Absorbs,
    CommandKind Kind = CommandKind.ExchangeVersion) : Command(Kind);

internal sealed record CreateUploadCommand(
    BucketId Bucket, UploadRecord Upload) : Command(CommandKind.BeginUpload);

internal sealed record PutPartCommand(BucketId Bucket, ObjectKey Key, Guid Upload, PartRecord Part)
    : Command(CommandKind.PutPart);

internal sealed record AbortUploadCommand(BucketId Bucket, ObjectKey Key, Guid Upload)
    : Command(CommandKind.AbortUpload);

internal sealed record CompleteUploadCommand(
    BucketId Bucket,
    ObjectKey Key,
    Guid Upload,
    IReadOnlyList<UsedPart> UsedParts,
    ObjectVersion Entry,
    WriteCondition Condition,
    VersioningMode Mode = VersioningMode.Off) : Command(CommandKind.CompleteVersion);

/// <summary>A part a Complete was built from; its blob tells it from another upload of the same number.</summary>
internal readonly record struct UsedPart(int Number, BlobId Blob);

/// <param name="Version">Of the source when it is the blob's first name; 0 for the current one.</param>
internal sealed record AddReferenceCommand(
    BlobId Blob,
    BucketId OwningBucket,
    ObjectKey OwningObjectKey,
    Guid Source,
    Guid NewReference,
    ulong Version = 0) : Command(CommandKind.AddVersionReference);

internal sealed record ReleaseReferenceCommand(BlobId Blob, Guid ReferenceId) : Command(CommandKind.ReleaseReference);

internal sealed record AcknowledgeGarbageCommand(IReadOnlyList<ulong> Sequences)
    : Command(CommandKind.AcknowledgeGarbage);

/// <summary>Sets a setting of the mapping if its version is the expected one.</summary>
/// <param name="Kind">PutSetting or PutSettingOfMany.</param>
internal sealed record PutSettingCommand(
    string Name, ReadOnlyMemory<byte> Value, ulong? Expected, CommandKind Kind = CommandKind.PutSetting)
    : Command(Kind);

internal sealed record DeleteSettingCommand(string Name, ulong? Expected) : Command(CommandKind.DeleteSetting);

/// <summary>What applying a command answers. Errors change nothing.</summary>
/// <param name="Version">Of a setting, after the command; 0 when there is none.</param>
internal readonly record struct CommandOutcome(
    MetadataError Error, ObjectVersion? Entry = null, BucketRecord? Bucket = null, ulong Version = 0)
{
    public static CommandOutcome Done => default;
}
