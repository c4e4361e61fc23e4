using Ambry.Faults.Plans;

namespace Ambry.Faults;

/// <summary>The options of a run. Immutable.</summary>
/// <param name="LiveBytesMax">The maximum total size of live objects.</param>
internal sealed record RunOptions(
    TimeSpan Length, int Seed, IReadOnlyCollection<FaultKind> Kinds, long LiveBytesMax, string? AdminToken)
{
    /// <summary>Added to each client's pause between requests.</summary>
    public TimeSpan Pace { get; init; }
}
