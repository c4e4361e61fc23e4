namespace Ambry.Node.AccessLogs;

/// <summary>
/// A bounded queue of whole lines in blocks, which it reuses while lines keep coming. Any thread adds; one reader takes
/// blocks and returns them. <c>_gate</c> guards the lists, so only a line that begins a block takes it.
/// </summary>
internal sealed class LineBuffer(long bytesMax)
{
    /// <summary>Several times the longest line, and too small for the large object heap.</summary>
    public const int BlockBytes = 64 * 1024;

    private readonly Lock _gate = new();
    private readonly List<Block> _filled = [];
    private readonly Stack<byte[]> _free = new();
    private long _usedBytes;
    private volatile Block? _open;

    public bool TryAdd(ReadOnlySpan<byte> line)
    {
        if (_open?.TryAdd(line) == true)
        {
            return true;
        }

        lock (_gate)
        {
            while (_open?.TryAdd(line) != true)
            {
                if (_usedBytes >= bytesMax || line.Length > BlockBytes)
                {
                    return false;
                }

                _open?.Close();
                _usedBytes += BlockBytes;
                _filled.Add(_open = new Block(
                    _free.TryPop(out byte[]? free) ? free : GC.AllocateUninitializedArray<byte>(BlockBytes)));
            }

            return true;
        }
    }

    /// <summary>The blocks count against the bound until they are returned.</summary>
    public Block[] Take()
    {
        lock (_gate)
        {
            _open?.Close();
            _open = null;
            Block[] blocks = [.. _filled];
            _filled.Clear();

            // One block for each call: the memory of a burst is released gradually.
            _free.TryPop(out _);
            return blocks;
        }
    }

    /// <param name="isReusable">False after a failed write, which may still be reading the blocks.</param>
    public void Return(Block[] blocks, bool isReusable)
    {
        lock (_gate)
        {
            _usedBytes -= (long)blocks.Length * BlockBytes;
            foreach (Block block in isReusable ? blocks : [])
            {
                _free.Push(block.Bytes);
            }
        }
    }

    /// <summary>Writers reserve their ranges and copy side by side. It may be read once it is closed.</summary>
    internal sealed class Block(byte[] bytes)
    {
        private int _reserved;
        private int _length;
        private int _lineCount;

        public byte[] Bytes => bytes;

        public int Length => Volatile.Read(ref _length);

        public int LineCount => _lineCount;

        public bool TryAdd(ReadOnlySpan<byte> line)
        {
            while (Volatile.Read(ref _reserved) is int at && line.Length <= BlockBytes - at)
            {
                if (Interlocked.CompareExchange(ref _reserved, at + line.Length, at) == at)
                {
                    line.CopyTo(bytes.AsSpan(at));
                    Interlocked.Increment(ref _lineCount);
                    Interlocked.Add(ref _length, line.Length);
                    return true;
                }
            }

            return false;
        }

        /// <summary>Refuses further lines, and waits for those that are being copied.</summary>
        public void Close()
        {
            int reserved = Interlocked.Exchange(ref _reserved, int.MaxValue);
            SpinWait.SpinUntil(() => reserved == int.MaxValue || Length == reserved);
        }
    }
}
