using Ambry.Coding;

namespace Ambry.Import.Repair;

/// <summary>
/// One way in which release 0.4.0 misread a block: it joined the fragments of the first drives as if they were the data
/// fragments. Any such fragments determine the block, but for the few bytes that were cut off as padding. Immutable.
/// </summary>
/// <param name="Width">The drives of the erasure set.</param>
/// <param name="First">The number of the first drive's fragment, from 0.</param>
internal sealed record FragmentShift(int Width, int DataCount, int BlockBytes, int First)
{
    /// <summary>The number of bytes of a block that must be guessed.</summary>
    public int CountLost(int length) => RangesOf(length).Sum(range =>
        range.Columns * Enumerable.Range(0, range.Rows).Count(row => IsPadding(NumberOf(row), range.Rows)));

    /// <summary>Returns false if this shift cannot have given the misread bytes.</summary>
    /// <param name="guess">The lost bytes, as one number.</param>
    public bool TryUndo(ReadOnlyMemory<byte> misread, int guess, Memory<byte> block)
    {
        int each = FragmentBytesOf(misread.Length);
        foreach ((int start, int columns, int rows) in RangesOf(misread.Length))
        {
            var known = Enumerable.Range(0, rows)
                .Select(row => new FragmentBytes(NumberOf(row), misread.Slice((row * each) + start, columns))).ToList();
            if (known.Exists(one => IsPadding(one.Number, rows) && one.Bytes.Span.ContainsAnyExcept((byte)0)))
            {
                return false;
            }

            // The padding is known to be zeros, and comes first. Guesses stand in for the fragments that still lack.
            for (int number = DataCount - 1; known.Count < DataCount; number--)
            {
                if (!known.Exists(one => one.Number == number))
                {
                    known.Add(new FragmentBytes(number, number >= rows ? new byte[columns] : Take(ref guess, columns)));
                }
            }

            for (int row = 0; row < rows; row++)
            {
                Interpolation.Decode(known, row, block.Slice((row * each) + start, columns));
            }
        }

        return true;
    }

    private static byte[] Take(ref int guess, int count)
    {
        byte[] bytes = new byte[count];
        for (int at = 0; at < count; at++, guess >>= 8)
        {
            bytes[at] = (byte)guess;
        }

        return bytes;
    }

    private int NumberOf(int drive) => (First + drive) % Width;

    private bool IsPadding(int number, int rows) => number >= rows && number < DataCount;

    private int FragmentBytesOf(int length) => (length + DataCount - 1) / DataCount;

    /// <summary>With one fragment in each row, the block's last columns are one row shorter than its first.</summary>
    private (int Start, int Columns, int Rows)[] RangesOf(int length)
    {
        int each = FragmentBytesOf(length);
        (int rows, int rest) = Math.DivRem(length, each);
        return rest == 0 ? [(0, each, rows)] : [(0, rest, rows + 1), (rest, each - rest, rows)];
    }
}
