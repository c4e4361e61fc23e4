using Ambry.Metadata.Shards;
using Ambry.Metadata.State;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Raft.Remote;

/// <summary>
/// Polls the members' status, so that leaders, members and outages are known before a request needs them. An
/// unreachable leader is probed through other members, so that even an idle process knows it can serve requests. Run by
/// one loop.
/// </summary>
internal sealed class MemberPoll(MemberCaller caller, TimeSpan period, ILogger logger)
{
    /// <summary>
    /// The period while a shard is leaderless. An election takes a second or two, and all requests wait for it.
    /// </summary>
    private static readonly TimeSpan Urgent = TimeSpan.FromMilliseconds(150);

    private Task _asking = Task.CompletedTask;

    /// <summary>The member in this process, which every round asks.</summary>
    public DataNodeId? Self { get; init; }

    /// <summary>Polls all members concurrently, with a timeout.</summary>
    public async ValueTask RunOnceAsync(CancellationToken token)
    {
        await Task.WhenAll(caller.Directory.Members.Select(member => AskAsync(member, token))).ConfigureAwait(false);
    }

    public async Task RunAsync(WorkerStatus status, CancellationToken token)
    {
        var rounds = new PollRounds(caller.Directory, Self, period, caller.Time);
        while (!token.IsCancellationRequested)
        {
            using var run = status.BeginRun();
            try
            {
                await Task.WhenAll(rounds.NextMembers().Select(node => AskAsync(node, token))).ConfigureAwait(false);
                if (_asking.IsCompleted)
                {
                    _asking = Task.WhenAll(rounds.NextProbes().Select(shard => AskLeaderAsync(shard, token)));
                }

                TimeSpan pause = rounds.MayHurry && IsElecting() ? Min(period, Urgent) : status.Activity.Align(period);
                await Task.Delay(pause, caller.Time, token).ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (token.IsCancellationRequested)
            {
                await _asking.ConfigureAwait(false);
                return;
            }
            catch (Exception failure)
            {
                WorkerStatus.Fail(failure.Message);
                Log.PollFailed(logger, failure);
                await Task.Delay(period, caller.Time, token)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    /// <summary>Sends a small probe to a leader.</summary>
    private async Task AskLeaderAsync(int shard, CancellationToken token)
    {
        var read = new ReadRequest(shard, MayForward: false, new GetQuery(null, StateKeys.NextBucket));
        var call = new LeaderCall(shard, read, MayRepeat: true, caller.Limits.Call) { IsProbe = true };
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

    /// <summary>A shard may stay down while all gateways serve the others.</summary>
    private bool IsElecting() => Enumerable.Range(0, caller.Directory.ShardCount)
        .Any(shard => !caller.Directory.IsLed(shard) && !caller.IsDown(shard));

    private async Task AskAsync(DataNodeId member, CancellationToken token)
    {
        // A hung member must not delay the next round, which finds the new leader.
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
