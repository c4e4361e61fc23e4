using Ambry.Metadata;
using Ambry.Router;

namespace Ambry.Objects;

/// <summary>The other sites of a store's group. Outside a group it returns null at once. Thread safe.</summary>
public interface IPeerSites
{
    /// <summary>Whether this site knows that a rollback gave it older keys and policies than the group's.</summary>
    bool HasOutdatedRights { get; }

    /// <summary>Identifies this site; null outside a group.</summary>
    (Guid Group, int Number)? Place => null;

    /// <summary>The names of the peers whose last call has failed.</summary>
    IReadOnlyList<string> Absent => [];

    /// <summary>Whether requests for a bucket's objects consult the peers.</summary>
    bool Asks(BucketRecord bucket);

    /// <summary>Returns the name of the only site that accepts a bucket's writes; null if this one does.</summary>
    string? FindWritingSite(BucketRecord bucket);

    /// <summary>Returns null if no peer has the version, if it is a delete marker, or if it was deleted here.</summary>
    /// <param name="selector">Null for the current version of a key that has none here.</param>
    ValueTask<PeerVersion?> FindAsync(
        BucketRecord bucket, ObjectKey key, VersionRef? selector, CancellationToken token);

    /// <summary>Brings what the peers have of a version to this site, so that a request can act on it.</summary>
    /// <param name="selector">Null for the current version.</param>
    /// <returns>The version that has not arrived within the limit; null if this site lacks none.</returns>
    /// <exception cref="IOException">The first copy of the bucket is incomplete, and no peer answers.</exception>
    ValueTask<ObjectVersion?> FetchAsync(
        BucketRecord bucket, ObjectKey key, VersionRef? selector, TimeSpan limit, CancellationToken token);

    /// <summary>Deletes a version that has not arrived. Returns false if it is locked, or on a fault.</summary>
    ValueTask<bool> TryRemoveAsync(BucketRecord bucket, ObjectKey key, ObjectVersion version, CancellationToken token);

    /// <summary>Returns false if the first copy of a bucket does not end within the limit.</summary>
    ValueTask<bool> WaitForCopyAsync(BucketRecord bucket, TimeSpan limit, CancellationToken token);
}

/// <summary>A version that only another site has so far.</summary>
/// <param name="Version">Has no blob.</param>
/// <param name="Open">Opens a range of its stored bytes, by offset and length. Faults are IOExceptions.</param>
public sealed record PeerVersion(ObjectVersion Version, Func<long, long, IBlobReader> Open)
{
    /// <summary>The result can be described and read, but it must not be copied or changed.</summary>
    public StoredObject ToStored(ObjectPath path, BucketRecord bucket) =>
        StoredObject.Of(path, bucket, Version) with { Peer = this };
}
