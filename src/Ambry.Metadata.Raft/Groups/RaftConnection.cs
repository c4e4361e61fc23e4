using System.IO.Pipelines;
using System.Net;
using Ambry.Protocol;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http.Features;

namespace Ambry.Metadata.Raft.Groups;

/// <summary>
/// Adapts a stream to the consensus library's connection type. Closing it closes the stream first, so that nothing
/// waits for a peer that hangs. One user; <see cref="Abort()"/> may come from any thread.
/// </summary>
internal sealed class RaftConnection : ConnectionContext, IDuplexPipe
{
    private const int BufferBytes = 64 * 1024;

    private readonly Stream _stream;
    private readonly CancellationTokenSource _closing = new();
    private readonly TaskCompletionSource _closed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _isClosed;

    /// <param name="member">The target of an outgoing connection; null for an incoming one.</param>
    public RaftConnection(Stream stream, EndPoint remote, DataNodeId? member = null)
    {
        _stream = stream;
        Input = PipeReader.Create(stream, new StreamPipeReaderOptions(bufferSize: BufferBytes, leaveOpen: true));
        var output = PipeWriter.Create(
            stream, new StreamPipeWriterOptions(minimumBufferSize: BufferBytes, leaveOpen: true));
        Output = member is { } node ? new Sender(output, node) : output;
        Transport = this;
        RemoteEndPoint = remote;
        ConnectionClosed = _closing.Token;
    }

    public PipeReader Input { get; }

    public PipeWriter Output { get; }

    public override IDuplexPipe Transport { get; set; }

    public override string ConnectionId { get; set; } = string.Empty;

    public override IFeatureCollection Features { get; } = new FeatureCollection();

    public override IDictionary<object, object?> Items { get; set; } = new Dictionary<object, object?>();

    /// <summary>Completes when the connection is closed.</summary>
    public Task Closed => _closed.Task;

    public override void Abort(ConnectionAbortedException abortReason) => Abort();

    public override void Abort() => Close();

    public override ValueTask DisposeAsync()
    {
        Close();
        return ValueTask.CompletedTask;
    }

    private void Close()
    {
        if (Interlocked.Exchange(ref _isClosed, 1) != 0)
        {
            return;
        }

        // Not disposed: the source has no timer, and a late caller may still use its token.
        _closing.Cancel();
        _stream.Dispose();
        _closed.TrySetResult();
    }

    /// <summary>Records the recipient of the heartbeat being written.</summary>
    private sealed class Sender(PipeWriter output, DataNodeId member) : PipeWriter
    {
        public override void Advance(int bytes) => output.Advance(bytes);

        public override Memory<byte> GetMemory(int sizeHint = 0) => output.GetMemory(sizeHint);

        public override Span<byte> GetSpan(int sizeHint = 0) => output.GetSpan(sizeHint);

        public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default)
        {
            Heartbeat.NoteSending(member);
            return output.FlushAsync(cancellationToken);
        }

        public override ValueTask<FlushResult> WriteAsync(
            ReadOnlyMemory<byte> source, CancellationToken cancellationToken = default)
        {
            Heartbeat.NoteSending(member);
            return output.WriteAsync(source, cancellationToken);
        }

        public override void CancelPendingFlush() => output.CancelPendingFlush();

        public override void Complete(Exception? exception = null) => output.Complete(exception);
    }
}
