namespace Ambry.Metadata;

/// <summary>A bucket's id. Ids are never reused, so a bucket recreated under the same name is distinct.</summary>
public readonly record struct BucketId(uint Value);
