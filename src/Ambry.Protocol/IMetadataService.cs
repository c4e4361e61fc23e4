namespace Ambry.Protocol;

/// <summary>What a member of the mapping answers: the other side of <see cref="IMetadataClient"/>. Thread
/// safe.</summary>
public interface IMetadataService
{
    /// <param name="request">Valid until the call completes; not checked for form.</param>
    ValueTask<MetadataAnswer> CallMetadataAsync(ReadOnlyMemory<byte> request, CancellationToken token);

    /// <summary>Whether a process of these roles may send such a request.</summary>
    bool Allows(PeerRoles caller, ReadOnlyMemory<byte> request);

    /// <summary>
    /// Has a connection for as long as it is used; whoever calls closes it afterwards. Returns early for a channel that
    /// nobody here serves.
    /// </summary>
    Task ServeStreamAsync(int channel, Stream stream, CancellationToken token);
}
