using Ambry.Protocol;

namespace Ambry.Metadata.Raft.Groups;

/// <summary>What a member answers to whole requests, and on streams that are not of a Raft group. Thread
/// safe.</summary>
internal interface IMetadataCalls
{
    /// <inheritdoc cref="IMetadataService.CallMetadataAsync"/>
    ValueTask<MetadataAnswer> CallMetadataAsync(ReadOnlyMemory<byte> request, CancellationToken token);

    /// <inheritdoc cref="IMetadataService.ServeStreamAsync"/>
    Task ServeStreamAsync(int channel, Stream stream, CancellationToken token);
}
