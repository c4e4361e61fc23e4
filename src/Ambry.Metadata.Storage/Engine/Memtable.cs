using System.Collections.Immutable;

namespace Ambry.Metadata.Storage.Engine;

/// <summary>One changed key. A null value is a tombstone that shadows the leaves.</summary>
internal sealed record MemtableEntry(ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte>? Value)
{
    /// <summary>The key, the value and the approximate overhead of the tree node, the record and two arrays.</summary>
    public int MemoryBytes => Key.Length + (Value?.Length ?? 0) + 200;
}

/// <summary>
/// Applied changes that are not in leaves yet, in key order. Immutable: each log entry makes a new one that shares most
/// of its nodes, so a reader keeps a consistent view without a lock.
/// </summary>
internal sealed class Memtable
{
    public static readonly Memtable Empty = new(
        ImmutableSortedSet<MemtableEntry>.Empty.WithComparer(new KeyOrder()), 0);

    private readonly ImmutableSortedSet<MemtableEntry> _entries;

    private Memtable(ImmutableSortedSet<MemtableEntry> entries, long bytes)
    {
        _entries = entries;
        MemoryBytes = bytes;
    }

    public int Count => _entries.Count;

    public long MemoryBytes { get; }

    public MemtableEntry this[int index] => _entries[index];

    /// <summary>
    /// Returns a memtable with the changes applied. Copies keys and values, which may be in pooled buffers.
    /// </summary>
    public Memtable With(IReadOnlyList<ShardChange> changes)
    {
        var builder = _entries.ToBuilder();
        var bytes = MemoryBytes;
        foreach (var change in changes)
        {
            ReadOnlyMemory<byte>? value = change.Value is { } given
                ? given.ToArray()
                : default(ReadOnlyMemory<byte>?);
            var entry = new MemtableEntry(change.Key.ToArray(), value);
            if (!builder.Add(entry))
            {
                builder.TryGetValue(entry, out var displaced);
                bytes -= displaced.MemoryBytes;
                builder.Remove(displaced);
                builder.Add(entry);
            }

            bytes += entry.MemoryBytes;
        }

        return new Memtable(builder.ToImmutable(), bytes);
    }

    public bool TryGet(ReadOnlyMemory<byte> key, out ReadOnlyMemory<byte>? value)
    {
        if (_entries.Count > 0 && _entries.TryGetValue(new MemtableEntry(key, null), out var entry))
        {
            value = entry.Value;
            return true;
        }

        value = null;
        return false;
    }

    /// <summary>The index of the first entry at or above the key.</summary>
    public int Seek(ReadOnlyMemory<byte> key)
    {
        var index = _entries.IndexOf(new MemtableEntry(key, null));
        return index < 0 ? ~index : index;
    }

    public MemtableEntry[] ToArray() => [.. _entries];

    private sealed class KeyOrder : IComparer<MemtableEntry>
    {
        public int Compare(MemtableEntry? left, MemtableEntry? right) => ByteOrder.Compare(left!.Key, right!.Key);
    }
}
