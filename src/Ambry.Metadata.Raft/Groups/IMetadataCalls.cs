using Ambry.Protocol;

namespace Ambry.Metadata.Raft.Groups;

/// <summary>A member's handler for requests and for non-Raft streams. Thread safe.</summary>
internal interface IMetadataCalls
{
    /// <inheritdoc cref="IMetadataService.CallMetadataAsync"/>
    ValueTask<MetadataAnswer> CallMetadataAsync(ReadOnlyMemory<byte> request, CancellationToken token);

    /// <inheritdoc cref="IMetadataService.ServeStreamAsync"/>
    Task ServeStreamAsync(int channel, Stream stream, CancellationToken token);
}
