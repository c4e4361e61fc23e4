using Ambry.Protocol;

namespace Ambry.Coding;

/// <summary>
/// Restores fragments and blobs from k distinct fragments. Every result is compared with the header's checksums, so a
/// wrong source or a wrong decoder gives false, never wrong bytes. Stateless.
/// </summary>
public static class FragmentDecoder
{
    /// <summary>Restores whole blocks of one fragment, which may be among the sources.</summary>
    /// <param name="sources">The same range of k fragments, each as long as <paramref name="target"/>.</param>
    /// <param name="offset">Where the range begins in each fragment.</param>
    public static bool TryDecode(
        FragmentHeader header, ReadOnlySpan<FragmentBytes> sources, int offset, int number, Memory<byte> target)
    {
        int end = offset + target.Length;
        Invariant.Check(header.ToWholeBlocks(offset, end) == (offset, end));
        if (Find(sources, number) is { } stored)
        {
            stored.CopyTo(target);
        }
        else
        {
            ReedSolomon.Decode(header.Code, sources, number, target);
        }

        return header.Matches(number, offset, target.Span);
    }

    /// <summary>Restores the blob, followed by its padding.</summary>
    /// <param name="sources">k whole fragments.</param>
    /// <param name="target">At least <see cref="PaddedBytes"/>.</param>
    public static bool TryDecodeBlob(FragmentHeader header, ReadOnlySpan<FragmentBytes> sources, Memory<byte> target)
    {
        int size = header.FragmentBytes;
        for (int number = 0; number < header.Code.Data; number++)
        {
            if (!TryDecode(header, sources, 0, number, target.Slice(number * size, size)))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>The size of all data fragments: fewer than k bytes more than the blob.</summary>
    public static int PaddedBytes(FragmentHeader header) => header.Code.Data * header.FragmentBytes;

    /// <summary>Null if the fragment is not among the sources.</summary>
    public static ReadOnlyMemory<byte>? Find(ReadOnlySpan<FragmentBytes> sources, int number)
    {
        foreach (FragmentBytes source in sources)
        {
            if (source.Number == number)
            {
                return source.Bytes;
            }
        }

        return default(ReadOnlyMemory<byte>?);
    }
}
