namespace Ambry.Simulator.Store;

/// <summary>One end of a connection between two processes. A write waits while the link is cut, as in TCP.</summary>
internal sealed class SimStream(Stream inner, SimProcess own, SimProcess peer) : Stream
{
    private static readonly TimeSpan Retransmission = TimeSpan.FromMilliseconds(200);

    private readonly CancellationTokenRegistration _reset = peer.Ending.Register(inner.Dispose);
    private bool _isClosed;

    public override bool CanRead => true;

    public override bool CanWrite => true;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        int count = await inner.ReadAsync(buffer, cancellationToken);
        await own.Clock.Running;
        return count;
    }

    public override async ValueTask WriteAsync(
        ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        while (!await own.Host.World.Net.TryCarryAsync(own.Host.Name, peer.Host.Name, Traffic.Control) && !_isClosed)
        {
            await Task.Delay(Retransmission, own.Clock, cancellationToken);
        }

        await own.Clock.Running;
        await inner.WriteAsync(buffer, cancellationToken);
    }

    public override void Flush()
    {
        // A write is sent at once.
    }

    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        _isClosed = true;
        _reset.Unregister();
        inner.Dispose();
        base.Dispose(disposing);
    }
}
