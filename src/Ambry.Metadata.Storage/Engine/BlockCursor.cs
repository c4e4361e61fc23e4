using Ambry.Log;

namespace Ambry.Metadata.Storage.Engine;

/// <summary>Steps through a sorted block whose checksum was verified, without allocating.</summary>
/// <param name="key">Room for the current key, of <see cref="LeafLimits.KeyBytesMax"/>.</param>
internal ref struct BlockCursor(ReadOnlySpan<byte> block, Span<byte> key)
{
    private readonly ReadOnlySpan<byte> _block = block;
    private readonly Span<byte> _key = key;
    private VarintReader _reader = new(block, SortedBlock.HeaderBytes);
    private int _keyBytes;

    public readonly ReadOnlySpan<byte> Key => _key[.._keyBytes];

    public ReadOnlySpan<byte> Value { get; private set; }

    public bool MoveNext()
    {
        if (_reader.Remaining == 0)
        {
            return false;
        }

        (int shared, int suffix, int value) = (_reader.ReadLength(), _reader.ReadLength(), _reader.ReadLength());
        if (shared > _keyBytes || suffix > _key.Length - shared || suffix + value > _reader.Remaining)
        {
            throw new CorruptRecordException("A sorted block has another layout.");
        }

        _block.Slice(_reader.Position, suffix).CopyTo(_key[shared..]);
        _keyBytes = shared + suffix;
        Value = _block.Slice(_reader.Position + suffix, value);
        _reader.Position += suffix + value;
        return true;
    }
}
