namespace Ambry.Feed.Targets;

/// <summary>
/// An open connection to a server that takes events. Calls for different keys run concurrently, and may still run when
/// it is disposed. After a failed call it is disposed and opened anew, so it need not reconnect or retry.
/// </summary>
public interface IEventTarget : IAsyncDisposable
{
    /// <summary>True if it stays usable after a failed call.</summary>
    bool Reconnects => false;

    /// <summary>Completes once the server has confirmed the message. Every other exception causes a retry.</summary>
    /// <exception cref="RejectedException">
    /// The server will never take this message, although it takes others.
    /// </exception>
    Task SendAsync(EventMessage message, CancellationToken token);
}
