using System.Globalization;

namespace Ambry.Faults.Plans;

/// <summary>One fault of a plan. Immutable.</summary>
/// <param name="Nodes">The nodes affected simultaneously.</param>
/// <param name="Quiescence">The fault-free time before it.</param>
/// <param name="Length">The duration of the fault.</param>
internal sealed record FaultStep(
    int Number, FaultKind Kind, IReadOnlyList<string> Nodes, TimeSpan Quiescence, TimeSpan Length)
{
    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture,
        $"{Number,4}  {FaultKinds.NameOf(Kind)} {string.Join(" and ", Nodes)} for {Length.TotalSeconds:F1} s");
}
