using Ambry.Metadata.Shards;
using Ambry.Metadata.State;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Raft.Remote;

/// <summary>
/// Asks every member from time to time for its shards, so that leaders, members and their absence are known before a
/// request has to find out. A leader that does not answer here may still be reached by others: then it is asked through
/// them, so that a process which nobody sends requests knows that it could serve them. Run by one loop.
/// </summary>
internal sealed class MemberPoll(MemberCaller caller, TimeSpan period, ILogger logger)
{
    /// <summary>While a shard has no leader: an election takes a second or two, and everybody waits for its
    /// end.</summary>
    private static readonly TimeSpan Urgent = TimeSpan.FromMilliseconds(150);

    private Task _asking = Task.CompletedTask;

    /// <summary>Asks all, at the same time, and waits for those that answer in time.</summary>
    public async ValueTask RunOnceAsync(CancellationToken token)
    {
        await Task.WhenAll(caller.Directory.Members.Select(member => AskAsync(member, token))).ConfigureAwait(false);
    }

    public async Task RunAsync(CancellationToken token)
    {
        while (!token.IsCancellationRequested)
        {
            try
            {
                await RunOnceAsync(token).ConfigureAwait(false);
                if (_asking.IsCompleted)
                {
                    _asking = AskLeadersAsync(token);
                }

                await Task.Delay(AllLed() ? period : Min(period, Urgent), caller.Time, token).ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (token.IsCancellationRequested)
            {
                await _asking.ConfigureAwait(false);
                return;
            }
            catch (Exception failure)
            {
                Log.PollFailed(logger, failure);
                await Task.Delay(period, caller.Time, token)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    /// <summary>Asks the leaders that said nothing in the last round for something small.</summary>
    private Task AskLeadersAsync(CancellationToken token) => Task.WhenAll(
        caller.Directory.Leaderless(period * 1.25).Select(shard => AskLeaderAsync(shard, token)));

    private async Task AskLeaderAsync(int shard, CancellationToken token)
    {
        var read = new ReadRequest(shard, MayForward: false, new GetQuery(null, StateKeys.NextBucket));
        var call = new LeaderCall(shard, read, MayRepeat: true, caller.Limits.Call);
        try
        {
            await caller.CallLeaderAsync(call, token).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            // The process ends.
            return;
        }
    }

    private static TimeSpan Min(TimeSpan left, TimeSpan right) => left < right ? left : right;

    private bool AllLed() =>
        Enumerable.Range(0, caller.Directory.ShardCount).All(caller.Directory.IsLed);

    private async Task AskAsync(DataNodeId member, CancellationToken token)
    {
        // One that hangs must not delay the next round, which finds who leads in its place.
        var reply = await caller.CallMemberAsync(
            member, new StatusRequest(), Min(period, caller.Limits.Attempt), token).ConfigureAwait(false);
        if (reply is { Status: ReplyStatus.Done } && StatusCodec.TryRead(reply.Payload) is { } status)
        {
            caller.Directory.Learn(member, status);
        }
        else
        {
            caller.Directory.Forget(member);
        }
    }
}
