namespace Ambry.S3.Checksums;

/// <summary>
/// Hashes the pieces of concurrent uploads together, eight in a vector; see ADR 0031. A piece waits in the thread
/// pool's queue while other uploads add theirs, so the lanes fill as the processors get busy. An upload waits for
/// its piece, so the open uploads bound the queue. Thread safe: <c>_gate</c> guards the queue and the count of runners.
/// </summary>
/// <param name="isBusy">Whether other work waits for a processor.</param>
internal sealed class Md5Lanes(int processors, Func<bool> isBusy)
{
    /// <summary>A shorter piece is hashed in less time than two thread switches take.</summary>
    public const int PieceBytesMin = 16 * 1024;

    /// <summary>A runner returns its thread after this many bytes of each piece: a quarter of a millisecond.</summary>
    private const int PassBytesMax = 128 * 1024;

    private readonly Lock _gate = new();
    private readonly Queue<Piece> _waiting = new();
    private int _runners;
    private int _uploads;

    public static Md5Lanes Shared { get; } =
        new(Environment.ProcessorCount, static () => ThreadPool.PendingWorkItemCount > 0);

    /// <summary>
    /// Counts a large upload until <see cref="Leave"/>. Returns whether it should use the lanes. With a processor for
    /// each upload the system's MD5 is better: it hashes one message a fifth faster.
    /// </summary>
    public bool Enter() => Interlocked.Increment(ref _uploads) > processors && Md5Vectors.IsSupported;

    public void Leave() => Interlocked.Decrement(ref _uploads);

    /// <summary>Advances a state by whole blocks. The caller must not touch either until this completes.</summary>
    public ValueTask CompressAsync(LaneMd5 message, ReadOnlyMemory<byte> blocks)
    {
        if (blocks.Length < PieceBytesMin || !isBusy())
        {
            Md5Rounds.Compress(ref message.State, blocks.Span);
            return default;
        }

        var piece = new Piece(message, blocks);
        bool needsRunner;
        lock (_gate)
        {
            _waiting.Enqueue(piece);
            needsRunner = _runners == 0 || (_waiting.Count > _runners * Md5Vectors.Lanes && _runners < processors);
            _runners += needsRunner ? 1 : 0;
        }

        if (needsRunner)
        {
            _ = RunAsync();
        }

        return new ValueTask(piece.Task);
    }

    /// <summary>Hashes as far as the shortest piece reaches, and completes the pieces that end there.</summary>
    private static void Pass(List<Piece> pieces, ReadOnlyMemory<byte>[] blocks)
    {
        Span<Md5Words<uint>> states = stackalloc Md5Words<uint>[pieces.Count];
        int length = PassBytesMax;
        foreach (Piece piece in pieces)
        {
            length = Math.Min(length, piece.Rest.Length);
        }

        for (int lane = 0; lane < pieces.Count; lane++)
        {
            (states[lane], blocks[lane]) = (pieces[lane].Message.State, pieces[lane].Rest[..length]);
        }

        if (pieces.Count == 1)
        {
            Md5Rounds.Compress(ref states[0], blocks[0].Span);
        }
        else
        {
            Md5Vectors.Compress(states, blocks.AsSpan(0, pieces.Count));
        }

        for (int lane = pieces.Count - 1; lane >= 0; lane--)
        {
            Piece piece = pieces[lane];
            (piece.Message.State, piece.Rest) = (states[lane], piece.Rest[length..]);
            if (piece.Rest.IsEmpty)
            {
                pieces.RemoveAt(lane);
                piece.SetResult();
            }
        }
    }

    private async Task RunAsync()
    {
        var pieces = new List<Piece>(Md5Vectors.Lanes);
        var blocks = new ReadOnlyMemory<byte>[Md5Vectors.Lanes];
        await Task.Yield();
        while (TryFill(pieces))
        {
            try
            {
                Pass(pieces, blocks);
            }
            catch (Exception fault)
            {
                // The uploads report it. They must not wait forever, nor end with a wrong digest.
                pieces.ForEach(piece => piece.SetException(fault));
                pieces.Clear();
            }

            await Task.Yield();
        }
    }

    /// <summary>Fills the free lanes. If all stay free, the runner is counted out and must end.</summary>
    private bool TryFill(List<Piece> pieces)
    {
        lock (_gate)
        {
            while (pieces.Count < Md5Vectors.Lanes && _waiting.TryDequeue(out Piece? next))
            {
                pieces.Add(next);
            }

            _runners -= pieces.Count == 0 ? 1 : 0;
            return pieces.Count > 0;
        }
    }

    private sealed class Piece(LaneMd5 message, ReadOnlyMemory<byte> blocks)
        : TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        public LaneMd5 Message { get; } = message;

        public ReadOnlyMemory<byte> Rest { get; set; } = blocks;
    }
}
