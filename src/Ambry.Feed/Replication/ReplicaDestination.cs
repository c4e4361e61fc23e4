using Ambry.Gateway.Events;
using Ambry.Gateway.Replication;
using Ambry.Metadata;
using Ambry.Metadata.Feed;
using Ambry.S3.Client;

namespace Ambry.Feed.Replication;

/// <summary>One key at one destination. Thread safe.</summary>
/// <param name="Bucket">At the target.</param>
internal sealed record ReplicaDestination(
    FeedServices Services, S3Target Target, KnownTarget Known, BucketRecord Source, ObjectKey Key, string Bucket)
{
    /// <inheritdoc cref="RemoteCopy.Destination"/>
    public ulong Hash { get; } = ReplicationRules.DestinationOf(Known, Bucket);

    public string Path => $"{Bucket}/{Key}";

    public RemoteCopy? CopyOf(ObjectVersion version) => ReplicationState.Of(version).Find(Hash);

    public ValueTask StoreAsync(ObjectVersion version, RemoteCopy copy, CancellationToken token) =>
        Services.Feed.Replication.SetAsync(Source, Key, version, copy, token);

    /// <summary>Returns null for a version that is gone, or that needs a customer's key and so is no copy.</summary>
    public async Task<S3Target.Answer?> FindHeadAsync(string id, CancellationToken token)
    {
        try
        {
            return await Target.SendAsync(new(HttpMethod.Head, Path) { Query = [("versionId", id)] }, token);
        }
        catch (S3ClientException refusal) when ((int)refusal.Status is 400 or 404)
        {
            return null;
        }
    }
}
