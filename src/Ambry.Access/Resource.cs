namespace Ambry.Access;

/// <summary>The target of an action.</summary>
/// <param name="Bucket">Null for the store as a whole.</param>
/// <param name="Key">Empty for the bucket itself.</param>
public readonly record struct Resource(string? Bucket, ReadOnlyMemory<byte> Key)
{
    public static readonly Resource Store;
}
