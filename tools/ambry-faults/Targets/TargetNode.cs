using Ambry.Faults.Plans;

namespace Ambry.Faults.Targets;

/// <summary>A process or disk that is a target for faults. Immutable.</summary>
/// <param name="Role">data, metadata, gateway, machine or disk. Nodes of one role can replace each other.</param>
/// <param name="Admin">Its admin listener as HOST:PORT; null when its health cannot be queried.</param>
/// <param name="Faults">The faults that it supports.</param>
internal sealed record TargetNode(string Name, string Role, string? Admin, IReadOnlySet<FaultKind> Faults)
{
    /// <summary>The role of a process that started from folders or URLs.</summary>
    public const string Machine = "machine";

    /// <summary>The role of one folder of such a process.</summary>
    public const string Disk = "disk";

    /// <summary>
    /// How many of its role one fault may strike, also with the loss of their data. Null if any number may fail, but
    /// only one may lose data.
    /// </summary>
    public int? StruckTogetherMax { get; init; }
}
