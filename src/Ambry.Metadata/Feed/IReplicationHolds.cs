namespace Ambry.Metadata.Feed;

/// <summary>Finds the versions that replication still has to send, or a restore needs. Thread safe.</summary>
public interface IReplicationHolds
{
    /// <summary>Returns the indexes of the versions that must not expire.</summary>
    /// <exception cref="IOException">The answer is unknown.</exception>
    ValueTask<IReadOnlyList<int>> FindHeldAsync(
        BucketRecord bucket, IReadOnlyList<(ObjectKey Key, ObjectVersion Version)> versions, CancellationToken token);
}
