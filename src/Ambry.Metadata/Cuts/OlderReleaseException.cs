namespace Ambry.Metadata.Cuts;

/// <summary>The work needs a newer release on another node. Nothing has changed.</summary>
public sealed class OlderReleaseException(string message) : IOException(message);
