using System.Buffers;
using System.Numerics;
using Ambry.Disks;
using Ambry.Protocol;

namespace Ambry.Node;

/// <summary>
/// The process-wide slab allocator for content; a slab fits the largest buffer. The shared pool caches every size per
/// thread, and the large object heap fragments when sizes vary: either takes twice the memory in use. Here a slab
/// serves all sizes, and slabs are retained up to <paramref name="keptBytes"/>. Thread safe; threads are spread over
/// <paramref name="arenas"/>, and the lock of each guards its slabs.
/// </summary>
internal sealed class ContentPool(long keptBytes, int arenas = 1) : MemoryPool<byte>
{
    /// <summary>A fetch of one blob of the largest size with all its metadata.</summary>
    internal const int SlabBytes = PeerLimits.MaxFetchBytes;

    private const int PagesOfSlab = 64;
    private const int PageBytes = SlabBytes / PagesOfSlab;

    /// <summary>Up to this size the shared pool wastes little and its speed matters.</summary>
    private const int SharedUpTo = 16 * 1024;

    private static readonly TimeSpan TrimPeriod = TimeSpan.FromSeconds(30);

    private readonly Arena[] _arenas = [.. Enumerable.Range(0, arenas).Select(_ => new Arena())];
    private long _heldBytes;

    /// <summary>The total size of all slabs, in use or not.</summary>
    public long HeldBytes => Volatile.Read(ref _heldBytes);

    public override int MaxBufferSize => Array.MaxLength;

    public override IMemoryOwner<byte> Rent(int minBufferSize = -1)
    {
        if (minBufferSize <= SharedUpTo || minBufferSize > SlabBytes)
        {
            return Shared.Rent(minBufferSize);
        }

        int pages = (minBufferSize + PageBytes - 1) / PageBytes;
        Arena arena = _arenas[Environment.CurrentManagedThreadId % _arenas.Length];
        lock (arena.Gate)
        {
            // Pick the fullest slab with room, so that others empty out for whole-slab allocations.
            Slab? best = null;
            foreach (Slab slab in arena.Slabs)
            {
                if (slab.HasRun(pages) && (best is null || slab.FreePages < best.FreePages))
                {
                    best = slab;
                }
            }

            if (best is null)
            {
                arena.Slabs.Add(best = new Slab(arena));
                Interlocked.Add(ref _heldBytes, SlabBytes);
            }

            return new Owner(this, best, best.Take(pages), pages);
        }
    }

    /// <summary>Until the timer is disposed, slabs that stay unused for a period return to the system.</summary>
    public ITimer StartTrimming(TimeProvider time) => time.CreateTimer(_ => Trim(), null, TrimPeriod, TrimPeriod);

    protected override void Dispose(bool disposing)
    {
        foreach (Arena arena in _arenas)
        {
            lock (arena.Gate)
            {
                Interlocked.Add(ref _heldBytes, (long)arena.Slabs.Count * -SlabBytes);
                arena.Slabs.Clear();
            }
        }
    }

    private void Trim()
    {
        foreach (Arena arena in _arenas)
        {
            List<Slab> idle;
            lock (arena.Gate)
            {
                idle = arena.Slabs.FindAll(slab => slab.IsIdle);
                Interlocked.Add(ref _heldBytes, (long)arena.Slabs.RemoveAll(slab => slab.IsIdle) * -SlabBytes);
                arena.Slabs.ForEach(slab => slab.IsIdle = slab.FreePages == PagesOfSlab);
            }

            idle.ForEach(slab => UnusedBuffers.Discard(slab.Bytes));
        }
    }

    private void Return(Slab slab, int first, int pages)
    {
        lock (slab.Arena.Gate)
        {
            slab.GiveBack(first, pages);
            List<Slab> slabs = slab.Arena.Slabs;
            if (slab.FreePages == PagesOfSlab && (long)slabs.Count * SlabBytes > keptBytes / _arenas.Length
                && slabs.Remove(slab))
            {
                Interlocked.Add(ref _heldBytes, -SlabBytes);
            }
        }
    }

    private sealed class Arena
    {
        public Lock Gate { get; } = new();

        public List<Slab> Slabs { get; } = [];
    }

    /// <summary>Guarded by its arena. A set bit is a free page.</summary>
    private sealed class Slab(Arena arena)
    {
        private ulong _free = ulong.MaxValue;

        public Arena Arena => arena;

        public byte[] Bytes { get; } = GC.AllocateUninitializedArray<byte>(SlabBytes);

        public int FreePages => BitOperations.PopCount(_free);

        /// <summary>Whether it has been empty since the last trim.</summary>
        public bool IsIdle { get; set; }

        public bool HasRun(int pages) => RunsOf(pages) != 0;

        /// <summary>Allocates contiguous pages and returns the index of the first.</summary>
        public int Take(int pages)
        {
            int first = BitOperations.TrailingZeroCount(RunsOf(pages));
            _free &= ~Mask(first, pages);
            IsIdle = false;
            return first;
        }

        public void GiveBack(int first, int pages)
        {
            Invariant.Check((_free & Mask(first, pages)) == 0);
            _free |= Mask(first, pages);
        }

        private static ulong Mask(int first, int pages) => (ulong.MaxValue >> (PagesOfSlab - pages)) << first;

        /// <summary>Sets a bit for each page that starts a free run of the given length.</summary>
        private ulong RunsOf(int pages)
        {
            ulong runs = _free;
            for (int length = 1; length < pages && runs != 0;)
            {
                int step = Math.Min(length, pages - length);
                runs &= runs >> step;
                length += step;
            }

            return runs;
        }
    }

    private sealed class Owner(ContentPool pool, Slab slab, int first, int pages) : IMemoryOwner<byte>
    {
        private Slab? _slab = slab;

        public Memory<byte> Memory => _slab?.Bytes.AsMemory(first * PageBytes, pages * PageBytes)
            ?? throw new ObjectDisposedException(nameof(ContentPool));

        public void Dispose()
        {
            if (Interlocked.Exchange(ref _slab, null) is { } returned)
            {
                pool.Return(returned, first, pages);
            }
        }
    }
}
