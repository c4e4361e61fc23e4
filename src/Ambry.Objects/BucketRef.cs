using Ambry.Metadata;

namespace Ambry.Objects;

/// <summary>
/// Identifies a bucket. A reference from a <see cref="Bucket"/> matches only that bucket, never a later one with the
/// same name. A bare name matches whichever bucket has it.
/// </summary>
public readonly record struct BucketRef(string Name)
{
    internal BucketId? Id { get; init; }

    public static implicit operator BucketRef(string name) => new(name);

    public override string ToString() => Name;

    internal static BucketRef Of(BucketRecord record) => new(record.Name) { Id = record.Id };

    internal bool Means(BucketRecord record) => Id is null || Id == record.Id;
}
