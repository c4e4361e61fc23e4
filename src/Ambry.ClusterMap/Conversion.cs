using Ambry.Protocol;

namespace Ambry.ClusterMap;

/// <summary>A partition's conversion to a code, from the request to its end.</summary>
/// <param name="Reopens">Whether the conversion sealed the partition, and so opens it again.</param>
public sealed record Conversion(ErasureCode Code, bool Reopens);
