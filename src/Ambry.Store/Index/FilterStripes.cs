using System.Buffers;
using System.Buffers.Binary;
using Ambry.Disks;
using Ambry.Protocol;

namespace Ambry.Store.Index;

/// <summary>
/// The large Bloom filters in a store's summary. Stripe n holds the blocks of all filters for the hashes whose first
/// byte is n, so one read tests an id against all of them. Layout: docs/formats.md, "Store: summary". Owns the file.
/// Thread safe.
/// </summary>
internal sealed class FilterStripes : IAsyncDisposable
{
    private const int Count = 256;

    /// <summary>A filter takes a block in every stripe, so a smaller one would grow more than eightfold.</summary>
    private const int BlocksMin = 32;

    private const int BatchBytes = 4 << 20;

    /// <summary>Bounds the memory of look-ups.</summary>
    private const int ReadsMax = 4;

    private readonly SemaphoreSlim _reads = new(ReadsMax);
    private readonly long[] _offsets = new long[Count + 1];
    private readonly IDiskFile _file;
    private readonly int[] _blocks;
    private readonly uint _seed;
    private volatile bool _isClosed;
    private volatile bool _isDamaged;

    /// <param name="blocks">The size of each filter.</param>
    /// <param name="seed">Ties the stripes' checksums to their summary.</param>
    public FilterStripes(IDiskFile file, long offset, int[] blocks, uint seed)
    {
        (_file, _blocks, _seed, _offsets[0]) = (file, blocks, seed, offset);
        for (int stripe = 0; stripe < Count; stripe++)
        {
            _offsets[stripe + 1] = _offsets[stripe] + StartsOf(stripe)[^1] + sizeof(uint);
        }
    }

    /// <summary>Whether a stripe was unreadable or failed its checksum.</summary>
    public bool IsDamaged => _isDamaged;

    public static bool Takes(in IndexFileHeader header) => header.FilterBlocks >= BlocksMin;

    /// <summary>An upper bound on a filter's bytes in all stripes.</summary>
    public static int BytesOf(in IndexFileHeader header) => header.FilterBytes + (Count * BloomFilter.BlockBytes);

    /// <summary>Whether each filter may have an id. Null if the stripe is unavailable, so that any may.</summary>
    public async ValueTask<bool[]?> MatchAsync(BloomKey key, CancellationToken token)
    {
        bool[]? matches = null;
        int wanted = (int)(key.Hash >> 56);
        await TryReadAsync(wanted, wanted + 1, (stripe, bytes, at) => matches = Match(key, stripe, bytes, at), token);
        return matches;
    }

    /// <summary>Reads all filters into memory. Returns null if a stripe is unavailable.</summary>
    public async ValueTask<BloomFilter[]?> LoadAsync(CancellationToken token)
    {
        BloomFilter[] filters = Array.ConvertAll(_blocks, BloomFilter.Create);
        foreach ((int first, int end) in Batches())
        {
            if (!await TryReadAsync(first, end, Scatter, token))
            {
                return null;
            }
        }

        return filters;

        void Scatter(int stripe, byte[] bytes, int at)
        {
            for (int slot = 0; slot < filters.Length; slot++)
            {
                (int from, int length) = PieceOf(slot, stripe);
                bytes.AsSpan(at, length).CopyTo(filters[slot].Bytes[from..]);
                at += length;
            }
        }
    }

    /// <summary>Writes the stripes of a new summary, a few at a time. The caller syncs the file.</summary>
    /// <exception cref="IOException">The disk failed, or the former summary is damaged.</exception>
    public async ValueTask WriteAsync(FilterPlace[] places, CancellationToken token)
    {
        FilterStripes? former = places.Select(place => place.Stripes).Distinct().SingleOrDefault(s => s is not null);
        foreach ((int first, int end) in Batches())
        {
            int length = (int)(_offsets[end] - _offsets[first]);
            using IMemoryOwner<byte> batch = MemoryPool<byte>.Shared.Rent(length);
            for (int stripe = first; stripe < end; stripe++)
            {
                if (former is null)
                {
                    Gather(stripe, [], 0);
                }
                else if (!await former.TryReadAsync(stripe, stripe + 1, Gather, token))
                {
                    throw new IOException($"Stripe {stripe} of the former summary is damaged.");
                }
            }

            await _file.WriteAsync(_offsets[first], [batch.Memory[..length]], token);

            void Gather(int stripe, byte[] bytes, int at) => Fill(
                stripe,
                places,
                bytes.AsSpan(at),
                former?.StartsOf(stripe) ?? [],
                batch.Memory.Span[(int)(_offsets[stripe] - _offsets[first])..]);
        }
    }

    /// <summary>Waits for running reads. Later ones find the stripes unavailable.</summary>
    public async ValueTask DisposeAsync()
    {
        _isClosed = true;
        for (int i = 0; i < ReadsMax; i++)
        {
            await EnterAsync();
        }

        _file.Dispose();
        _reads.Release(ReadsMax);
    }

    private void Fill(int stripe, FilterPlace[] places, Span<byte> former, int[] formerStarts, Span<byte> target)
    {
        int at = 0;
        for (int slot = 0; slot < places.Length; slot++)
        {
            (int from, int length) = PieceOf(slot, stripe);
            FilterPlace place = places[slot];
            Span<byte> piece = place.Stripes is null ? place.Filter.Bytes[from..] : former[formerStarts[place.Slot]..];
            piece[..length].CopyTo(target[at..]);
            at += length;
        }

        BinaryPrimitives.WriteUInt32LittleEndian(target[at..], ChecksumOf(stripe, target[..at]));
    }

    private bool[] Match(in BloomKey key, int stripe, byte[] bytes, int at)
    {
        bool[] matches = new bool[_blocks.Length];
        for (int slot = 0; slot < matches.Length; slot++)
        {
            (int from, int length) = PieceOf(slot, stripe);
            int block = BloomFilter.BlockNumberOf(key, (uint)_blocks[slot]) * BloomFilter.BlockBytes;
            matches[slot] = new BloomFilter(bytes, at + block - from, 1).MayContain(key);
            at += length;
        }

        return matches;
    }

    /// <summary>The bytes of a filter that a stripe holds. Neighbouring stripes may share a block.</summary>
    private (int From, int Length) PieceOf(int slot, int stripe)
    {
        int first = stripe * _blocks[slot] / Count;
        int last = (((stripe + 1) * _blocks[slot]) - 1) / Count;
        return (first * BloomFilter.BlockBytes, (last - first + 1) * BloomFilter.BlockBytes);
    }

    /// <summary>The offset of each piece in a stripe, and then that of the checksum.</summary>
    private int[] StartsOf(int stripe)
    {
        int[] starts = new int[_blocks.Length + 1];
        for (int slot = 0; slot < _blocks.Length; slot++)
        {
            starts[slot + 1] = starts[slot] + PieceOf(slot, stripe).Length;
        }

        return starts;
    }

    private IEnumerable<(int First, int End)> Batches()
    {
        int step = (int)Math.Clamp((long)BatchBytes * Count / (_offsets[Count] - _offsets[0]), 1, Count);
        for (int first = 0; first < Count; first += step)
        {
            yield return (first, Math.Min(Count, first + step));
        }
    }

    private uint ChecksumOf(int stripe, ReadOnlySpan<byte> bytes) => Crc32C.Compute(bytes) ^ _seed ^ (uint)stripe;

    /// <param name="use">Gets each verified stripe's number, and its bytes as an array and an offset.</param>
    private async ValueTask<bool> TryReadAsync(
        int first, int end, Action<int, byte[], int> use, CancellationToken token)
    {
        int length = (int)(_offsets[end] - _offsets[first]);
        await EnterAsync();
        byte[] bytes = ArrayPool<byte>.Shared.Rent(length);
        try
        {
            int read = _isClosed
                ? 0
                : await IndexFile.TryReadAsync(_file, _offsets[first], bytes.AsMemory(0, length), token);
            for (int stripe = first; stripe < end; stripe++)
            {
                int at = (int)(_offsets[stripe] - _offsets[first]);
                int sum = (int)(_offsets[stripe + 1] - _offsets[first]) - sizeof(uint);
                if (read < length || ChecksumOf(stripe, bytes.AsSpan(at..sum))
                    != BinaryPrimitives.ReadUInt32LittleEndian(bytes.AsSpan(sum)))
                {
                    _isDamaged = true;
                    return false;
                }

                use(stripe, bytes, at);
            }

            return true;
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(bytes);
            _reads.Release();
        }
    }

    // Waits without a token: a cancelled semaphore wait would complete off the simulator's thread.
    private Task EnterAsync() => _reads.WaitAsync();
}
