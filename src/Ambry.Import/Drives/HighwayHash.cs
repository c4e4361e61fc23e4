using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace Ambry.Import.Drives;

/// <summary>
/// The 256-bit hash of Alakuijala, Cox and Wassenberg (arXiv:1612.06257), on a little-endian processor. Pure.
/// </summary>
internal static class HighwayHash
{
    /// <summary>The length of the key, of a packet of the input, and of the digest.</summary>
    public const int Bytes = 32;

    private const int HalfBytes = Bytes / 2;

    public static byte[] Compute(ReadOnlySpan<byte> key, ReadOnlySpan<byte> input)
    {
        var low = new Half(
            Load(key),
            Vector128.Create(0xDBE6D5D5FE4CCE2FUL, 0xA4093822299F31D0),
            Vector128.Create(0x3BD39E10CB0EF593UL, 0xC0ACF169B5F18A8C));
        var high = new Half(
            Load(key[HalfBytes..]),
            Vector128.Create(0x13198A2E03707344UL, 0x243F6A8885A308D3),
            Vector128.Create(0xBE5466CF34E90C6CUL, 0x452821E638D01377));
        for (; input.Length >= Bytes; input = input[Bytes..])
        {
            low.Absorb(Load(input));
            high.Absorb(Load(input[HalfBytes..]));
        }

        if (!input.IsEmpty)
        {
            ReadOnlySpan<byte> packet = Pad(input);
            low.AbsorbLast(Load(packet), input.Length);
            high.AbsorbLast(Load(packet[HalfBytes..]), input.Length);
        }

        for (int round = 0; round < 10; round++)
        {
            var (ofLow, ofHigh) = (low.Permuted, high.Permuted);
            low.Absorb(ofHigh);
            high.Absorb(ofLow);
        }

        return [.. BitConverter.GetBytes(low.Reduce()), .. BitConverter.GetBytes(high.Reduce())];
    }

    private static Vector128<ulong> Load(ReadOnlySpan<byte> bytes) => Vector128.Create(bytes).AsUInt64();

    private static byte[] Pad(ReadOnlySpan<byte> rest)
    {
        byte[] packet = new byte[Bytes];
        int whole = rest.Length & ~3;
        rest[..whole].CopyTo(packet);
        if (rest.Length >= HalfBytes)
        {
            rest[^4..].CopyTo(packet.AsSpan(Bytes - 4));
        }
        else if (rest[whole..] is { IsEmpty: false } odd)
        {
            (packet[16], packet[17], packet[18]) = (odd[0], odd[odd.Length / 2], odd[^1]);
        }

        return packet;
    }

    /// <summary>Two of the four lanes. They meet the other two only in the last rounds.</summary>
    private struct Half(Vector128<ulong> key, Vector128<ulong> seed0, Vector128<ulong> seed1)
    {
        private Vector128<ulong> _sum0 = seed0 ^ key;
        private Vector128<ulong> _sum1 = seed1 ^ SwapWords(key);
        private Vector128<ulong> _product0 = seed0;
        private Vector128<ulong> _product1 = seed1;

        public readonly Vector128<ulong> Permuted => SwapWords(_sum0);

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public void Absorb(Vector128<ulong> packet)
        {
            _sum1 += _product0 + packet;
            _product0 ^= LowTimesHigh(_sum1, _sum0);
            _sum0 += _product1;
            _product1 ^= LowTimesHigh(_sum0, _sum1);
            _sum0 += Zip(_sum1);
            _sum1 += Zip(_sum0);
        }

        public void AbsorbLast(Vector128<ulong> packet, int length)
        {
            _sum0 += Vector128.Create(length).AsUInt64();
            _sum1 = ((_sum1.AsUInt32() << length) | (_sum1.AsUInt32() >> (32 - length))).AsUInt64();
            Absorb(packet);
        }

        public readonly UInt128 Reduce()
        {
            var (lower, upper) = (_sum0 + _product0, _sum1 + _product1);
            var top = new UInt128(upper[1] & (ulong.MaxValue >> 2), upper[0]);
            return new UInt128(lower[1], lower[0]) ^ (top << 1) ^ (top << 2);
        }

        private static Vector128<ulong> SwapWords(Vector128<ulong> lanes) => (lanes << 32) | (lanes >> 32);

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        private static Vector128<ulong> LowTimesHigh(Vector128<ulong> left, Vector128<ulong> right) => Sse2.IsSupported
            ? Sse2.Multiply(left.AsUInt32(), (right >> 32).AsUInt32())
            : (left << 32 >> 32) * (right >> 32);

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        private static Vector128<ulong> Zip(Vector128<ulong> lanes) => Vector128.Shuffle(
            lanes.AsByte(), Vector128.Create((byte)3, 12, 2, 5, 14, 1, 15, 0, 11, 4, 10, 13, 9, 6, 8, 7)).AsUInt64();
    }
}
