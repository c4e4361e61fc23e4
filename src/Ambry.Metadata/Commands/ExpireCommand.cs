namespace Ambry.Metadata.Commands;

/// <summary>Deletes a version for a lifecycle rule, if the rule still applies to it.</summary>
internal sealed record ExpireCommand(
    BucketId Bucket, ObjectKey Key, Expiry Expiry, VersioningMode Mode, MarkerSeed Marker)
    : Command(CommandKind.Expire);
