using Ambry.Faults.Plans;

namespace Ambry.Faults;

/// <summary>The options of a run. Immutable.</summary>
/// <param name="LiveBytesMax">The maximum total size of live objects.</param>
/// <param name="ThinkTime">Each client's pause between requests, or null for the default of its kind.</param>
internal sealed record RunOptions(
    TimeSpan Length,
    int Seed,
    IReadOnlyCollection<FaultKind> Kinds,
    long LiveBytesMax,
    TimeSpan? ThinkTime,
    string? AdminToken);
