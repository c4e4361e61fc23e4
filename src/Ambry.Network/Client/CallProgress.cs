namespace Ambry.Network;

/// <summary>
/// Tracks when a call last made progress. Progress is the transfer of its request, of earlier requests, or of responses
/// queued before its own. The protocol does not identify those responses, so only a limited number count. Only the
/// connection's sweep writes; any thread may read.
/// </summary>
/// <param name="now">When the connection accepted the call.</param>
/// <param name="receivedBytes">The bytes that the connection had received by then.</param>
/// <param name="answers">The responses received by then.</param>
/// <param name="answersAhead">How many responses may precede the call's own, however slow the link is.</param>
internal sealed class CallProgress(long now, long receivedBytes, long answers, int answersAhead)
{
    /// <summary>An upper bound on the unacknowledged bytes in the kernel's send buffer.</summary>
    private const long SocketBufferBytes = 8 * 1024 * 1024;

    private long _movedAt;
    private long _deliveredWhenWritten = -1;

    public long StartedAt => now;

    /// <summary>Bytes that had been received when it was sent.</summary>
    public long ReceivedBefore => receivedBytes;

    /// <summary>An upper bound on the time of the last progress; the start time if there was none.</summary>
    public long MovedAt => Math.Max(now, Volatile.Read(ref _movedAt));

    /// <param name="writtenAt">When the call's last byte left this process; 0 before.</param>
    public void Observe(in LinkMovement link, long writtenAt)
    {
        if (writtenAt != 0 && _deliveredWhenWritten < 0)
        {
            _deliveredWhenWritten = link.DeliveredBytes;
        }

        bool isUnderWay = writtenAt == 0 || link.DeliveredBytes - _deliveredWhenWritten <= SocketBufferBytes;
        if ((link.HasSent && isUnderWay) || (link.HasReceived && link.Answers - answers <= answersAhead))
        {
            Volatile.Write(ref _movedAt, link.At);
        }
        else if (writtenAt > _movedAt)
        {
            Volatile.Write(ref _movedAt, writtenAt);
        }
    }
}

/// <summary>A connection's activity between two sweeps.</summary>
/// <param name="DeliveredBytes">The total bytes that the peer's TCP stack has acknowledged, if known.</param>
/// <param name="Answers">The total number of responses received.</param>
internal readonly record struct LinkMovement(
    long At, bool HasSent, bool HasReceived, long DeliveredBytes, long Answers);
