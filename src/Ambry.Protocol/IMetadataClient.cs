namespace Ambry.Protocol;

/// <summary>
/// The seam between members of the mapping, and from its users to them: whole requests, whose bytes are Metadata's
/// affair, and raw streams for a consensus library. Real over TCP, direct in tests. Thread safe. Expected outcomes are
/// values; an exception is a defect or cancellation.
/// </summary>
public interface IMetadataClient
{
    /// <param name="request">At most <see cref="PeerLimits.MaxMetadataBytes"/>; unchanged until the call
    /// completes.</param>
    ValueTask<MetadataAnswer> CallMetadataAsync(
        DataNodeId node, ReadOnlyMemory<byte> request, CancellationToken token);

    /// <summary>
    /// Opens a connection of its own to a node, which hands it to <see cref="IMetadataService.ServeStreamAsync"/>
    /// there. The caller disposes the stream, which has no time-outs of its own.
    /// </summary>
    /// <param name="channel">What the stream is for; the two ends agree on it.</param>
    /// <exception cref="IOException">The node cannot be reached, or serves no mapping.</exception>
    ValueTask<Stream> OpenStreamAsync(DataNodeId node, int channel, CancellationToken token);
}

/// <param name="Error">None, or why there is no answer.</param>
/// <param name="Body">At most <see cref="PeerLimits.MaxMetadataBytes"/>.</param>
/// <param name="WasSent">False when the request certainly was not heard.</param>
public sealed record MetadataAnswer(PeerError Error, ReadOnlyMemory<byte> Body, bool WasSent = true);
