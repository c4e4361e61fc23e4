using System.Text.Json.Serialization;

namespace Ambry.ClusterMap.Status;

/// <summary>How far the last full replica of a conversion has compared its blobs with their fragments.</summary>
/// <param name="CheckedLsn">The records up to here are compared.</param>
/// <param name="LastLsn">The replica's newest record.</param>
/// <param name="Blobs">The live blobs that were equal.</param>
/// <param name="Problem">Why the check does not advance; null if it does.</param>
public sealed record ConversionCheckStatus(
    long CheckedLsn,
    long LastLsn,
    long Blobs,
    bool Passed,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Problem = null);
