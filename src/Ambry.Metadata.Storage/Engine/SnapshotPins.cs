using System.Diagnostics.CodeAnalysis;

namespace Ambry.Metadata.Storage.Engine;

/// <summary>
/// Which replaced leaves are still needed by a snapshot, and which of them may go. A fold that replaces a leaf some
/// snapshot has in its directory writes the new content under another id and holds the old one: it is named in the
/// file,
/// in the transaction that replaces it, so that what a stop leaves behind is found again at opening. Takes memory only
/// for the leaves held. Engine's thread only.
/// </summary>
internal sealed class SnapshotPins
{
    private readonly List<long> _snapshots = [];
    private readonly Dictionary<int, Lifetime> _held = [];
    private readonly Queue<int> _garbage;

    /// <param name="left">Leaves held by an earlier run: nobody needs them any more.</param>
    public SnapshotPins(IEnumerable<int> left) => _garbage = new Queue<int>(left);

    public bool HasSnapshots => _snapshots.Count > 0;

    /// <summary>Replaced leaves that are kept for now.</summary>
    public int HeldCount => _held.Count;

    /// <summary>Leaves to be dropped by the next folds.</summary>
    public int GarbageCount => _garbage.Count;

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

    public void Add(long snapshotIndex) => _snapshots.Add(snapshotIndex);

    public void Remove(long snapshotIndex)
    {
        _snapshots.Remove(snapshotIndex);
        foreach (var (id, life) in _held)
        {
            if (!_snapshots.Exists(index => index >= life.WrittenAt && index < life.ReplacedAt))
            {
                _garbage.Enqueue(id);
                _held.Remove(id);
            }
        }
    }

    /// <summary>A leaf that is needed has been replaced by the fold to an index.</summary>
    public void Hold(LeafRef leaf, long replacedAt) => _held[leaf.Id] = new Lifetime(leaf.WrittenAt, replacedAt);

    public bool TryTakeGarbage([NotNullWhen(true)] out int? id)
    {
        bool isThere = _garbage.TryDequeue(out int next);
        id = isThere ? next : null;
        return isThere;
    }

    /// <summary>The last commit counts again: what was held or dropped since was not.</summary>
    public void Reset(IReadOnlyCollection<int> heldInFile)
    {
        HashSet<int> inFile = [.. heldInFile];
        foreach (int id in _held.Keys)
        {
            if (!inFile.Contains(id))
            {
                _held.Remove(id);
            }
        }

        _garbage.Clear();
        foreach (int id in inFile)
        {
            if (!_held.ContainsKey(id))
            {
                _garbage.Enqueue(id);
            }
        }
    }

    /// <summary>The leaf is in the directories of all indexes from the first up to the second, without that.</summary>
    private readonly record struct Lifetime(long WrittenAt, long ReplacedAt);
}
