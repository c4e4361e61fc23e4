using Ambry.Faults.Plans;

namespace Ambry.Faults.Targets;

/// <summary>A cluster process that is a target for faults. Immutable.</summary>
/// <param name="Role">data, metadata or gateway. Nodes of one role can replace each other.</param>
/// <param name="Admin">Its admin listener as HOST:PORT; null when its health cannot be queried.</param>
/// <param name="Faults">The faults that it supports.</param>
internal sealed record TargetNode(string Name, string Role, string? Admin, IReadOnlySet<FaultKind> Faults);
