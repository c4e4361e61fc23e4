using System.IO.Hashing;
using System.Security.Cryptography;
using System.Text;
using Ambry.S3.Checksums;

namespace Ambry.Import.Repair;

/// <summary>Finds the order of misread fragments without MinIO's files. The ETag is the judge. Thread safe.</summary>
/// <param name="parts">Their sizes.</param>
/// <param name="openAsync">Opens the misread content. Each try reads it once.</param>
internal sealed class ShiftSearch(
    string etag, IReadOnlyList<long> parts, Func<CancellationToken, Task<Stream>> openAsync)
{
    /// <summary>MinIO's largest erasure set.</summary>
    public const int WidthMax = 16;

    /// <summary>Each guess hashes the last block, and this much takes about ten seconds.</summary>
    private const long GuessedBytesMax = 4L << 30;

    private const int LostBytesMax = 2;

    /// <summary>Today's, and that of objects from before 2021.</summary>
    private static readonly int[] BlockSizes = [1 << 20, 10 << 20];

    /// <summary>Returns the shift and the lost bytes; null if no order fits.</summary>
    /// <param name="path">The bucket and key at MinIO, whose checksum chooses the first drive's fragment.</param>
    /// <param name="widthMax">The size of MinIO's erasure sets, if it is known.</param>
    public async Task<(FragmentShift Shift, int Guess)?> FindAsync(string path, int widthMax, CancellationToken token)
    {
        // Early releases of MinIO left the bucket out.
        var shifts =
            from name in (string[])[path, path[(path.IndexOf('/') + 1)..]]
            let hash = (long)Crc32.HashToUInt32(Encoding.UTF8.GetBytes(name))
            from blockBytes in BlockSizes.Take(parts.Max() > BlockSizes[0] ? BlockSizes.Length : 1)
            from width in Enumerable.Range(1, Math.Min(widthMax, WidthMax))
            from parity in Enumerable.Range(0, (width / 2) + 1)
            orderby name != path, blockBytes, parity != UsualParityOf(width), width != widthMax
            select new FragmentShift(width, width - parity, blockBytes, (int)((hash + 1) % width));
        foreach (FragmentShift shift in shifts.Distinct().Where(one => one is { First: > 0, DataCount: > 1 }))
        {
            if (CountGuesses(shift) is > 0 and var guesses && await TryAsync(shift, guesses, token) is { } guess)
            {
                return (shift, guess);
            }
        }

        return null;
    }

    private static int UsualParityOf(int width) => Math.Min(width / 2, 4);

    /// <summary>Returns 0 if too much is lost. A guess before the last block would need another read.</summary>
    private int CountGuesses(FragmentShift shift)
    {
        var lengths = ReorderedContent.BlocksOf(parts, shift).Select(block => block.Length);
        int last = lengths.LastOrDefault();
        return last > 0 && lengths.SkipLast(1).Distinct().All(length => shift.CountLost(length) == 0)
            && shift.CountLost(last) is <= LostBytesMax and var lost && (long)last << (8 * lost) <= GuessedBytesMax
                ? 1 << (8 * lost)
                : 0;
    }

    private async Task<int?> TryAsync(FragmentShift shift, int guesses, CancellationToken token)
    {
        await using Stream misread = await openAsync(token);
        using var md5 = IncrementalHash.CreateHash(HashAlgorithmName.MD5);
        byte[] buffer = new byte[2 * Math.Min(shift.BlockBytes, parts.Max())];
        (List<string> digests, long left) = ([], parts.Sum());
        foreach ((int length, bool endsPart) in ReorderedContent.BlocksOf(parts, shift))
        {
            (Memory<byte> stored, Memory<byte> block) = (buffer.AsMemory(0, length), buffer.AsMemory(length, length));
            await misread.ReadExactlyAsync(stored, token);
            left -= length;
            for (int guess = 0; left == 0 && guess < guesses && shift.TryUndo(stored, guess, block); guess++)
            {
                if (Fits(digests, md5, block.Span))
                {
                    return guess;
                }

                // A process has one thread for each core, and its requests need them.
                token.ThrowIfCancellationRequested();
                await Task.Yield();
            }

            if (left == 0 || !shift.TryUndo(stored, guess: 0, block))
            {
                break;
            }

            md5.AppendData(block.Span);
            if (endsPart)
            {
                digests.Add(Convert.ToHexStringLower(md5.GetHashAndReset()));
            }
        }

        return null;
    }

    private bool Fits(List<string> earlierParts, IncrementalHash lastPart, ReadOnlySpan<byte> lastBlock)
    {
        using IncrementalHash md5 = lastPart.Clone();
        md5.AppendData(lastBlock);
        List<string> digests = [.. earlierParts];

        // An upload may end with an empty part.
        while (digests.Count < parts.Count)
        {
            digests.Add(Convert.ToHexStringLower(md5.GetHashAndReset()));
        }

        string computed = etag.Contains('-') ? MultipartETag.Compute([.. digests]) : digests[0];
        return computed.Equals(etag, StringComparison.OrdinalIgnoreCase);
    }
}
