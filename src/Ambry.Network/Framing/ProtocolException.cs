namespace Ambry.Network;

/// <summary>The peer violated the protocol or bytes were corrupted. The connection is unusable.</summary>
internal sealed class ProtocolException(string message) : IOException(message);
