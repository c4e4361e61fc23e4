namespace Ambry.Protocol;

/// <summary>
/// The caller cancelled a request that was waiting for a permit or whose bytes were in flight. This must not count as a
/// failure of the peer.
/// </summary>
public sealed class RequestWithdrawnException(CancellationToken token)
    : OperationCanceledException("The request was withdrawn before the peer had it.", token);
