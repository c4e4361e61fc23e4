using Ambry.Metadata.Commands;

namespace Ambry.Metadata.Shards;

/// <summary>A shard as the metadata store uses it: local, a Raft member, or remote. Thread safe.</summary>
internal interface IShard : IAsyncDisposable
{
    int Number { get; }

    /// <summary>Whether the shard is available, from local state alone.</summary>
    bool IsOpen { get; }

    /// <summary>
    /// Submits an encoded command and waits for its outcome. Busy, Full and NoLeader mean that it had no effect; with
    /// Unavailable the outcome is unknown. Cancellation works only until the command is batched into a log entry.
    /// </summary>
    ValueTask<CommandOutcome> SubmitAsync(ReadOnlyMemory<byte> command, CancellationToken token);

    /// <summary>As <see cref="SubmitAsync"/>, but waits for room: for steps that must not stop half-way.</summary>
    ValueTask<CommandOutcome> SubmitWithRetryAsync(ReadOnlyMemory<byte> command);

    /// <summary>Reads from a state that includes every change acknowledged before the call.</summary>
    ValueTask<ShardPage> ReadAsync(ShardQuery query, CancellationToken token);
}
