using System.IO.Pipelines;
using System.Net.Sockets;
using Ambry.Gateway;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace Ambry.Host.Connections;

/// <summary>
/// The output of a connection without TLS. It passes writes on to the transport's pipe, and sends content straight to
/// the socket while that pipe is empty; see ADR 0030. The transport must complete a flush only when it has sent all
/// bytes. One response uses it at a time.
/// </summary>
internal sealed class DirectWriter(PipeWriter pipe, Socket socket) : ForwardingWriter(pipe), IDirectOutput
{
    /// <summary>The transport's MaxWriteBufferSize at which a flush waits for its last byte.</summary>
    public const int PipeBytesMax = 1;

    private volatile bool _isPipeEmpty = true;

    // While a direct send is under way, the server's calls report bytes that have left, and must not reach the pipe.
    // Other threads may call meanwhile only to flush or to cancel.
    private bool _isSending;
    private bool _wasAsked;

    private bool _isFast;

    public static Task InstallAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        if (connection.Features.Get<IConnectionSocketFeature>()?.Socket is not { } socket || !TryStopBlocking(socket))
        {
            return next(connection);
        }

        var output = new DirectWriter(connection.Transport.Output, socket);
        connection.Features.Set<IDirectOutput>(output);
        return output.ServeAsync(connection, next);
    }

    public int TrySend(PipeWriter body, ReadOnlySpan<byte> content)
    {
        if (!_isPipeEmpty || UnflushedBytes > 0)
        {
            return 0;
        }

        (_isSending, _wasAsked) = (true, false);
        try
        {
            // The request for memory arrives here only if no layer in between buffers the response.
            body.GetMemory();
            int sent = _wasAsked ? Send(content) : 0;
            body.Advance(sent);
            return sent;
        }
        finally
        {
            _isSending = false;
        }
    }

    public void SetPace(bool isFast)
    {
        if (isFast == _isFast)
        {
            return;
        }

        _isFast = isFast;
        try
        {
            UnsentBytes.Limit(socket, isFast ? UnsentBytes.MaxOfFast : UnsentBytes.Max);
        }
        catch (Exception closed) when (closed is ObjectDisposedException or SocketException)
        {
            // The transport reports a broken connection at the next flush.
            return;
        }
    }

    public override Memory<byte> GetMemory(int sizeHint = 0)
    {
        _wasAsked = true;
        return _isSending ? default : base.GetMemory(sizeHint);
    }

    public override void Advance(int bytes)
    {
        if (!_isSending)
        {
            base.Advance(bytes);
        }
    }

    public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default)
    {
        _isPipeEmpty = false;
        return ObserveAsync(base.FlushAsync(cancellationToken));
    }

    public override void Complete(Exception? exception = null)
    {
        _isPipeEmpty = false;
        base.Complete(exception);
    }

    public override ValueTask CompleteAsync(Exception? exception = null)
    {
        _isPipeEmpty = false;
        return base.CompleteAsync(exception);
    }

    /// <summary>False if the connection has been closed already.</summary>
    private static bool TryStopBlocking(Socket socket)
    {
        try
        {
            socket.Blocking = false;
            return true;
        }
        catch (Exception closed) when (closed is ObjectDisposedException or SocketException)
        {
            return false;
        }
    }

    private async ValueTask<FlushResult> ObserveAsync(ValueTask<FlushResult> flush)
    {
        FlushResult result = await flush;
        _isPipeEmpty = result is { IsCanceled: false, IsCompleted: false };
        return result;
    }

    /// <summary>A broken connection sends nothing here. The transport reports it at the next flush.</summary>
    private int Send(ReadOnlySpan<byte> content)
    {
        try
        {
            return socket.Send(content, SocketFlags.None, out _);
        }
        catch (ObjectDisposedException)
        {
            return 0;
        }
    }
}
