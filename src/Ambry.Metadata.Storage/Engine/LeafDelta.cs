using System.Runtime.InteropServices;
using Ambry.Protocol;

namespace Ambry.Metadata.Storage.Engine;

/// <summary>The place in the <see cref="DeltaLog"/> of a change that its leaf's document lacks.</summary>
/// <param name="Block">The low half of the block's number.</param>
/// <param name="Fingerprint">Lets a look-up skip 255 in 256 changes of other keys.</param>
[StructLayout(LayoutKind.Sequential, Pack = 1)]
internal readonly record struct LeafDelta(int Block, byte Entry, byte Fingerprint)
{
    public static byte FingerprintOf(ReadOnlySpan<byte> key) => (byte)Crc32C.Compute(key);
}
