namespace Ambry.Metadata;

/// <summary>
/// Identifies a bucket. <see cref="BucketRecord.Ref"/> matches only that bucket, never a later one with the
/// same name. A bare name matches whichever bucket has it.
/// </summary>
public readonly record struct BucketRef(string Name)
{
    internal BucketId? Id { get; init; }

    public static implicit operator BucketRef(string name) => new(name);

    public override string ToString() => Name;

    public bool Means(BucketRecord record) => Id is null || Id == record.Id;
}
