using Ambry.Metadata.Commands;

namespace Ambry.Metadata.Undo;

/// <summary>Applies another command, and keeps the version or the bucket that it removes.</summary>
/// <param name="Inner">One that <see cref="TrashCodec.MayRetain"/> accepts.</param>
/// <param name="Kind"><see cref="CommandKind.RetainHistory"/> also keeps a delete marker.</param>
internal sealed record RetainCommand(Attribution Attribution, Command Inner, CommandKind Kind = CommandKind.Retain)
    : Command(Kind);

internal enum MarkerRemoval
{
    Forgotten,
    Deleted,

    /// <summary>The store itself removes it for the version below, so its row is no deletion to undo.</summary>
    Replaced,
}

/// <summary>
/// Puts the version of a row back at its place in the key's history, with its id. The version takes the row's
/// reference, and the row stays without one.
/// </summary>
/// <param name="Access">The version's <see cref="VersionFields.Access"/> from now on; empty for none.</param>
/// <param name="Replaces">The null version that a null version replaces; empty for none.</param>
internal sealed record ReturnVersionCommand(
    BucketId Bucket, ObjectKey Key, ulong Id, ReadOnlyMemory<byte> Access, Guid Replaces)
    : Command(CommandKind.ReturnVersion);

/// <summary>Adds a version below all others of its key. A null version stays one, whatever the versioning.</summary>
/// <param name="Below">The number of the key's oldest version; null if it has none.</param>
internal sealed record InsertOldestCommand(BucketId Bucket, ObjectKey Key, ObjectVersion Version, ulong? Below)
    : Command(CommandKind.InsertOldest);

/// <summary>Releases a bucket's oldest rows. The outcome's number is their count.</summary>
/// <param name="Now">Bounds the horizon, because a wrong clock may have dated a row.</param>
/// <param name="IsEarly">The rows may be young, so the disks still retain their content for running reads.</param>
internal sealed record SweepTrashCommand(
    BucketId Bucket, DateTimeOffset Before, DateTimeOffset Now, int RowsMax, bool IsEarly)
    : Command(CommandKind.SweepTrash);

/// <summary>Releases one row. The outcome's number is 1 if its blob has had other references.</summary>
/// <param name="Horizon">The least horizon of the bucket afterwards.</param>
internal sealed record EraseTrashCommand(BucketId Bucket, ObjectKey Key, ulong Id, DateTimeOffset Horizon)
    : Command(CommandKind.EraseTrash);

/// <summary>
/// Prepares a restore. If the row's key owns the blob, the row's reference joins the blob's reference set, where
/// <see cref="AddReferenceCommand"/> accepts it as a source.
/// </summary>
internal sealed record ShareTrashCommand(BucketId Bucket, ObjectKey Key, ulong Id) : Command(CommandKind.ShareTrash);

/// <summary>Removes a deleted bucket's record, and its tally unless that counts rows.</summary>
internal sealed record ForgetTrashCommand(BucketId Bucket) : Command(CommandKind.ForgetTrash);
