using System.Buffers;

namespace Ambry.Router;

/// <summary>Content that stays in the memory of the fragments that it came from. Not thread safe.</summary>
internal sealed class FragmentPieces : IMemoryOwner<byte>
{
    private readonly List<(ReadOnlyMemory<byte> Bytes, IDisposable? Owner)> _pieces = [];

    public int Length { get; private set; }

    /// <summary>The content is not contiguous.</summary>
    Memory<byte> IMemoryOwner<byte>.Memory => default;

    public void Add(ReadOnlyMemory<byte> bytes, IDisposable? owner)
    {
        _pieces.Add((bytes, owner));
        Length += bytes.Length;
    }

    /// <summary>The bytes from an offset within the content to the end of its piece.</summary>
    public ReadOnlyMemory<byte> From(int offset)
    {
        int at = 0;
        for (; offset >= _pieces[at].Bytes.Length; at++)
        {
            offset -= _pieces[at].Bytes.Length;
        }

        return _pieces[at].Bytes[offset..];
    }

    public void Dispose()
    {
        _pieces.ForEach(piece => piece.Owner?.Dispose());
        _pieces.Clear();
    }
}
