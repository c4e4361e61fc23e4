using Ambry.Protocol;

namespace Ambry.Network;

/// <summary>The result of a call.</summary>
/// <param name="Value">The response; null after an error or if the response has no body.</param>
internal readonly record struct PeerAnswer(PeerError Error, object? Value = null)
{
    /// <summary>Disposes an unused response.</summary>
    public void Drop() => (Value as IDisposable)?.Dispose();
}
