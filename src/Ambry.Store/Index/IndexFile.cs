using System.Buffers;
using System.Buffers.Binary;
using Ambry.Disks;
using Ambry.Log;
using Ambry.Protocol;

namespace Ambry.Store.Index;

/// <summary>
/// An immutable index segment on disk. With its Bloom filter and fence keys (each page's first id), a look-up reads one
/// page. They and the header are verified at opening, or come from the store's summary; each page is verified on every
/// read. Reference counted: a retired file stays open until its last reader releases it. Thread safe.
/// </summary>
internal sealed partial class IndexFile : IDisposable
{
    private readonly IDiskFile _file;
    private readonly IndexFileHeader _header;
    private readonly byte[] _fences;
    private volatile FilterPlace _place;
    private volatile bool _isChecked;
    private int _references = 1;
    private int _retired;

    public IndexFile(IDiskFile file, in IndexOutline outline)
    {
        (_file, _header, _fences, _place) = (file, outline.Header, outline.Fences, outline.Place);
        _isChecked = file is not DeferredFile;
    }

    public IndexRange Range => _header.Range;

    public long FirstLsn => _header.Range.FirstLsn;

    public long LastLsn => _header.Range.LastLsn;

    public IndexFileName Name => new(_header.Range.FirstLsn, _header.Range.LogSegment);

    public int Count => _header.Entries;

    public IndexCounts Counts => _header.Counts;

    public long FileBytes => _header.FileBytes;

    public IndexOutline Outline => new(_header, _fences, _place);

    /// <summary>False until a header from the summary has been compared with the file's.</summary>
    public bool IsChecked => _isChecked;

    /// <summary>The file's newest record, which was synced before the file; LSN 0 if there is none.</summary>
    public LogRecoveryHint Newest => _header.Newest;

    public BloomFilter Filter => _place.Filter;

    public FilterPlace Place
    {
        get => _place;
        set => _place = value;
    }

    /// <summary>Opens a newly written file, taking the in-memory data from its image.</summary>
    public static IndexFile Of(IDiskFile file, IndexFileImage image) =>
        new(file, IndexOutline.Of(image.Header, image.Summary.Span));

    /// <summary>
    /// Opens a file and verifies its header, filter and fences. Returns null if it is not an index file, is incomplete,
    /// or those parts are damaged.
    /// </summary>
    public static async ValueTask<IndexFile?> TryOpenAsync(IDisk disk, string path, CancellationToken token)
    {
        IDiskFile file = disk.Open(path, create: false);
        IndexFile? opened = null;
        try
        {
            opened = await TryLoadAsync(file, token);
            return opened;
        }
        finally
        {
            if (opened is null)
            {
                file.Dispose();
            }
        }
    }

    /// <summary>Returns false if the file has been replaced and its last reader has ended.</summary>
    public bool TryAcquire()
    {
        int references = Volatile.Read(ref _references);
        while (references > 0)
        {
            int seen = Interlocked.CompareExchange(ref _references, references + 1, references);
            if (seen == references)
            {
                return true;
            }

            references = seen;
        }

        return false;
    }

    public void Release()
    {
        if (Interlocked.Decrement(ref _references) == 0)
        {
            _file.Dispose();
        }
    }

    /// <summary>Releases the owner's reference. The file closes after its last reader ends.</summary>
    public void Dispose()
    {
        if (Interlocked.Exchange(ref _retired, 1) == 0)
        {
            Release();
        }
    }

    private static async ValueTask<IndexFile?> TryLoadAsync(IDiskFile file, CancellationToken token)
    {
        if (await TryReadHeaderAsync(file, token) is not { } header || file.LengthBytes < header.FileBytes)
        {
            return null;
        }

        return await TryReadOutlineAsync(file, header, token) is { } outline ? new IndexFile(file, outline) : null;
    }

    private static async ValueTask<IndexFileHeader?> TryReadHeaderAsync(IDiskFile file, CancellationToken token)
    {
        byte[] page = ArrayPool<byte>.Shared.Rent(IndexPage.Bytes);
        try
        {
            return await TryReadAsync(file, 0, page.AsMemory(0, IndexPage.Bytes), token) == IndexPage.Bytes
                && IndexFileHeader.TryRead(page, out IndexFileHeader header) ? header : null;
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(page);
        }
    }

    private static async ValueTask<IndexOutline?> TryReadOutlineAsync(
        IDiskFile file, IndexFileHeader header, CancellationToken token)
    {
        using IMemoryOwner<byte> summary = MemoryPool<byte>.Shared.Rent(header.SummaryBytes);
        return await TryReadSummaryAsync(file, header, summary.Memory[..header.SummaryBytes], token)
            ? IndexOutline.Of(header, summary.Memory.Span)
            : null;
    }

    private static async ValueTask<bool> TryReadSummaryAsync(
        IDiskFile file, IndexFileHeader header, Memory<byte> summary, CancellationToken token)
    {
        if (await TryReadAsync(file, header.SummaryOffset, summary, token) != summary.Length)
        {
            return false;
        }

        ReadOnlySpan<byte> covered = summary.Span[..^sizeof(uint)];
        return BinaryPrimitives.ReadUInt32LittleEndian(summary.Span[covered.Length..]) == Crc32C.Compute(covered);
    }

    /// <summary>
    /// Treats unreadable bytes as missing, so that the file is rebuilt elsewhere. If the whole device has failed,
    /// reading the log for the rebuild fails too.
    /// </summary>
    internal static async ValueTask<int> TryReadAsync(
        IDiskFile file, long offset, Memory<byte> destination, CancellationToken token)
    {
        try
        {
            return await file.ReadAsync(offset, destination, token);
        }
        catch (IOException bad) when (bad is DiskException { Fault: DiskFault.Device } or FileNotFoundException)
        {
            return 0;
        }
    }
}
