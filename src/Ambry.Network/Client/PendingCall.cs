using System.Buffers;

namespace Ambry.Network;

/// <summary>
/// One request from its start to its response. It completes once and then no longer uses the caller's memory. Partly
/// written content is finished from a copy, because later frames depend on the framing. Thread safe; state guarded by
/// its own lock.
/// </summary>
internal sealed class PendingCall : OutgoingFrame
{
    /// <summary>
    /// Content is copied in CPU-cache-sized pieces before writing, because a socket write may hold its buffer for long
    /// and cannot be revoked.
    /// </summary>
    private const int PieceBytes = 64 * 1024;

    private readonly TimeProvider _time;
    private readonly MemoryPool<byte> _pool;
    private readonly TaskCompletionSource<PeerAnswer> _completion =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    private readonly Lock _gate = new();
    private readonly bool _hasContent;

    // The unwritten content, in the caller's memory or in the copy.
    private ReadOnlyMemory<byte> _content;
    private IMemoryOwner<byte>? _copy;
    private bool _hasAnswer;
    private bool _isWriting;
    private bool _wasBegun;
    private long _writtenAt;

    /// <param name="overtakers">Later calls whose answers may come before its own.</param>
    public PendingCall(
        EncodedFrame head, ReadOnlyMemory<byte> content, int overtakers, TimeProvider time, MemoryPool<byte> pool)
    {
        Overtakers = overtakers;
        _time = time;
        _pool = pool;
        Head = head;
        Type = head.Type;
        _content = content;
        _hasContent = !content.IsEmpty;
        IsBulk = content.Length > PieceBytes;
    }

    public MessageType Type { get; }

    public override bool IsBulk { get; }

    public int Overtakers { get; }

    /// <summary>Set when the connection took it.</summary>
    public uint CorrelationId { get; private set; }

    /// <summary>The call's progress, once a connection has accepted it.</summary>
    public CallProgress? Progress { get; private set; }

    /// <summary>When its last byte left; 0 before.</summary>
    public long WrittenAt => Volatile.Read(ref _writtenAt);

    /// <summary>False if no byte was written. Final once the call has completed.</summary>
    public bool WasBegun
    {
        get
        {
            lock (_gate)
            {
                return _wasBegun;
            }
        }
    }

    public Task<PeerAnswer> Answer => _completion.Task;

    public bool HasAnswer
    {
        get
        {
            lock (_gate)
            {
                return _hasAnswer;
            }
        }
    }

    public void Register(uint correlationId, CallProgress progress)
    {
        CorrelationId = correlationId;
        Progress = progress;
        Head.Seal(correlationId);
    }

    /// <summary>Releases the frame if no connection accepted the call.</summary>
    public void ReleaseUnsent()
    {
        if (CorrelationId == 0)
        {
            ReleaseHead();
        }
    }

    /// <summary>The first result wins. Returns false for later ones, which the caller must dispose.</summary>
    public bool TryComplete(PeerAnswer answer)
    {
        lock (_gate)
        {
            if (_hasAnswer)
            {
                return false;
            }

            _hasAnswer = true;
            if (_isWriting && !_content.IsEmpty)
            {
                _copy = _pool.Rent(_content.Length);
                _content.CopyTo(_copy.Memory);
                _content = _copy.Memory[.._content.Length];
            }
        }

        _completion.SetResult(answer);
        return true;
    }

    public override bool TryBeginWrite()
    {
        lock (_gate)
        {
            _isWriting = !_hasAnswer;
            _wasBegun |= _isWriting;
            return _isWriting;
        }
    }

    public override async ValueTask WriteContentAsync(FrameSink sink)
    {
        if (!_hasContent)
        {
            return;
        }

        byte[] piece = ArrayPool<byte>.Shared.Rent(PieceBytes);
        try
        {
            while (TakePiece(piece) is > 0 and int length)
            {
                await sink.WriteAsync(piece.AsMemory(0, length)).ConfigureAwait(false);
            }
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(piece);
        }
    }

    public override void EndWrite()
    {
        Volatile.Write(ref _writtenAt, _time.GetTimestamp());
        lock (_gate)
        {
            _isWriting = false;
            _content = default;
            _copy?.Dispose();
            _copy = null;
        }
    }

    private int TakePiece(Span<byte> piece)
    {
        lock (_gate)
        {
            int length = Math.Min(_content.Length, PieceBytes);
            _content.Span[..length].CopyTo(piece);
            _content = _content[length..];
            return length;
        }
    }
}
