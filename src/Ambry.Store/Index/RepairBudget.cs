namespace Ambry.Store.Index;

/// <summary>
/// Limits the files that one look-up rebuilds, since a disk that corrupts writes would cause an endless loop. Used by
/// one task.
/// </summary>
internal sealed class RepairBudget
{
    private int _left = 4;

    public bool TryTake() => _left-- > 0;
}
