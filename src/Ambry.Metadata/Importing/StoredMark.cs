using Ambry.Metadata.State;

namespace Ambry.Metadata.Importing;

/// <summary>A key's mark, and the fall-back that it belongs to. The default value is no mark.</summary>
internal readonly record struct StoredMark(KeyMark Mark, Guid Fallback)
{
    private const int Length = 17;

    public static StoredMark Decode(ReadOnlyMemory<byte>? stored) => stored switch
    {
        null => default,
        { Length: Length } bytes => new((KeyMark)bytes.Span[0], new Guid(bytes.Span[1..], bigEndian: true)),
        _ => throw StoredValues.Corrupt("mark of a key"),
    };

    public byte[] Encode() => [(byte)Mark, .. Fallback.ToByteArray(bigEndian: true)];

    public KeyMark In(Guid fallback) => Fallback == fallback ? Mark : KeyMark.None;
}
