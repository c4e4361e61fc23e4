using Ambry.Protocol;

namespace Ambry.Network;

/// <summary>A connection that stops speaking in frames.</summary>
internal sealed partial class ServerConnection
{
    /// <summary>
    /// Serves the stream to its end; false then. True when it stays a connection of frames. Only a connection on which
    /// nothing else was said can become one: nobody writes to it but this.
    /// </summary>
    private async ValueTask<bool> BecomeStreamAsync(
        RequestPermit permit, StreamHead request, uint correlationId, bool isFirst)
    {
        PeerError refusal = isFirst && _input.IsEmpty ? _listener.TryEnterStream() : PeerError.BadRequest;
        if (refusal != PeerError.None)
        {
            if (refusal == PeerError.Busy)
            {
                Log.TooManyStreams(_services.Logger, _remote, _listener.MaxStreams);
            }

            permit.Answer(refusal);
            return true;
        }

        try
        {
            if (!TryLeaveFrames())
            {
                permit.Answer(PeerError.Busy);
                return true;
            }

            await ServeStreamAsync(request, correlationId).ConfigureAwait(false);

            // The turn was never answered through it.
            permit.EndWrite();
            return false;
        }
        finally
        {
            _listener.LeaveStream();
        }
    }

    /// <summary>False when the peer was told to go already.</summary>
    private bool TryLeaveFrames()
    {
        lock (_modeGate)
        {
            _isStream = !_isSentAway;
            return _isStream;
        }
    }

    private async ValueTask ServeStreamAsync(StreamHead request, uint correlationId)
    {
        using (var limit = new CancellationTokenSource(_options.WriteTimeout, _services.Time))
        {
            EncodedFrame welcome = BlobCodec.EncodeOutcome(PeerError.None);
            await FrameExchange.WriteAsync(_stream, welcome, correlationId, limit.Token).ConfigureAwait(false);
        }

        Finished(MessageType.OpenStream, PeerError.None, Volatile.Read(ref _usedAt));
        try
        {
            await _listener.MetadataStore!.ServeStreamAsync(request.Channel, _stream, _gone.Token)
                .ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (_gone.IsCancellationRequested)
        {
            // The listener closes, or drains.
            return;
        }
    }
}
