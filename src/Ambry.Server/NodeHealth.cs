namespace Ambry.Server;

/// <summary>Whether a node is ready for requests.</summary>
/// <param name="IsReady">Every disk and replica serves, or was disabled by the operator.</param>
/// <param name="Faults">The reasons for not being ready, one per line.</param>
public sealed record NodeHealth(bool IsReady, IReadOnlyList<string> Faults);
