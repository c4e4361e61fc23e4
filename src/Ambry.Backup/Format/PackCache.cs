using System.Collections.Immutable;
using System.Runtime.InteropServices;
using Ambry.Backup.Format.Age;
using Ambry.Disks;

namespace Ambry.Backup.Format;

/// <summary>
/// Reads the plaintext of one manifest's packs by range. A pack that is read in order is fetched in windows that double
/// up to 4 MiB, one of them ahead; a lone read fetches only its chunks. A damaged chunk fails only its own readers.
/// Thread safe, under <c>_gate</c>.
/// </summary>
internal sealed class PackCache(BackupRepository repository, IReadOnlyList<PackEntry> packs) : IAsyncDisposable
{
    private const int WindowsMax = 128;

    /// <summary>Many readers keep the target busy by themselves, and would evict each other's windows unread.</summary>
    private const int AheadMax = 4;

    /// <summary>A twelfth of the heap, up to 64 MiB: room for several runs' packs, whose rows alternate.</summary>
    private static readonly int CachedChunksMax =
        (int)Math.Clamp(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 12 / AgeFile.ChunkBytes, 256, 1024);

    private static readonly int WindowChunksMax = CachedChunksMax / 16;

    private readonly Dictionary<string, PackEntry> _packs = packs.ToDictionary(pack => pack.Name);
    private readonly CancellationTokenSource _closing = new();
    private readonly Lock _gate = new();

    // The most recently used window is last.
    private readonly List<Window> _windows = [];
    private ImmutableHashSet<string> _damaged = [];

    /// <summary>The packs that a read has found damaged or missing.</summary>
    public IReadOnlyCollection<string> Damaged => _damaged;

    /// <summary>Whether no window is read after the disposal, which then returns their pages to the system.</summary>
    public bool OutlivesReaders { get; init; }

    public void NoteDamage(string pack) => ImmutableInterlocked.Update(ref _damaged, known => known.Add(pack));

    /// <summary>Whether the manifest lists the pack, and the range lies within it.</summary>
    public bool Holds(PackExtent extent) =>
        _packs.TryGetValue(extent.Pack, out PackEntry? pack) && (long)extent.Offset + extent.Length <= pack.PlainBytes;

    /// <summary>Returns the window with the start of an extent. It stays readable after its eviction.</summary>
    public Window Find(PackExtent extent) => Holds(extent)
        ? Find(extent, isAhead: false)!
        : throw BackupException.Damaged(BackupNames.OfPack(extent.Pack), "it is not listed");

    /// <summary>Starts to fetch an extent that will be read next, if there is room.</summary>
    public void Prefetch(PackExtent extent)
    {
        if (Holds(extent))
        {
            Find(extent, isAhead: true);
        }
    }

    public async ValueTask DisposeAsync()
    {
        _closing.Cancel();
        Window[] windows;
        lock (_gate)
        {
            windows = [.. _windows];
            _windows.Clear();
        }

        foreach (Window window in windows)
        {
            if (await window.Chunks.CatchAsync() is null && OutlivesReaders
                && MemoryMarshal.TryGetArray((await window.Chunks)[0], out var first))
            {
                UnusedBuffers.Discard(first.Array!);
            }
        }
    }

    private Window? Find(PackExtent extent, bool isAhead)
    {
        PackEntry pack = _packs[extent.Pack];
        (int chunk, int within) = Math.DivRem(extent.Offset, AgeFile.ChunkBytes);
        int wanted = AgeFile.ChunksOf(within + extent.Length);
        lock (_gate)
        {
            // A failed window is fetched again, because the target may have recovered.
            _windows.RemoveAll(one => one.Chunks is { IsCompleted: true, IsCompletedSuccessfully: false });
            if (isAhead)
            {
                return StartAheadLocked(pack, chunk, wanted);
            }

            Window window = FindLocked(pack, chunk) ?? StartLocked(pack, chunk, wanted);
            window.IsAhead = false;
            _windows.Remove(window);
            _windows.Add(window);
            if (window.Count == WindowChunksMax && (window.Follows || chunk + wanted > window.End)
                && window.End < AgeFile.ChunksOf(pack.PlainBytes))
            {
                StartAheadLocked(pack, window.End, WindowChunksMax);
            }

            return window;
        }
    }

    private Window? StartAheadLocked(PackEntry pack, int chunk, int wanted)
    {
        if (_windows.Count(one => one.IsAhead) >= AheadMax || FindLocked(pack, chunk) is not null)
        {
            return null;
        }

        Window window = StartLocked(pack, chunk, wanted);
        window.IsAhead = true;
        return window;
    }

    private Window? FindLocked(PackEntry pack, int chunk) =>
        _windows.FindLast(one => ReferenceEquals(one.Pack, pack) && chunk >= one.First && chunk < one.End);

    private Window StartLocked(PackEntry pack, int chunk, int wanted)
    {
        Window? before = _windows.FindLast(
            one => ReferenceEquals(one.Pack, pack) && chunk >= one.End && chunk <= one.End + one.Count);
        int left = AgeFile.ChunksOf(pack.PlainBytes) - chunk;
        int count = Math.Min(Math.Min(WindowChunksMax, left), Math.Max(wanted, 2 * (before?.Count ?? 0)));
        Task<AgeHeader> header =
            _windows.FindLast(one => ReferenceEquals(one.Pack, pack))?.Header ?? ReadHeaderAsync(pack);
        while (_windows.Count >= WindowsMax || _windows.Sum(one => one.Count) + count > CachedChunksMax)
        {
            _windows.RemoveAt(0);
        }

        var window = new Window(pack, chunk, count, before is not null, header, FetchAsync(pack, header, chunk, count));
        _windows.Add(window);
        return window;
    }

    private async Task<AgeHeader> ReadHeaderAsync(PackEntry pack)
    {
        string path = BackupNames.OfPack(pack.Name);
        byte[] start = new byte[AgeHeader.BytesMax];
        int count = await repository.Target.ReadAsync(path, 0, start, _closing.Token);
        try
        {
            AgeHeader header = AgeHeader.Open(repository.Key, start.AsSpan(0, count), path);
            return header.Mac == pack.Mac ? header : throw BackupException.Damaged(path, "it has another's content");
        }
        catch (BackupException fault) when (fault.Fault == BackupFault.WrongKey)
        {
            throw BackupException.Damaged(path, "the manifest's key does not open it");
        }
    }

    /// <summary>A chunk that is damaged or cut off is empty.</summary>
    private async Task<ReadOnlyMemory<byte>[]> FetchAsync(PackEntry pack, Task<AgeHeader> opening, int first, int count)
    {
        AgeHeader header = await opening;
        int plainBytes = Math.Min(count * AgeFile.ChunkBytes, pack.PlainBytes - (first * AgeFile.ChunkBytes));
        byte[] bytes = GC.AllocateUninitializedArray<byte>(plainBytes + (count * AgeFile.TagBytes));
        int read = await repository.Target.ReadAsync(
            BackupNames.OfPack(pack.Name), header.Length + (first * AgeFile.SealedChunkBytes), bytes, _closing.Token);
        using var cipher = new AgeCipher(header.PayloadKey);
        var chunks = new ReadOnlyMemory<byte>[count];
        for (int i = 0, at = 0; i < count; i++, at += AgeFile.SealedChunkBytes)
        {
            Memory<byte> slot = bytes.AsMemory(at, Math.Min(AgeFile.SealedChunkBytes, bytes.Length - at));
            bool isIntact = at + slot.Length <= read
                && AgeFile.TryOpenChunk(cipher, slot.Span, first + i, AgeFile.ChunksOf(pack.PlainBytes));
            chunks[i] = isIntact ? slot[..^AgeFile.TagBytes] : default;
        }

        return chunks;
    }

    /// <summary>Consecutive chunks of a pack, fetched by one request.</summary>
    internal sealed class Window(
        PackEntry pack, int first, int count, bool follows, Task<AgeHeader> header, Task<ReadOnlyMemory<byte>[]> chunks)
    {
        public PackEntry Pack => pack;

        public int First => first;

        public int Count => count;

        public int End => first + count;

        /// <summary>Whether the pack is being read in order.</summary>
        public bool Follows => follows;

        public Task<AgeHeader> Header => header;

        public Task<ReadOnlyMemory<byte>[]> Chunks => chunks;

        /// <summary>Whether no reader has asked for it yet. Guarded by the cache's lock.</summary>
        public bool IsAhead { get; set; }

        public bool Covers(string name, int offset) =>
            name == pack.Name && offset / AgeFile.ChunkBytes is var chunk && chunk >= first && chunk < End;

        /// <summary>Returns the start of the extent, up to the end of a chunk. The bytes never change.</summary>
        public async ValueTask<ReadOnlyMemory<byte>> ReadAsync(PackExtent extent, CancellationToken token)
        {
            (int chunk, int within) = Math.DivRem(extent.Offset, AgeFile.ChunkBytes);
            ReadOnlyMemory<byte> plain = (await chunks.UnlessCancelledAsync(token))[chunk - first];
            return plain.IsEmpty
                ? throw BackupException.Damaged(BackupNames.OfPack(pack.Name), $"chunk {chunk} fails its check")
                : plain.Slice(within, Math.Min(extent.Length, plain.Length - within));
        }
    }
}
