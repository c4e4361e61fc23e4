using Ambry.Protocol;

namespace Ambry.Metadata.Raft.Groups;

/// <summary>What a member answers to whole requests, and on streams that are not of a Raft group. Thread
/// safe.</summary>
internal interface IMappingCalls
{
    /// <inheritdoc cref="IMappingService.CallMappingAsync"/>
    ValueTask<MappingAnswer> CallMappingAsync(ReadOnlyMemory<byte> request, CancellationToken token);

    /// <inheritdoc cref="IMappingService.ServeStreamAsync"/>
    Task ServeStreamAsync(int channel, Stream stream, CancellationToken token);
}
