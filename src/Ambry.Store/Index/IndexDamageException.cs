namespace Ambry.Store.Index;

/// <summary>An index file is corrupt or inconsistent. It can be rebuilt from the log.</summary>
internal sealed class IndexDamageException(string message) : IOException(message);
