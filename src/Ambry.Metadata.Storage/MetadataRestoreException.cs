namespace Ambry.Metadata.Storage;

/// <summary>A backup is not restored: its message says why, and nothing of it is left.</summary>
public sealed class MetadataRestoreException : IOException
{
    public MetadataRestoreException(string message)
        : base(message)
    {
    }

    public MetadataRestoreException(string message, Exception inner)
        : base(message, inner)
    {
    }
}
