using Ambry.Metadata.Commands;

namespace Ambry.Metadata.Undo;

/// <summary>Applies another command, and keeps the version or the bucket that it removes.</summary>
/// <param name="Inner">One that <see cref="TrashCodec.MayRetain"/> accepts.</param>
internal sealed record RetainCommand(Attribution Attribution, Command Inner) : Command(CommandKind.Retain);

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
