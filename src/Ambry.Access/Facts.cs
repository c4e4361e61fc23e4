namespace Ambry.Access;

/// <summary>The attributes of the resource and the request that rules may use.</summary>
/// <param name="BucketOwner">The account that owns the bucket; null when the bucket does not exist or the request names
/// none.</param>
public readonly record struct Facts(string? BucketOwner);
