namespace Ambry.Configuration;

/// <summary>The settings that only `ambry server DIR` has. Immutable.</summary>
/// <param name="HasPublicMetrics">Whether the metrics paths need no token.</param>
/// <param name="PublicUrl">The address under which clients know the server; null when none is configured.</param>
internal sealed record MinioOptions(bool HasPublicMetrics, Uri? PublicUrl);
