namespace Ambry.Protocol;

/// <summary>
/// The transport to and between metadata replicas: opaque requests, and raw streams for the consensus library. TCP in
/// production, direct calls in tests. Thread safe. Expected outcomes are values; an exception is a defect or
/// cancellation.
/// </summary>
public interface IMetadataClient
{
    /// <param name="request">At most <see cref="PeerLimits.MaxMetadataBytes"/>; unchanged until the call
    /// completes.</param>
    ValueTask<MetadataAnswer> CallMetadataAsync(
        DataNodeId node, ReadOnlyMemory<byte> request, CancellationToken token);

    /// <summary>
    /// Opens a dedicated connection to a node, which hands it to <see cref="IMetadataService.ServeStreamAsync"/> there.
    /// The caller disposes the stream, which has no time-outs of its own.
    /// </summary>
    /// <param name="channel">The stream's purpose, as agreed by both ends.</param>
    /// <exception cref="IOException">The node cannot be reached, or has no metadata service.</exception>
    ValueTask<Stream> OpenStreamAsync(DataNodeId node, int channel, CancellationToken token);
}

/// <param name="Error">None, or why there is no response.</param>
/// <param name="Body">At most <see cref="PeerLimits.MaxMetadataBytes"/>.</param>
/// <param name="WasSent">False when the request certainly was not received.</param>
public sealed record MetadataAnswer(PeerError Error, ReadOnlyMemory<byte> Body, bool WasSent = true);
