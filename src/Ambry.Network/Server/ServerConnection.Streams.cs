using Ambry.Protocol;

namespace Ambry.Network;

/// <summary>Upgrades a connection to an unframed stream.</summary>
internal sealed partial class ServerConnection
{
    /// <summary>
    /// Serves the stream to its end and returns false, or returns true if the connection stays framed. Only a
    /// connection without earlier messages can be upgraded, so there is no other writer.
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

            // The response did not go through the permit, so it is ended here.
            permit.EndWrite();
            return false;
        }
        finally
        {
            _listener.LeaveStream();
        }
    }

    /// <summary>Returns false if GoAway was already sent.</summary>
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
            EncodedFrame accepted = BlobCodec.EncodeOutcome(PeerError.None);
            await FrameExchange.WriteAsync(_stream, accepted, correlationId, limit.Token).ConfigureAwait(false);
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
