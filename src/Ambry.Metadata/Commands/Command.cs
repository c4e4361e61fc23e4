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
    SetField = 16,
    SetLock = 17,
    DeleteCheckedVersion = 18,
    SupersedeVersion = 19,
    PutPart = 21,
    AbortUpload = 22,
    BeginUpload = 24,
    CompleteVersion = 25,
    ReleaseReference = 31,
    AddVersionReference = 32,
    AcknowledgeGarbage = 40,
    PutSetting = 50,
    DeleteSetting = 51,

    /// <summary>
    /// PutSetting beyond the number of settings that the first releases allow; see <see cref="CommandLevel"/>.
    /// </summary>
    PutSettingOfMany = 52,
    BeginDeletion = 60,
    RemoveDeleted = 61,
    AbandonDeletion = 62,
    CloseForDeletion = 63,
    ReopenAfterDeletion = 64,
    ExchangeVersion = 70,

    /// <summary>Like ExchangeVersion, but the new version inherits the old one's tags.</summary>
    ExtendVersion = 71,
    Expire = 72,

    CountUsage = 80,
    AssignOwners = 81,
    FreezeShare = 82,
    GrantShare = 83,
    InContext = 90,
    EnableFeed = 91,
    TrimFeed = 92,
    SetReader = 93,
    RecordBlob = 94,
    SetReplication = 95,

    JoinSite = 100,
    MergeVersion = 101,
    MergeTombstone = 102,
    PurgeTombstones = 103,
    LimitClock = 104,

    ImportVersion = 110,
    ReviseImported = 111,
    MarkKey = 112,
    EndFallback = 113,
    ReplaceContent = 114,
    Retain = 120,
    SweepTrash = 121,
    EraseTrash = 122,
    ShareTrash = 123,
    ForgetTrash = 124,
    RetainHistory = 125,
    ReturnVersion = 126,
    InsertOldest = 127,
}

/// <summary>
/// A self-contained change to one shard. Equal commands applied to equal states have equal outcomes. Immutable.
/// </summary>
internal abstract record Command(CommandKind Kind);

/// <param name="Settings">Null or empty for a bucket without any.</param>
internal sealed record CreateBucketCommand(
    string Name,
    string Owner,
    string Region,
    int ShardCount,
    DateTimeOffset Now,
    ImmutableSortedDictionary<string, ReadOnlyMemory<byte>>? Settings = null)
    : Command(Settings is null or { IsEmpty: true }
        ? CommandKind.CreateBucket
        : CommandKind.CreateBucketWithSettings);

/// <summary>
/// Marks a bucket as being deleted in the system shard. Starts a new attempt, which fences off older ones; its number
/// is the outcome's number.
/// </summary>
/// <param name="OnlyIfBegun">Only takes over a deletion that another attempt began.</param>
internal sealed record BeginDeletionCommand(BucketId Bucket, string Name, bool OnlyIfBegun)
    : Command(CommandKind.BeginDeletion);

/// <summary>
/// Removes the bucket record or its deletion mark from the system shard, if the attempt is still the newest.
/// </summary>
internal sealed record EndDeletionCommand(CommandKind Kind, BucketId Bucket, string Name, ulong Attempt)
    : Command(Kind);

/// <summary>
/// Closes a bucket in one shard if it is empty there, or reopens it, unless the shard has seen a newer attempt.
/// </summary>
internal sealed record CloseForDeletionCommand(CommandKind Kind, BucketId Bucket, ulong Attempt) : Command(Kind);

/// <summary>Sets a setting of a bucket in the system shard, or removes it.</summary>
internal sealed record SetBucketSettingCommand(
    BucketId Bucket, string Name, string Setting, ReadOnlyMemory<byte>? Value)
    : Command(CommandKind.SetBucketSetting);

/// <param name="Mode">The bucket's versioning mode as known to the process that created the command.</param>
internal sealed record CommitObjectCommand(
    BucketId Bucket,
    ObjectKey Key,
    ObjectVersion Version,
    WriteCondition Condition,
    VersioningMode Mode = VersioningMode.Off) : Command(CommandKind.CommitVersion);

internal sealed record DeleteObjectCommand(
    BucketId Bucket,
    ObjectKey Key,
    WriteCondition Condition,
    VersioningMode Mode = VersioningMode.Off,
    MarkerSeed? Marker = null) : Command(CommandKind.DeleteCurrent);

/// <param name="Check">Without it, the version stays if it has any retention, even an expired one.</param>
internal sealed record DeleteVersionCommand(
    BucketId Bucket, ObjectKey Key, VersionRef Version, WriteCondition Condition, LockCheck? Check = null)
    : Command(Check is null ? CommandKind.DeleteVersion : CommandKind.DeleteCheckedVersion);

/// <summary>Applies <see cref="ObjectLock.Change"/> to the version with this reference id.</summary>
internal sealed record SetLockCommand(
    BucketId Bucket, ObjectKey Key, VersionRef Version, Guid Present, ObjectLock Change, LockCheck Check)
    : Command(CommandKind.SetLock);

/// <param name="Version">Null for the current one.</param>
internal sealed record SetTagsCommand(
    BucketId Bucket, ObjectKey Key, VersionRef? Version, IReadOnlyList<KeyValuePair<string, string>> Tags)
    : Command(CommandKind.SetTags);

/// <param name="Present">The version's reference id, which separates a null version from its successor.</param>
/// <param name="Field">An empty value removes the field.</param>
internal sealed record SetFieldCommand(
    BucketId Bucket,
    ObjectKey Key,
    VersionRef Version,
    Guid Present,
    VersionField Field) : Command(CommandKind.SetField);

/// <summary>Replaces or removes a specific version in an unversioned bucket.</summary>
/// <param name="Present">The reference id of the version that must be current.</param>
/// <param name="Version">The replacement; null to remove the version.</param>
/// <param name="Absorbs">The new blob has taken over the old blob's content, which is therefore not deleted.</param>
internal sealed record ExchangeCommand(
    BucketId Bucket,
    ObjectKey Key,
    Guid Present,
    ObjectVersion? Version,
    bool Absorbs,
    CommandKind Kind = CommandKind.ExchangeVersion) : Command(Kind);

/// <summary>The exchange in a bucket with versioning: installs a version or marker over the expected one.</summary>
internal sealed record SupersedeCommand(
    BucketId Bucket, ObjectKey Key, Guid Present, ObjectVersion Version, VersioningMode Mode, bool KeepsTags)
    : Command(CommandKind.SupersedeVersion);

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
    ObjectVersion Version,
    WriteCondition Condition,
    VersioningMode Mode = VersioningMode.Off) : Command(CommandKind.CompleteVersion);

/// <summary>A part used by a Complete. The blob id distinguishes it from a re-upload of that part.</summary>
internal readonly record struct UsedPart(int Number, BlobId Blob);

/// <param name="Number">The source's version if the source is the owning key; 0 for the current version.</param>
internal sealed record AddReferenceCommand(
    BlobId Blob,
    BucketId OwningBucket,
    ObjectKey OwningObjectKey,
    Guid Source,
    Guid NewReference,
    ulong Number = 0) : Command(CommandKind.AddVersionReference);

internal sealed record ReleaseReferenceCommand(BlobId Blob, Guid ReferenceId) : Command(CommandKind.ReleaseReference);

internal sealed record AcknowledgeGarbageCommand(IReadOnlyList<ulong> Sequences)
    : Command(CommandKind.AcknowledgeGarbage);

/// <summary>Sets a system setting if its version is the expected one.</summary>
/// <param name="Kind">PutSetting or PutSettingOfMany.</param>
internal sealed record PutSettingCommand(
    string Name, ReadOnlyMemory<byte> Value, ulong? Expected, CommandKind Kind = CommandKind.PutSetting)
    : Command(Kind);

internal sealed record DeleteSettingCommand(string Name, ulong? Expected) : Command(CommandKind.DeleteSetting);

/// <summary>The result of a command. A command that fails changes nothing.</summary>
/// <param name="Number">The setting's version after the command; 0 if it is absent.</param>
internal readonly record struct CommandOutcome(
    MetadataError Error, ObjectVersion? Version = null, BucketRecord? Bucket = null, ulong Number = 0)
{
    public static CommandOutcome Done => default;
}
