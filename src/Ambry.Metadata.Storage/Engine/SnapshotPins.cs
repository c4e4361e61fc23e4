using System.Diagnostics.CodeAnalysis;

namespace Ambry.Metadata.Storage.Engine;

/// <summary>
/// Tracks which replaced leaves snapshots still need and which can be deleted. A flush that replaces a leaf in a
/// snapshot's directory writes the new content under a new id and pins the old leaf. The same transaction records the
/// pin in the file, so opening finds the leftovers of a crash. Uses memory only for pinned leaves. Engine thread only.
/// </summary>
internal sealed class SnapshotPins
{
    private readonly List<long> _snapshots = [];
    private readonly Dictionary<int, Lifetime> _retained = [];
    private readonly Queue<int> _garbage;
    private readonly Dictionary<long, long> _firstBlocks = [];

    /// <param name="left">Leaves pinned by an earlier run, which are now garbage.</param>
    public SnapshotPins(IEnumerable<int> left) => _garbage = new Queue<int>(left);

    public bool HasSnapshots => _snapshots.Count > 0;

    /// <summary>The number of replaced leaves that are pinned.</summary>
    public int PinnedCount => _retained.Count;

    /// <summary>Leaves to be dropped by the next flushes.</summary>
    public int GarbageCount => _garbage.Count;

    /// <summary>The oldest delta block that a snapshot may read.</summary>
    public long FirstBlock => HasSnapshots ? _firstBlocks.Values.Min() : long.MaxValue;

    /// <summary>Whether a snapshot has this version of a leaf.</summary>
    public bool Needs(LeafRef leaf)
    {
        foreach (long snapshot in _snapshots)
        {
            if (snapshot >= leaf.WrittenAt)
            {
                return true;
            }
        }

        return false;
    }

    public void Add(long snapshotIndex, long firstBlock)
    {
        _snapshots.Add(snapshotIndex);
        _firstBlocks[snapshotIndex] = firstBlock;
    }

    public void Remove(long snapshotIndex)
    {
        _snapshots.Remove(snapshotIndex);
        if (!_snapshots.Contains(snapshotIndex))
        {
            _firstBlocks.Remove(snapshotIndex);
        }

        foreach (var (id, life) in _retained)
        {
            if (!_snapshots.Exists(index => index >= life.WrittenAt && index < life.ReplacedAt))
            {
                _garbage.Enqueue(id);
                _retained.Remove(id);
            }
        }
    }

    /// <summary>Pins a leaf that the flush to the given index replaced.</summary>
    public void Retain(LeafRef leaf, long replacedAt) => _retained[leaf.Id] = new Lifetime(leaf.WrittenAt, replacedAt);

    public bool TryTakeGarbage([NotNullWhen(true)] out int? id)
    {
        bool isThere = _garbage.TryDequeue(out int next);
        id = isThere ? next : null;
        return isThere;
    }

    /// <summary>Rolls back to the last commit, undoing later pins and deletions.</summary>
    public void Reset(IReadOnlyCollection<int> pinnedInFile)
    {
        HashSet<int> inFile = [.. pinnedInFile];
        foreach (int id in _retained.Keys)
        {
            if (!inFile.Contains(id))
            {
                _retained.Remove(id);
            }
        }

        _garbage.Clear();
        foreach (int id in inFile)
        {
            if (!_retained.ContainsKey(id))
            {
                _garbage.Enqueue(id);
            }
        }
    }

    /// <summary>The half-open range of indexes whose directories contain the leaf.</summary>
    private readonly record struct Lifetime(long WrittenAt, long ReplacedAt);
}
