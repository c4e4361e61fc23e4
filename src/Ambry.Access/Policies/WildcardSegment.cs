namespace Ambry.Access.Policies;

/// <summary>The part of a pattern between two stars: literal characters and question marks. Immutable.</summary>
internal sealed class WildcardSegment
{
    /// <summary>Up to this length a comparison at each position is as fast as the bit-parallel search.</summary>
    private const int ShortLengthMax = 16;

    private const int Nibbles = 4;
    private const int NibbleValues = 16;
    private const int WordBits = 64;

    private readonly string _text;
    private readonly bool[]? _isAny;

    /// <summary>Built on first use; a race builds equal tables.</summary>
    private volatile ulong[]? _masks;

    /// <param name="anyAt">The positions that match any character.</param>
    public WildcardSegment(string text, List<int> anyAt)
    {
        _text = text;
        foreach (var position in anyAt)
        {
            (_isAny ??= new bool[text.Length])[position] = true;
        }
    }

    public int Length => _text.Length;

    private int Words => (Length + WordBits - 1) / WordBits;

    /// <param name="text">At least as long as the segment.</param>
    public bool IsPrefixOf(ReadOnlySpan<char> text)
    {
        if (_isAny is null)
        {
            return text.StartsWith(_text);
        }

        for (var i = 0; i < _text.Length; i++)
        {
            if (_text[i] != text[i] && !_isAny[i])
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Returns the position of the first occurrence, or -1.</summary>
    public int FindIn(ReadOnlySpan<char> text)
    {
        if (Length > ShortLengthMax)
        {
            return FindLong(text);
        }

        if (_isAny is null)
        {
            return text.IndexOf(_text);
        }

        for (var i = 0; i <= text.Length - Length; i++)
        {
            if (IsPrefixOf(text[i..]))
            {
                return i;
            }
        }

        return -1;
    }

    /// <summary>Shift-And: bit n of the state is set while the first n + 1 characters match.</summary>
    private int FindLong(ReadOnlySpan<char> text)
    {
        var masks = _masks ??= BuildMasks();
        var state = Words <= WordBits ? stackalloc ulong[Words] : new ulong[Words];
        var complete = 1UL << ((Length - 1) % WordBits);
        for (var i = 0; i < text.Length; i++)
        {
            var (a, b, c, d) = (Row(0, text[i]), Row(1, text[i] >> 4), Row(2, text[i] >> 8), Row(3, text[i] >> 12));
            var carry = 1UL;
            for (var word = 0; word < state.Length; word++)
            {
                var mask = masks[a + word] & masks[b + word] & masks[c + word] & masks[d + word];
                (state[word], carry) = (((state[word] << 1) | carry) & mask, state[word] >> (WordBits - 1));
            }

            if ((state[^1] & complete) != 0)
            {
                return i - Length + 1;
            }
        }

        return -1;
    }

    /// <summary>One mask per nibble value instead of per character keeps the table linear in the pattern.</summary>
    private ulong[] BuildMasks()
    {
        var masks = new ulong[Nibbles * NibbleValues * Words];
        for (var i = 0; i < Length; i++)
        {
            var values = _isAny?[i] == true ? NibbleValues : 1;
            for (var nibble = 0; nibble < Nibbles; nibble++)
            {
                for (var value = 0; value < values; value++)
                {
                    masks[Row(nibble, (_text[i] >> (4 * nibble)) + value) + (i / WordBits)] |= 1UL << (i % WordBits);
                }
            }
        }

        return masks;
    }

    private int Row(int nibble, int value) => ((nibble * NibbleValues) + (value % NibbleValues)) * Words;
}
