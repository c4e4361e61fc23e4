namespace Ambry.Protocol;

/// <summary>A metadata replica's server side of <see cref="IMetadataClient"/>. Thread safe.</summary>
public interface IMetadataService
{
    /// <summary>How many streams the other members may have open to this one. It grows as members are added.</summary>
    int StreamsNeeded => 0;

    /// <param name="request">Valid until the call completes; may be malformed.</param>
    ValueTask<MetadataAnswer> CallMetadataAsync(ReadOnlyMemory<byte> request, CancellationToken token);

    /// <summary>Whether a process of these roles may send such a request.</summary>
    bool Allows(PeerRoles caller, ReadOnlyMemory<byte> request);

    /// <summary>
    /// Serves a connection until it is no longer used; the caller then closes it. Returns early for an unknown channel.
    /// </summary>
    Task ServeStreamAsync(int channel, Stream stream, CancellationToken token);
}
