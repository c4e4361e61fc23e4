using Ambry.Metadata.Commands;
using Ambry.Metadata.Importing;
using Ambry.Metadata.Operations;

namespace Ambry.Metadata.Undo;

/// <summary>
/// Repeats writes that a lost store had taken. The caller states the facts of each one, so the bucket's present
/// versioning and the present undo policy do not matter: a removed version becomes a row of undo exactly if the call
/// has an attribution, and is released otherwise. Thread safe.
/// </summary>
public sealed class RepeatedWrites
{
    private readonly ShardSet _shards;
    private readonly LocalControl _control;

    internal RepeatedWrites(ShardSet shards, LocalControl control) => (_shards, _control) = (shards, control);

    /// <summary>Makes a version current. If it is a null version, it replaces the key's null version.</summary>
    public ValueTask<ObjectResult> CommitAsync(
        BucketRecord bucket,
        ObjectKey key,
        ObjectVersion version,
        WriteCondition condition,
        Attribution? removal,
        CancellationToken token)
    {
        var mode = !version.IsNull ? VersioningMode.Enabled
            : _shards.ModeOf(bucket) == VersioningMode.Off ? VersioningMode.Off
            : VersioningMode.Suspended;
        var command = new CommitObjectCommand(bucket.Id, key, version, condition, mode);
        return ChangeAsync(bucket, key, command, removal, token);
    }

    /// <summary>Adds an imported version at the place of its number.</summary>
    /// <param name="replaces">The imported null version that a null version replaces.</param>
    public ValueTask<ObjectResult> InsertAsync(
        BucketRecord bucket,
        ObjectKey key,
        ObjectVersion version,
        ObjectVersion? replaces,
        Attribution? removal,
        CancellationToken token)
    {
        var command = new ImportVersionCommand(bucket.Id, key, Guid.Empty, version, replaces?.ReferenceId ?? default);
        return ChangeAsync(bucket, key, command, removal, token);
    }

    public ValueTask<ObjectResult> RemoveAsync(
        BucketRecord bucket,
        ObjectKey key,
        ObjectVersion version,
        LockCheck check,
        Attribution? removal,
        CancellationToken token)
    {
        var command = new DeleteVersionCommand(
            bucket.Id, key, VersionRef.Of(version), default, BucketLock.Of(bucket) is null ? null : check);
        return ChangeAsync(bucket, key, command, removal, token);
    }

    /// <param name="removal">Null leaves it to the undo policy whether the bucket is kept.</param>
    public ValueTask<MetadataError> DeleteBucketAsync(
        BucketRecord bucket, Attribution? removal, CancellationToken token) =>
        _control.DeleteBucketAsync(bucket, removal, token);

    private ValueTask<ObjectResult> ChangeAsync(
        BucketRecord bucket, ObjectKey key, Command command, Attribution? removal, CancellationToken token) =>
        _shards.ChangeObjectAsync(
            bucket, key, command, inner => removal is { } given ? new RetainCommand(given, inner) : inner, token);
}
