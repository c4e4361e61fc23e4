using Ambry.Metadata.Commands;

namespace Ambry.Metadata.Shards;

/// <summary>
/// One shard as the front of the mapping sees it: in this process alone, a member of a Raft group, or on other nodes.
/// Thread safe.
/// </summary>
internal interface IShard : IAsyncDisposable
{
    int Number { get; }

    /// <summary>It answers just now, as far as is known without asking.</summary>
    bool IsOpen { get; }

    /// <summary>
    /// Hands an encoded command in and waits for its outcome. Busy, Full and NoLeader mean that it certainly had no
    /// effect; Unavailable, that this is not known. Cancelling counts only until it is taken into a log entry.
    /// </summary>
    ValueTask<CommandOutcome> SubmitAsync(ReadOnlyMemory<byte> command, CancellationToken token);

    /// <summary>As <see cref="SubmitAsync"/>, but waits for room: for steps that must not stop half-way.</summary>
    ValueTask<CommandOutcome> SubmitWithRetryAsync(ReadOnlyMemory<byte> command);

    /// <summary>Answers from a state that has every change that was answered before the call.</summary>
    ValueTask<ShardPage> ReadAsync(ShardQuery query, CancellationToken token);
}
