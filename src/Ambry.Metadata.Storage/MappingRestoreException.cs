namespace Ambry.Metadata.Storage;

/// <summary>A backup is not restored: its message says why, and nothing of it is left.</summary>
public sealed class MappingRestoreException : IOException
{
    public MappingRestoreException(string message)
        : base(message)
    {
    }

    public MappingRestoreException(string message, Exception inner)
        : base(message, inner)
    {
    }
}
