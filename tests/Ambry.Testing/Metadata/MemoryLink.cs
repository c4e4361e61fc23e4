using System.IO.Pipelines;
using Ambry.Protocol;

namespace Ambry.Testing.Metadata;

/// <summary>A connection in memory: two streams, each of which reads what the other wrote. Closing one closes both.
/// Thread safe.</summary>
internal sealed class MemoryLink
{
    private static readonly PipeOptions Options = new(
        pauseWriterThreshold: 1 << 20, resumeWriterThreshold: 1 << 19, useSynchronizationContext: false);

    private readonly Pipe _there = new(Options);
    private readonly Pipe _back = new(Options);
    private readonly CancellationTokenSource _closing = new();
    private readonly DataNodeId _from;
    private readonly DataNodeId _to;

    public MemoryLink(MemoryMetadataNetwork network, DataNodeId from, DataNodeId to)
    {
        (_from, _to) = (from, to);
        Near = new End(this, network, _back.Reader, _there.Writer);
        Far = new End(this, network, _there.Reader, _back.Writer);
    }

    /// <summary>Of who opened it.</summary>
    public Stream Near { get; }

    public Stream Far { get; }

    public bool Touches(DataNodeId node) => _from == node || _to == node;

    public void Close()
    {
        if (!_closing.IsCancellationRequested)
        {
            _closing.Cancel();
        }
    }

    private sealed class End(MemoryLink link, MemoryMetadataNetwork network, PipeReader reader, PipeWriter writer)
        : Stream
    {
        public override bool CanRead => true;

        public override bool CanSeek => false;

        public override bool CanWrite => true;

        public override long Length => throw new NotSupportedException();

        public override long Position
        {
            get => throw new NotSupportedException();
            set => throw new NotSupportedException();
        }

        public override async ValueTask<int> ReadAsync(
            Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            using var limit = Limit(cancellationToken);
            try
            {
                var read = await reader.ReadAsync(limit.Token);
                await network.PassAsync(link._from, link._to, limit.Token);
                int count = (int)Math.Min(read.Buffer.Length, buffer.Length);
                var taken = read.Buffer.Slice(0, count);
                int at = 0;
                foreach (var part in taken)
                {
                    part.CopyTo(buffer[at..]);
                    at += part.Length;
                }

                reader.AdvanceTo(taken.End);
                return count;
            }
            catch (OperationCanceledException) when (link._closing.IsCancellationRequested)
            {
                throw new IOException("The connection is broken.");
            }
        }

        public override async ValueTask WriteAsync(
            ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            using var limit = Limit(cancellationToken);
            try
            {
                await writer.WriteAsync(buffer, limit.Token);
            }
            catch (OperationCanceledException) when (link._closing.IsCancellationRequested)
            {
                throw new IOException("The connection is broken.");
            }
        }

        public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public override void Flush()
        {
            // Written is sent.
        }

        public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

        public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

        public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

        public override void SetLength(long value) => throw new NotSupportedException();

        protected override void Dispose(bool disposing)
        {
            link.Close();
            base.Dispose(disposing);
        }

        private CancellationTokenSource Limit(CancellationToken token) =>
            CancellationTokenSource.CreateLinkedTokenSource(token, link._closing.Token);
    }
}
