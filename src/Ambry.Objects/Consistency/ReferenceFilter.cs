using System.Collections;
using System.Runtime.InteropServices;

namespace Ambry.Objects.Consistency;

/// <summary>
/// A Bloom filter of reference ids, with two probes. In 64 MB it errs for 0.1 % of the ids beside ten million, and
/// for 10 % beside a hundred million. With another salt it errs for others. Not thread safe.
/// </summary>
internal sealed class ReferenceFilter(int bits, long salt)
{
    private readonly BitArray _bits = new(bits);

    public void Add(Guid id)
    {
        var (first, second) = BitsOf(id);
        _bits[first] = _bits[second] = true;
    }

    public bool MayContain(Guid id) => BitsOf(id) is var (first, second) && _bits[first] && _bits[second];

    private (int First, int Second) BitsOf(Guid id)
    {
        ulong hash = (ulong)salt;
        foreach (uint part in MemoryMarshal.Cast<Guid, uint>(new ReadOnlySpan<Guid>(in id)))
        {
            hash = (hash ^ part) * 0x9E3779B97F4A7C15UL;
            hash ^= hash >> 29;
        }

        return ((int)((uint)hash % bits), (int)((uint)(hash >> 32) % bits));
    }
}
