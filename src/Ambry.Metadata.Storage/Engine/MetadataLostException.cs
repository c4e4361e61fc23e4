namespace Ambry.Metadata.Storage.Engine;

/// <summary>
/// A shard's files are lost or damaged and the log does not reach back far enough to rebuild them: restore the shard
/// from a snapshot or a peer. The files are left as they are.
/// </summary>
public sealed class MetadataLostException : IOException
{
    public MetadataLostException(string message)
        : base(message)
    {
    }

    public MetadataLostException(string message, Exception inner)
        : base(message, inner)
    {
    }
}
