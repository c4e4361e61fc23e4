using Ambry.Metadata.Commands;
using Ambry.Metadata.Shards;
using Ambry.Protocol;

namespace Ambry.Metadata.Raft.Remote;

/// <summary>
/// The client of a replicated shard. Calls the leader, directly if it is in this process. A command takes effect at
/// most once: it is retried only if it certainly had no effect. Thread safe.
/// </summary>
/// <param name="local">The member in this process, if there is one.</param>
/// <param name="leaderlessLimit">The shard counts as unavailable after this long without a leader.</param>
internal sealed class RemoteShard(int number, MemberCaller caller, ILocalMember? local, TimeSpan leaderlessLimit)
    : IShard
{
    public int Number => number;

    public bool IsOpen => caller.Directory.SilenceOf(number) < leaderlessLimit;

    /// <summary>Requests that waited for a dead shard would take the gateway's places from all others.</summary>
    private TimeSpan CallLimit => caller.IsDown(number) ? TimeSpan.Zero : caller.Limits.Call;

    public async ValueTask<CommandOutcome> SubmitAsync(ReadOnlyMemory<byte> command, CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        if (local?.FindLed(number) is { } led)
        {
            var outcome = await led.SubmitAsync(command, token).ConfigureAwait(false);
            if (outcome.Error != MetadataError.NoLeader)
            {
                return outcome;
            }
        }

        return await SubmitAsync(command, CallLimit, token).ConfigureAwait(false);
    }

    public async ValueTask<CommandOutcome> SubmitWithRetryAsync(ReadOnlyMemory<byte> command)
    {
        var pause = caller.Limits.PauseMin;
        long started = caller.Time.GetTimestamp();
        while (true)
        {
            var outcome = await SubmitAsync(command, CancellationToken.None).ConfigureAwait(false);
            bool mayGoOn = outcome.Error is MetadataError.Busy or MetadataError.NoLeader
                && caller.Time.GetElapsedTime(started) < caller.Limits.WithRetry;
            if (!mayGoOn)
            {
                return outcome;
            }

            await Task.Delay(pause, caller.Time, CancellationToken.None).ConfigureAwait(false);
            pause = Backoff.Doubled(pause, caller.Limits.PauseMax);
        }
    }

    public async ValueTask<ShardPage> ReadAsync(ShardQuery query, CancellationToken token)
    {
        if (local?.FindLed(number) is { } led)
        {
            var page = await led.ReadAsync(query, token).ConfigureAwait(false);
            if (page.Error is not (MetadataError.NoLeader or MetadataError.Unavailable))
            {
                return page;
            }
        }

        if (query is FeedQuery feed)
        {
            // A longer wait would look like a leader that does not answer.
            query = feed with
            {
                WaitMilliseconds = (int)Math.Min(
                feed.WaitMilliseconds, caller.Limits.Attempt.TotalMilliseconds / 3)
            };
        }

        var call = new LeaderCall(number, new ReadRequest(number, false, query), MayRepeat: true, CallLimit);
        var result = await caller.CallLeaderAsync(call, token).ConfigureAwait(false);
        return result.End switch
        {
            CallEnd.Done => ReplyCodec.TryReadPage(result.Payload) ?? ShardPage.Refused(MetadataError.Unavailable),
            CallEnd.Busy => ShardPage.Refused(MetadataError.Busy),
            CallEnd.NoLeader => ShardPage.Refused(MetadataError.NoLeader),
            CallEnd.Unsupported => ShardPage.Refused(MetadataError.NotUpgraded),
            _ => ShardPage.Refused(MetadataError.Unavailable),
        };
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private async ValueTask<CommandOutcome> SubmitAsync(
        ReadOnlyMemory<byte> command, TimeSpan limit, CancellationToken token)
    {
        var call = new LeaderCall(number, new SubmitRequest(number, false, command), MayRepeat: false, limit);
        var result = await caller.CallLeaderAsync(call, token).ConfigureAwait(false);
        return result.End switch
        {
            CallEnd.Done => ReplyCodec.TryReadOutcome(result.Payload)
                ?? new CommandOutcome(MetadataError.Unavailable),
            CallEnd.Busy => new CommandOutcome(MetadataError.Busy),
            CallEnd.NoLeader => new CommandOutcome(MetadataError.NoLeader),
            _ => new CommandOutcome(MetadataError.Unavailable),
        };
    }
}
