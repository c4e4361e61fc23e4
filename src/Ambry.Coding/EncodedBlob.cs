using System.Buffers.Binary;
using Ambry.Protocol;

namespace Ambry.Coding;

/// <summary>
/// All fragments of a blob. Data fragments without padding are slices of the content; the others lie in the caller's
/// scratch memory. Both must stay unchanged while the fragments are in use. Immutable.
/// </summary>
public sealed class EncodedBlob
{
    private readonly ReadOnlyMemory<byte>[] _fragments;

    /// <param name="scratch">At least <see cref="ScratchBytes"/>.</param>
    public EncodedBlob(ErasureCode code, ReadOnlyMemory<byte> content, Memory<byte> scratch)
    {
        Invariant.Check(code.IsValid && content.Length <= BlobLimits.MaxContentBytes);
        int size = code.FragmentBytes(content.Length);
        int whole = WholeFragments(code, content.Length);
        Span<byte> padded = scratch.Span[..((code.Data - whole) * size)];
        content.Span[(whole * size)..].CopyTo(padded);
        padded[(content.Length - (whole * size))..].Clear();

        _fragments = new ReadOnlyMemory<byte>[code.Width];
        for (int number = 0; number < code.Width; number++)
        {
            _fragments[number] = number < whole
                ? content.Slice(number * size, size)
                : scratch.Slice((number - whole) * size, size);
        }

        byte[] checksums = new byte[FragmentHeader.ChecksumBytes(code, content.Length)];
        Encode(code, scratch[padded.Length..], checksums);
        Header = new FragmentHeader(new FragmentId(code, 0), content.Length, checksums);
    }

    /// <summary>The header of fragment 0, which also writes those of the others.</summary>
    public FragmentHeader Header { get; }

    /// <summary>The memory for the parity fragments and the padded data fragments.</summary>
    public static int ScratchBytes(ErasureCode code, int blobBytes) =>
        (code.Width - WholeFragments(code, blobBytes)) * code.FragmentBytes(blobBytes);

    public ReadOnlyMemory<byte> ContentOf(int number) => _fragments[number];

    /// <summary>The request that stores one fragment.</summary>
    /// <param name="blob">The request that would store the whole blob.</param>
    public PutBlobRequest ToRequest(PutBlobRequest blob, int number) => new(
        blob.Id,
        blob.Properties with { SizeBytes = Header.FragmentBytes },
        Header.ToStoredMetadata(number, blob.UserMetadata.Span),
        _fragments[number])
    {
        Fragment = new FragmentId(Header.Code, number),
    };

    private static int WholeFragments(ErasureCode code, int blobBytes) =>
        blobBytes == 0 ? 0 : blobBytes / code.FragmentBytes(blobBytes);

    /// <summary>Goes block by block, so that the checksums read what the kernel has left in the cache.</summary>
    private void Encode(ErasureCode code, Memory<byte> parityMemory, Span<byte> checksums)
    {
        int size = _fragments[0].Length;
        var data = new ReadOnlyMemory<byte>[code.Data];
        var parity = new Memory<byte>[code.Parity];
        for (int start = 0; start < size; start += FragmentHeader.BlockBytes)
        {
            int length = Math.Min(FragmentHeader.BlockBytes, size - start);
            for (int number = 0; number < code.Data; number++)
            {
                data[number] = _fragments[number].Slice(start, length);
            }

            for (int index = 0; index < code.Parity; index++)
            {
                parity[index] = parityMemory.Slice((index * size) + start, length);
            }

            ReedSolomon.Encode(code, data, parity);
            for (int number = 0; number < code.Width; number++)
            {
                BinaryPrimitives.WriteUInt32LittleEndian(
                    checksums[FragmentHeader.ChecksumOffset(size, number, start / FragmentHeader.BlockBytes)..],
                    Crc32C.Compute(_fragments[number].Span.Slice(start, length)));
            }
        }
    }
}
