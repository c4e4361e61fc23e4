using System.Buffers;
using Ambry.Configuration;
using Microsoft.AspNetCore.Connections;

namespace Ambry.Host;

/// <summary>
/// Socket buffers for a listener. The server receives into one block at a time, and its default 4 KiB blocks take
/// 33,000 system calls for a 64 MiB upload. This pool provides large blocks until <see cref="LargeMax"/> are in use,
/// then small ones, which bounds the memory of many slow clients. Measured: a quarter less CPU time for both a 1 MiB
/// GET and a 64 MiB PUT. Thread safe; state guarded by <c>_gate</c>.
/// </summary>
/// <param name="keptBytes">Lowers the limits of both kinds of block in a process with little memory.</param>
internal sealed class TransportPool(long keptBytes = long.MaxValue) : MemoryPool<byte>
{
    internal const int LargeBytes = 64 * 1024;

    /// <summary>The server's default block size, and the minimum cost of a connection that has sent data.</summary>
    internal const int SmallBytes = 4 * 1024;

    /// <summary>16 MiB per core that serves sockets: the in-flight data of 32 large downloads on two cores.</summary>
    internal const int LargeMax = 256;

    /// <summary>
    /// Free small blocks that are kept: 32 MiB. Slow clients hold theirs for seconds. The shared pool keeps a few
    /// dozen, so the collector would copy every other one through its generations and stop all requests meanwhile.
    /// </summary>
    internal const int SmallKeptMax = 8192;

    private readonly long _largeMax = Math.Min(LargeMax, keptBytes / LargeBytes);
    private readonly long _smallKeptMax = Math.Min(SmallKeptMax, keptBytes / SmallBytes);
    private readonly Lock _gate = new();
    private readonly Stack<Block> _free = new();
    private readonly Stack<Block> _freeSmall = new();
    private int _made;

    public override int MaxBufferSize => LargeBytes;

    public override IMemoryOwner<byte> Rent(int minBufferSize = -1) =>
        minBufferSize <= LargeBytes && TryTake() is { } block ? block
        : minBufferSize <= SmallBytes ? TakeSmall()
        : Shared.Rent(minBufferSize);

    protected override void Dispose(bool disposing)
    {
        lock (_gate)
        {
            _free.Clear();
            _freeSmall.Clear();
        }
    }

    private Block? TryTake()
    {
        lock (_gate)
        {
            // Reuse the most recently returned block: it may still be in a CPU cache.
            Block? block = _free.TryPop(out Block? last) ? last
                : _made < _largeMax ? new Block(this, LargeBytes)
                : null;
            _made += last is null && block is not null ? 1 : 0;
            block?.Take();
            return block;
        }
    }

    private Block TakeSmall()
    {
        Block? block;
        lock (_gate)
        {
            _freeSmall.TryPop(out block);
        }

        block ??= new Block(this, SmallBytes);
        block.Take();
        return block;
    }

    private void Return(Block block)
    {
        lock (_gate)
        {
            if (block.Memory.Length == LargeBytes)
            {
                _free.Push(block);
            }
            else if (_freeSmall.Count < _smallKeptMax)
            {
                _freeSmall.Push(block);
            }
        }
    }

    /// <summary>Rented to one owner at a time.</summary>
    private sealed class Block(TransportPool pool, int bytes) : IMemoryOwner<byte>
    {
        // Pinned, so that the garbage collector never moves a buffer that system calls use.
        private readonly byte[] _bytes = GC.AllocateUninitializedArray<byte>(bytes, pinned: true);
        private int _isRented;

        public Memory<byte> Memory => _bytes;

        public void Take() => _isRented = 1;

        public void Dispose()
        {
            if (Interlocked.Exchange(ref _isRented, 0) == 1)
            {
                pool.Return(this);
            }
        }
    }
}

/// <summary>Makes a pool for each of the queues that a listener spreads its connections over.</summary>
internal sealed class TransportPools : IMemoryPoolFactory<byte>
{
    public MemoryPool<byte> Create(MemoryPoolOptions? options = null) =>
        new TransportPool(MemoryBudget.OfProcess.SocketPoolBytes);
}
