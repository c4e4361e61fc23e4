namespace Ambry.Configuration;

/// <summary>A bucket that the start creates if it is missing.</summary>
/// <param name="Policy">The bucket policy as JSON; null for a private bucket.</param>
internal sealed record StartupBucket(string Name, string? Policy);
