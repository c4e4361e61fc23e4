using System.Text;
using Ambry.Metadata;
using Ambry.Metadata.Feed;

namespace Ambry.Objects;

/// <summary>A version of another store, with the attributes that this store otherwise chooses. Immutable.</summary>
/// <param name="Number">From <see cref="VersionOrder.ImportedFrom"/>.</param>
/// <param name="SourceId">Null for the null version.</param>
/// <param name="Put">Its digest gives the ETag and the checksum. Null for a delete marker.</param>
public sealed record ImportedVersion(ulong Number, string? SourceId, DateTimeOffset LastModified, PutObjectRequest? Put)
{
    /// <summary>The parts that the source shows. The content is stored in one piece.</summary>
    public IReadOnlyList<PartSummary> Parts { get; init; } = [];

    /// <summary>The imported null version that this null version replaces.</summary>
    public ObjectVersion? Replaces { get; init; }

    /// <summary>A replica is not sent on, and gets the bucket's default retention like any other write.</summary>
    public bool IsReplica { get; init; }

    /// <summary>Its state in the source's replication; null for none.</summary>
    public ReplicationState? Replication { get; init; }

    /// <summary>The version without its reference and its content. It needs the digest.</summary>
    public ObjectVersion Describe(string owner)
    {
        ReadOnlyMemory<byte>? state = Replication is null
            ? ReplicationState.FirstField(IsReplica ? ChangeCause.Replication : 0)
            : Replication.Encode();
        var version = ObjectVersion.Marker(new MarkerSeed(Guid.Empty, LastModified, owner)) with
        {
            Number = Number,
            IsNull = SourceId is null,
            Fields = (Put?.Fields ?? []).With(VersionFields.SourceId, Encoding.UTF8.GetBytes(SourceId ?? ""))
                .With(VersionFields.Replication, state),
        };
        return Put?.Content.Digest() is not { } digest ? version : version with
        {
            Kind = VersionKind.Object,
            ETag = digest.ETag,
            Headers = Put.Headers,
            UserMetadata = Put.UserMetadata,
            Tags = Put.Tags,
            Checksum = digest.Checksums.Count > 0 ? digest.Checksums[0] : null,
            Parts = Parts,
        };
    }
}
