namespace Ambry.Node.AccessLogs;

/// <summary>
/// A bounded queue of whole lines in blocks, which it reuses while lines keep coming. Any thread adds; one reader takes
/// blocks and returns them. <c>_gate</c> guards the state.
/// </summary>
internal sealed class LineBuffer(long bytesMax)
{
    /// <summary>Several times the longest line, and too small for the large object heap.</summary>
    public const int BlockBytes = 64 * 1024;

    private readonly Lock _gate = new();
    private readonly List<Block> _filled = [];
    private readonly Stack<Block> _free = new();
    private long _usedBytes;

    public bool TryAdd(ReadOnlySpan<byte> line)
    {
        lock (_gate)
        {
            if (_filled.Count == 0 || _filled[^1].Length + line.Length > BlockBytes)
            {
                if (_usedBytes >= bytesMax || line.Length > BlockBytes)
                {
                    return false;
                }

                _usedBytes += BlockBytes;
                _filled.Add(_free.TryPop(out Block? free) ? free : new Block());
            }

            Block last = _filled[^1];
            line.CopyTo(last.Bytes.AsSpan(last.Length));
            last.Length += line.Length;
            last.LineCount++;
            return true;
        }
    }

    /// <summary>The blocks count against the bound until they are returned.</summary>
    public Block[] Take()
    {
        lock (_gate)
        {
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
                (block.Length, block.LineCount) = (0, 0);
                _free.Push(block);
            }
        }
    }

    internal sealed class Block
    {
        public byte[] Bytes { get; } = GC.AllocateUninitializedArray<byte>(BlockBytes);

        public int Length { get; set; }

        public int LineCount { get; set; }
    }
}
