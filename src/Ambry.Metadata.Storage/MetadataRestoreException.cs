namespace Ambry.Metadata.Storage;

/// <summary>A restore failed and left nothing behind. The message gives the reason.</summary>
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
