using Ambry.Metadata.Commands;
using Ambry.Protocol;

namespace Ambry.Metadata.Sites;

/// <summary>
/// Gives a shard whose feed is on its site for good. Idempotent. PreconditionFailed if it belongs to another site.
/// </summary>
/// <param name="Restores">Ends the refusal of writes that the restore with this number began; 0 for none.</param>
/// <param name="RolledBackTo">Begins that refusal instead, as after a restore of a backup of this time.</param>
internal sealed record JoinSiteCommand(byte Site, int Restores, DateTimeOffset? RolledBackTo = null)
    : Command(CommandKind.JoinSite);

/// <summary>
/// Merges the state of a version at another site. The outcome has the version that the key then holds in its place.
/// NoSuchVersion asks for the content, Locked means that a locked null version is in the way, and PreconditionFailed
/// that another version has the number.
/// </summary>
/// <param name="Version">Without its blob.</param>
/// <param name="Blob">A local copy of the content; null if the caller has none.</param>
/// <param name="Damaged">The blob that the copy replaces if the version is here already.</param>
/// <param name="Now">The time for locks.</param>
internal sealed record MergeVersionCommand(
    BucketId Bucket, ObjectKey Key, ObjectVersion Version, BlobId? Blob, BlobId? Damaged, DateTimeOffset Now)
    : Command(CommandKind.MergeVersion);

/// <inheritdoc cref="MergeVersionCommand"/>
internal sealed record MergeTombstoneCommand(BucketId Bucket, ObjectKey Key, Tombstone Tombstone, DateTimeOffset Now)
    : Command(CommandKind.MergeTombstone);

/// <summary>Removes some tombstones up to a sequence of the feed. The outcome's number is their count.</summary>
internal sealed record PurgeTombstonesCommand(ulong Through) : Command(CommandKind.PurgeTombstones);

/// <summary>
/// Sets a site's clock back to a stamp if it is later. From then on, a stamp from the future concerns only its own key,
/// and the delete markers of rules are dated back. Idempotent.
/// </summary>
internal sealed record LimitClockCommand(ulong Limit) : Command(CommandKind.LimitClock);
