namespace Ambry.Sites;

/// <summary>A site refuses an operation. The message is meant for an operator.</summary>
public sealed class SiteRefusedException(string message) : IOException(message);
