namespace Ambry.Control;

/// <summary>A usage error; the message describes the valid input.</summary>
internal sealed class UsageException(string message) : Exception(message);
