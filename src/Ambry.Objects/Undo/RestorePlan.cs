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

    /// <summary>Gives each key the object that it had at this moment.</summary>
    public DateTimeOffset? At { get; init; }

    /// <summary>Takes the place of the source's prefix; null keeps the keys.</summary>
    public byte[]? TargetPrefix { get; init; }

    /// <summary>Deletes the keys that did not exist at the moment.</summary>
    public bool DeletesNewer { get; init; }

    /// <summary>Removes the delete markers that were set since this time; null for none.</summary>
    public DateTimeOffset? MarkersSince { get; init; }

    public bool IsDryRun { get; init; }

    public bool IsInPlace => Target?.Id == Source.Bucket.Id
        && (TargetPrefix is null || Source.Prefix.Span.SequenceEqual(TargetPrefix));

    /// <summary>Returns why the plan cannot run; null if it can.</summary>
    public string? FindFault() => this switch
    {
        { Id: not null, Since: not null } or { Id: not null, At: not null } or { Since: not null, At: not null } =>
            "give only one of id, since and at",
        _ when (At ?? Since) > StartedAt => "the time is in the future",
        { At: not null, Source.Bucket.Versioning: not VersioningMode.Off } =>
            "a bucket with versioning has its earlier moments in its versions",
        { DeletesNewer: true } when At is null || !IsInPlace =>
            "newer keys are deleted only for a moment, and in place",
        _ when Target?.HasSetting(BucketSettingNames.Fallback) == true && (DeletesNewer || !IsInPlace) =>
            "the bucket falls back to an import's source, so it takes back only its own objects",
        _ => null,
    };

    internal ObjectKey TargetOf(ObjectKey key) =>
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
public sealed record RestoredKey(ObjectKey Key, RestoreOutcome Outcome, long SizeBytes = 0, string? Problem = null);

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
}

/// <summary>Returns why an object may not be restored to a key of the plan's target; null if it may.</summary>
public delegate Task<string?> RestoreCheck(StoredObject source, ObjectKey target);
