using Ambry.Metadata;
using Ambry.Metadata.Undo;

namespace Ambry.Objects.Undo;

/// <summary>
/// What one restore does. Without <see cref="Id"/> and <see cref="At"/>, it brings deleted keys back. Immutable.
/// </summary>
/// <param name="Target">Null in the dry run for a bucket that does not exist yet.</param>
/// <param name="StartedAt">A key that is written or deleted later stays as it is.</param>
public sealed record RestorePlan(TrashRange Source, BucketRecord? Target, DateTimeOffset StartedAt)
{
    /// <summary>Restores this row of a key, also over an existing object.</summary>
    public ulong? Id { get; init; }

    /// <summary>Leaves out earlier deletions.</summary>
    public DateTimeOffset? Since { get; init; }

    /// <summary>Leaves out later deletions.</summary>
    public DateTimeOffset? Until { get; init; }

    /// <summary>Leaves out the deletions of other callers.</summary>
    public string? By { get; init; }

    /// <summary>Leaves out a key's earlier removals, and names them: strangers could not read those objects.</summary>
    public Func<ObjectKey, DateTimeOffset?> PublicSinceOf { get; init; } = _ => null;

    /// <summary>The latest of those times, for messages.</summary>
    public DateTimeOffset? PublicSince { get; init; }

    /// <summary>Whether the objects of a private bucket go to another one that is public.</summary>
    public bool PublishesSource { get; init; }

    /// <summary>Gives each key the object that it had at this moment.</summary>
    public DateTimeOffset? At { get; init; }

    /// <summary>Takes the place of the source's prefix; null keeps the keys.</summary>
    public byte[]? TargetPrefix { get; init; }

    /// <summary>Deletes the keys that did not exist at the moment.</summary>
    public bool DeletesNewer { get; init; }

    /// <summary>Removes the delete markers that were set since this time; null for none.</summary>
    public DateTimeOffset? MarkersSince { get; init; }

    public bool IsDryRun { get; init; }

    /// <summary>Whether objects get their grants back. An object of another account's bucket never does.</summary>
    public bool RestoresAcls { get; init; }

    /// <summary>Returns an object's access field without the grants to others. The default removes the field.</summary>
    public Func<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> ToPrivate { get; init; } = _ => default;

    /// <summary>Whether the target's policy admits strangers.</summary>
    public bool IsTargetPublic { get; init; }

    /// <summary>Whether the source is deleted, so that no live key holds a part of its history.</summary>
    public bool IsSourceDeleted { get; init; }

    public bool IsInPlace => Target?.Id == Source.Bucket.Id
        && (TargetPrefix is null || Source.Prefix.Span.SequenceEqual(TargetPrefix));

    /// <summary>Whether it restores all versions of a key together.</summary>
    internal bool HasHistory => Id is null && Source.Bucket.Versioning != VersioningMode.Off;

    /// <summary>Returns why the plan cannot run; null if it can.</summary>
    public string? FindFault() => this switch
    {
        { Id: not null, Since: not null } or { Id: not null, At: not null } or { Since: not null, At: not null } =>
            "give only one of id, since and at",
        _ when (At ?? Since) > StartedAt => "the time is in the future",
        _ when (Until is not null || By is not null) && (Id is not null || At is not null) =>
            "until and by select deletions, so they go with neither id nor at",
        { At: not null, HasHistory: true, MarkersSince: null } =>
            "in a bucket with versioning, only an operator restores a moment",
        { At: not null, HasHistory: true } when Source.Bucket.HasSetting(BucketSettingNames.Fallback) =>
            "the bucket has versioning and falls back to an import's source, so its earlier moments are unknown",
        { RestoresAcls: true, Target: { } target } when target.Owner != Source.Bucket.Owner =>
            "ACLs return only to a bucket of the same account",
        { DeletesNewer: true } when At is null || !IsInPlace =>
            "newer keys are deleted only for a moment, and in place",
        _ when Target?.HasSetting(BucketSettingNames.Fallback) == true && (DeletesNewer || !IsInPlace) =>
            "the bucket falls back to an import's source, so it takes back only its own objects",
        _ => null,
    };

    /// <summary>Whether a removal is one of those asked for, regardless of <see cref="PublicSinceOf"/>.</summary>
    internal bool Selects(Attribution removal) =>
        !(removal.At < Since) && !(removal.At > Until) && (By is null || removal.By == By);

    /// <summary>
    /// The access field of a restored version. The writer stays the owner, because the bucket's policy and owner
    /// have no right to another account's object.
    /// </summary>
    internal ReadOnlyMemory<byte> AccessOf(ObjectVersion source) =>
        source.Fields.Find(VersionFields.Access) is not { } field ? default
        : (Target ?? Source.Bucket).Owner != Source.Bucket.Owner ? default
        : RestoresAcls ? field
        : ToPrivate(field);

    internal bool DropsGrants(ObjectVersion source) =>
        source.Fields.Find(VersionFields.Access) is { } field && !field.Span.SequenceEqual(AccessOf(source).Span);

    public ObjectKey TargetOf(ObjectKey key) =>
        TargetPrefix is null ? key : new((byte[])[.. TargetPrefix, .. key.Span[Source.Prefix.Length..]]);
}

/// <summary>A restore first visits the live keys, and then the rows, because a version only moves that way.</summary>
/// <param name="After">The last key that is done; empty for none.</param>
public sealed record RestoreCursor(bool IsAtRows, byte[] After);

/// <param name="Next">Null at the end.</param>
public sealed record RestoreStep(IReadOnlyList<RestoredKey> Keys, RestoreCursor? Next)
{
    /// <summary>Set if the plan's moment is before this horizon. The step has then changed nothing.</summary>
    public DateTimeOffset? MissedHorizon { get; init; }
}

/// <param name="Problem">Why it was skipped or has failed.</param>
public sealed record RestoredKey(ObjectKey Key, RestoreOutcome Outcome, long SizeBytes = 0, string? Problem = null)
{
    /// <summary>The parts of the key's earlier state that the restore leaves out on purpose.</summary>
    public IReadOnlyList<string> Omissions { get; init; } = [];

    internal RestoredKey Omit(string? omission) =>
        omission is null || Omissions.Contains(omission) ? this : this with { Omissions = [.. Omissions, omission] };
}

public enum RestoreOutcome
{
    Restored,

    /// <summary>The key already has that object.</summary>
    Unchanged,

    /// <summary>The key has a later write, which stays.</summary>
    Skipped,

    /// <summary>The key did not exist at the moment.</summary>
    Deleted,
    Failed,

    /// <summary>The plan asks for nothing of this key. It only has omissions.</summary>
    Left,
}

/// <summary>Returns why an object may not be restored to a key of the plan's target; null if it may.</summary>
public delegate Task<string?> RestoreCheck(StoredObject source, ObjectKey target);
