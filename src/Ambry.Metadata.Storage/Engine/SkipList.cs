using System.Numerics;
using System.Runtime.InteropServices;

namespace Ambry.Metadata.Storage.Engine;

/// <summary>
/// Keys in byte order, packed into an <see cref="Arena"/>, with a hash table for exact look-ups. Each key has one word
/// for its owner, and is never removed. One thread adds at a time. Readers need no lock, because a node is complete
/// before a link leads to it.
/// </summary>
/// <remarks>
/// A node's address is that of the owner's word. The key's length and the key follow, and the links precede it, the
/// lowest level last. The address <see cref="None"/> ends a level.
/// </remarks>
internal sealed class SkipList
{
    public const int None = 0;

    /// <summary>Each level has a quarter of the nodes of the one below, so this suits a million keys.</summary>
    private const int Levels = 10;

    private const int KeyLengthOffset = sizeof(int);
    private const int KeyOffset = 2 * sizeof(int);

    private readonly Arena _arena;
    private readonly int _head;

    // The last node of each level. Only the thread that adds uses them.
    private readonly int[] _last = new int[Levels];

    // Open addressing, at most half full. A slot has the key's hash above the node's address, or is 0.
    private long[] _slots = new long[64];

    public SkipList(Arena arena)
    {
        _arena = arena;
        _head = NewNode([], Levels);
        Array.Fill(_last, _head);
    }

    /// <summary>Only for the thread that adds.</summary>
    public int Count { get; private set; }

    public ref int WordOf(int node) => ref _arena.Word(node);

    public ReadOnlyMemory<byte> KeyOf(int node) =>
        _arena.Memory(node + KeyOffset, _arena.Word(node + KeyLengthOffset));

    public int Next(int node) => Volatile.Read(ref Link(node, 0));

    /// <summary>Returns the node of a key, or <see cref="None"/>.</summary>
    public int Find(ReadOnlySpan<byte> key) => Find(key, HashOf(key));

    /// <summary>Returns the first node at or above a key, or <see cref="None"/>.</summary>
    public int Seek(ReadOnlySpan<byte> key) => Seek(key, stackalloc int[Levels]);

    /// <summary>Returns the node of a key. The word of a new node is 0.</summary>
    public int FindOrAdd(ReadOnlySpan<byte> key)
    {
        int hash = HashOf(key);
        if (Find(key, hash) is var found and not None)
        {
            return found;
        }

        Span<int> before = stackalloc int[Levels];

        // The garbage queue is the last table, and it grows at its end.
        if (KeySpanOf(_last[0]).SequenceCompareTo(key) < 0)
        {
            _last.CopyTo(before);
        }
        else
        {
            Seek(key, before);
        }

        int height = Math.Min(Levels, 1 + (BitOperations.LeadingZeroCount((uint)hash) / 2));
        int node = NewNode(key, height);
        for (int level = 0; level < height; level++)
        {
            Link(node, level) = Link(before[level], level);
            Volatile.Write(ref Link(before[level], level), node);
            _last[level] = before[level] == _last[level] ? node : _last[level];
        }

        if (++Count > _slots.Length / 2)
        {
            GrowSlots();
        }

        Place(_slots, ((long)hash << 32) | (uint)node);
        return node;
    }

    /// <summary>
    /// Clients choose the keys, so this uses the hash that protects the runtime's own tables of strings. Its seed
    /// differs in each process.
    /// </summary>
    private static int HashOf(ReadOnlySpan<byte> key) => HashCode.Combine(
        string.GetHashCode(MemoryMarshal.Cast<byte, char>(key)), key.Length % 2 == 0 ? -1 : key[^1]);

    private static void Place(long[] slots, long slot)
    {
        int at = (int)(slot >> 32) & (slots.Length - 1);
        while (slots[at] != 0)
        {
            at = (at + 1) & (slots.Length - 1);
        }

        Volatile.Write(ref slots[at], slot);
    }

    private int Find(ReadOnlySpan<byte> key, int hash)
    {
        long[] slots = Volatile.Read(ref _slots);
        for (int at = hash & (slots.Length - 1); ; at = (at + 1) & (slots.Length - 1))
        {
            long slot = Volatile.Read(ref slots[at]);
            if (slot == 0 || ((int)(slot >> 32) == hash && KeySpanOf((int)slot).SequenceEqual(key)))
            {
                return (int)slot;
            }
        }
    }

    /// <param name="before">Receives the last node below the key on each level.</param>
    private int Seek(ReadOnlySpan<byte> key, Span<int> before)
    {
        int node = _head;
        int notBelow = None;
        for (int level = Levels - 1; level >= 0; level--)
        {
            int next = Volatile.Read(ref Link(node, level));
            while (next != notBelow && next != None && KeySpanOf(next).SequenceCompareTo(key) < 0)
            {
                node = next;
                next = Volatile.Read(ref Link(node, level));
            }

            (before[level], notBelow) = (node, next);
        }

        return notBelow;
    }

    private void GrowSlots()
    {
        long[] larger = new long[2 * _slots.Length];
        foreach (long slot in _slots)
        {
            if (slot != 0)
            {
                Place(larger, slot);
            }
        }

        Volatile.Write(ref _slots, larger);
    }

    private int NewNode(ReadOnlySpan<byte> key, int height)
    {
        int linkBytes = height * sizeof(int);
        int node = _arena.Allocate(linkBytes + KeyOffset + key.Length) + linkBytes;
        _arena.Word(node + KeyLengthOffset) = key.Length;
        key.CopyTo(_arena.Span(node + KeyOffset, key.Length));
        return node;
    }

    private ref int Link(int node, int level) => ref _arena.Word(node - ((level + 1) * sizeof(int)));

    private Span<byte> KeySpanOf(int node) => _arena.Span(node + KeyOffset, _arena.Word(node + KeyLengthOffset));
}
