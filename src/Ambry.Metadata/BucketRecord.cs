using System.Collections.Immutable;

namespace Ambry.Metadata;

/// <summary>A bucket's record in the system shard. Immutable; equality includes the settings.</summary>
/// <param name="Creator">The account that created it; see <see cref="Owner"/>.</param>
/// <param name="ShardCount">How many shards use its keys, from 1 to the number of shards.</param>
public sealed record BucketRecord(
    BucketId Id, string Name, DateTimeOffset CreatedAt, string Creator, string Region, int ShardCount)
{
    /// <summary>
    /// The settings in ordinal name order, within the bounds of <see cref="BucketSettings"/>. Empty in an owning key,
    /// which only locates the bucket.
    /// </summary>
    public ImmutableSortedDictionary<string, ReadOnlyMemory<byte>> Settings { get; init; } = BucketSettings.None;

    /// <summary>
    /// The ids of the long settings of a cached record. <see cref="IMetadataStore.FindBucketSettingAsync"/> reads their
    /// content on demand. Empty in a record that has all its settings.
    /// </summary>
    public ImmutableSortedDictionary<string, DocumentId> Documents { get; init; } = BucketSettings.NoDocuments;

    /// <summary>The creator, unless ownership was transferred.</summary>
    public string Owner => BucketSettings.OwnerOf(this);

    /// <summary>The mode stored in <see cref="BucketSettings.Versioning"/>.</summary>
    public VersioningMode Versioning => BucketSettings.ModeOf(Settings);

    /// <summary>A reference to this exact bucket.</summary>
    public BucketRef Ref => new(Name) { Id = Id };

    public bool HasSetting(string name) => Settings.ContainsKey(name) || Documents.ContainsKey(name);

    public bool Equals(BucketRecord? other) =>
        other is not null
        && (Id, Name, CreatedAt, Creator, Region, ShardCount)
            .Equals((other.Id, other.Name, other.CreatedAt, other.Creator, other.Region, other.ShardCount))
        && BucketSettings.AreEqual(Settings, other.Settings)
        && Documents.SequenceEqual(other.Documents);

    public override int GetHashCode() => HashCode.Combine(Id, Name, CreatedAt, Settings.Count);
}
