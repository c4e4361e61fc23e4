using Ambry.Metadata.State;
using Ambry.Metadata.Storage.Snapshots;
using Ambry.Protocol;
using DotNext.Net.Cluster;
using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Raft.Groups;

/// <summary>Handles the callbacks from a group's log state. Thread safe.</summary>
internal sealed class RaftLogHost(RaftGroup group, RaftGroupSetup setup, MemberAddition addition, ILogger logger)
    : IRaftLogHost
{
    private static readonly TimeSpan RoundPause = TimeSpan.FromMilliseconds(20);

    private int _isRoundScheduled;

    public TimeProvider Time => setup.Time;

    public TimeSpan ReadLease => setup.Timing.ReadLease;

    public bool IsFrozen => setup.IsFrozen();

    public LeaseInstant Now => group.Reads.Now;

    public void OnConfirmed(Heartbeat heartbeat) => group.Reads.OnConfirmed(heartbeat);

    public void OnLogFailed(Exception failure) => group.OnLogFailed(failure);

    public ValueTask PromoteAddedAsync(ReadOnlyMemory<byte> members, CancellationToken token) =>
        addition.PromoteAddedAsync(members, token);

    public async ValueTask TakeConfigurationAsync(long index, ReadOnlyMemory<byte> members)
    {
        var set = MemberSet.Decode(members.Span);
        if (await setup.Members.SaveAsync(set, index).ConfigureAwait(false))
        {
            Log.MembersChanged(logger, setup.Shard, string.Join(", ", set.Nodes));
        }
    }

    public ValueTask SeeConfigurationAsync(long index, ReadOnlyMemory<byte>? members) =>
        setup.Members.SeeAsync(members is { } bytes ? MemberSet.Decode(bytes.Span) : null, index);

    public async ValueTask OnCaughtUpAsync()
    {
        if (setup.Members.IsLearner && await setup.Members.BecomeVoterAsync().ConfigureAwait(false))
        {
            Log.BecameVoter(logger, setup.Shard);
        }
    }

    public SnapshotReference MakeReference()
    {
        var log = setup.Log;
        long index = group.State.Applied.Value;
        return log.TermAt(index) is { } term
            ? new SnapshotReference(setup.Shard, index, term, setup.Self, group.Members)
            : new SnapshotReference(setup.Shard, log.BaseIndex, log.BaseTerm, setup.Self, group.Members);
    }

    public async ValueTask<bool> TryInstallAsync(
        ReadOnlyMemory<byte> reference, Func<InstalledSnapshot, ValueTask> adopt, CancellationToken token)
    {
        if (setup.Snapshots is not { } snapshots)
        {
            return false;
        }

        var wanted = SnapshotReferenceCodec.Decode(reference.Span);

        // The membership is committed even if the install fails, and its log entries will not be sent.
        await setup.Members.SaveAsync(new MemberSet(wanted.Members), wanted.Index).ConfigureAwait(false);
        using var pause = await group.Applier.PauseAsync(token).ConfigureAwait(false);
        if (group.LacksState)
        {
            // A repair is fetching a state, and the log will continue after it.
            return false;
        }

        long before = setup.State.AppliedIndex;
        if (await snapshots.TryInstallAsync(wanted, token).ConfigureAwait(false) is not { } installed)
        {
            return false;
        }

        Invariant.Check(installed.Index <= wanted.Index && installed.Index >= before);
        if (setup.Shard == 0)
        {
            await BucketCacheLoader.LoadAsync(setup.State, setup.Buckets, CancellationToken.None)
                .ConfigureAwait(false);
        }

        await adopt(installed).ConfigureAwait(false);
        Log.Installed(logger, setup.Shard, installed.Index, wanted.Source.ToString());
        return true;
    }

    public void OnFollowerBehind()
    {
        if (Interlocked.Exchange(ref _isRoundScheduled, 1) == 0)
        {
            _ = ScheduleRoundAsync();
        }
    }

    public async ValueTask<bool> ToleratesAsync(MemberUnavailableException failure, CancellationToken token)
    {
        if (!group.Leadership.Tolerates(failure))
        {
            return false;
        }

        // A refused connection fails at once, and waiting reads would start round after round.
        await Task.Delay(RoundPause, setup.Time, token).ConfigureAwait(false);
        if (group.State.LastCommittedEntryIndex < group.State.LastEntryIndex)
        {
            OnFollowerBehind();
        }

        return true;
    }

    /// <summary>Schedules another replication round soon, but not one per response of the fastest member.</summary>
    private async Task ScheduleRoundAsync()
    {
        try
        {
            await Task.Delay(RoundPause, setup.Time).ConfigureAwait(false);
            Volatile.Write(ref _isRoundScheduled, 0);
            if (group.Cluster is { } cluster)
            {
                await cluster.ForceReplicationAsync(CancellationToken.None).ConfigureAwait(false);
            }
        }
        catch (Exception failure)
        {
            // This member lost leadership or is closing. The next leader will update the follower.
            Log.RoundFailed(logger, failure, setup.Shard);
        }
    }
}
