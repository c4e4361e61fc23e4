namespace Ambry.Metadata;

/// <summary>The position in its key's history at which a version expires. Log entries store the values.</summary>
public enum ExpiryKind : byte
{
    /// <summary>The current object. With versioning it gets a delete marker on top.</summary>
    Current = 1,

    Noncurrent = 2,

    /// <summary>A delete marker that is its key's only version.</summary>
    LoneMarker = 3,
}

/// <summary>
/// A version that a lifecycle rule selected, and the facts on which the selection rests. The shard checks them again,
/// because the key may have changed since it was listed.
/// </summary>
/// <param name="ReferenceId">Identifies the version; a null version can be replaced under the same selector.</param>
/// <param name="Tags">The tags that the version must still have.</param>
/// <param name="NewestListed">The number of the key's current version in the listing.</param>
/// <param name="NewerMin">How many of the listed newer versions must still exist, the current one included.</param>
public sealed record Expiry(
    ExpiryKind Kind,
    VersionRef Version,
    Guid ReferenceId,
    IReadOnlyList<KeyValuePair<string, string>> Tags,
    ulong NewestListed,
    byte NewerMin);
