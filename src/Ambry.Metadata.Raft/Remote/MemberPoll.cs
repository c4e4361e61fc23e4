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

    /// <summary>The most replicas that a parity asks for. With more nodes a round asks only a few.</summary>
    private const int PolledMax = 9;

    /// <summary>An idle process with 64 shards then finds a dead leader within half a minute.</summary>
    private const int LeadersPerRound = 2;

    private Task _asking = Task.CompletedTask;
    private long _turn;

    /// <summary>The member in this process, which every round asks.</summary>
    public DataNodeId? Self { get; init; }

    /// <summary>Polls all members concurrently, with a timeout.</summary>
    public async ValueTask RunOnceAsync(CancellationToken token)
    {
        await Task.WhenAll(caller.Directory.Members.Select(member => AskAsync(member, token))).ConfigureAwait(false);
    }

    public async Task RunAsync(WorkerStatus status, CancellationToken token)
    {
        while (!token.IsCancellationRequested)
        {
            using var run = status.BeginRun();
            try
            {
                await Task.WhenAll(ChooseRound().Select(member => AskAsync(member, token))).ConfigureAwait(false);
                if (_asking.IsCompleted)
                {
                    _asking = AskLeadersAsync(token);
                }

                TimeSpan pause = IsElecting() ? Min(period, Urgent) : status.Activity.Align(period);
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

    /// <summary>Sends a small probe to the leaders that did not respond in the last round.</summary>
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

    /// <summary>A shard may stay down while all gateways serve the others.</summary>
    private bool IsElecting() => Enumerable.Range(0, caller.Directory.ShardCount)
        .Any(shard => !caller.Directory.IsLed(shard) && !caller.IsDown(shard));

    /// <summary>Leaders in turn, the members of shards in doubt, and one node of any kind.</summary>
    private IEnumerable<DataNodeId> ChooseRound()
    {
        var directory = caller.Directory;
        var all = directory.Members;
        if (all.Count <= PolledMax)
        {
            return all;
        }

        long turn = _turn++;
        var leaders = Enumerable.Range(0, LeadersPerRound)
            .Select(i => directory.LeaderOf((int)(((turn * LeadersPerRound) + i) % directory.ShardCount)));
        return leaders.Append(Self).Append(all[(int)(turn % all.Count)]).OfType<DataNodeId>()
            .Union(directory.TrustLeaders().SelectMany(directory.CandidatesFor));
    }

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
