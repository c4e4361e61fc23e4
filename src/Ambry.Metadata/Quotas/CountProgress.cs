using Ambry.Metadata.State;

namespace Ambry.Metadata.Quotas;

/// <summary>How far a shard has counted its rows. A shard without this record keeps no counters. Immutable.</summary>
/// <param name="Cursor">The counters cover exactly the rows with smaller state keys.</param>
/// <param name="NeedsOwners">Owner quotas are in use, so a bucket may grow only once its owner is assigned.</param>
internal sealed record CountProgress(ReadOnlyMemory<byte> Cursor, bool NeedsOwners)
{
    /// <summary>The cursor of a complete count.</summary>
    public static ReadOnlyMemory<byte> End { get; } = StateKeys.Table(StateKeys.PartTable + 1);

    public static CountProgress Start { get; } = new(StateKeys.Table(StateKeys.ObjectTable), NeedsOwners: false);

    public bool IsComplete => Cursor.Span.SequenceEqual(End.Span);
}
