using Ambry.Metadata.State;
using Ambry.Metadata.Storage.Snapshots;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Raft.Groups;

/// <summary>Handles the callbacks from a group's log state. Thread safe.</summary>
internal sealed class RaftLogHost(RaftGroup group, RaftGroupParts parts, MemberAddition addition, ILogger logger)
    : IRaftLogHost
{
    private static readonly TimeSpan RoundPause = TimeSpan.FromMilliseconds(20);

    private int _isRoundScheduled;

    public TimeProvider Time => parts.Time;

    public TimeSpan ReadLease => parts.Timing.ReadLease;

    public LeaseInstant Now => group.Reads.Now;

    public void OnConfirmed(Heartbeat heartbeat) => group.Reads.OnConfirmed(heartbeat);

    public void OnLogFailed(Exception failure) => group.OnLogFailed(failure);

    public ValueTask PromoteAddedAsync(ReadOnlyMemory<byte> members, CancellationToken token) =>
        addition.PromoteAddedAsync(members, token);

    public async ValueTask TakeConfigurationAsync(long index, ReadOnlyMemory<byte> members)
    {
        var set = MemberSet.Decode(members.Span);
        if (await parts.Members.SaveAsync(set, index).ConfigureAwait(false))
        {
            Log.MembersChanged(logger, parts.Shard, string.Join(", ", set.Nodes));
        }
    }

    public ValueTask SeeConfigurationAsync(long index, ReadOnlyMemory<byte>? members) =>
        parts.Members.SeeAsync(members is { } bytes ? MemberSet.Decode(bytes.Span) : null, index);

    public async ValueTask OnCaughtUpAsync()
    {
        if (parts.Members.IsLearner && await parts.Members.BecomeVoterAsync().ConfigureAwait(false))
        {
            Log.BecameVoter(logger, parts.Shard);
        }
    }

    public SnapshotReference MakeReference()
    {
        var log = parts.Log;
        long index = group.State.Applied.Value;
        return log.TermAt(index) is { } term
            ? new SnapshotReference(parts.Shard, index, term, parts.Self, group.Members)
            : new SnapshotReference(parts.Shard, log.BaseIndex, log.BaseTerm, parts.Self, group.Members);
    }

    public async ValueTask<InstalledSnapshot?> TryInstallAsync(
        ReadOnlyMemory<byte> reference, CancellationToken token)
    {
        if (parts.Snapshots is not { } snapshots)
        {
            return null;
        }

        var wanted = SnapshotReferenceCodec.Decode(reference.Span);

        // The membership is committed even if the install fails, and its log entries will not be sent.
        await parts.Members.SaveAsync(new MemberSet(wanted.Members), wanted.Index).ConfigureAwait(false);
        using var pause = await group.Applier.PauseAsync(token).ConfigureAwait(false);
        if (group.LacksState)
        {
            // A repair is fetching a state, and the log will continue after it.
            return null;
        }

        long before = parts.State.AppliedIndex;
        if (await snapshots.TryInstallAsync(wanted, token).ConfigureAwait(false) is not { } installed)
        {
            return null;
        }

        Invariant.Check(installed.Index <= wanted.Index && installed.Index >= before);
        if (parts.Shard == 0)
        {
            await BucketCacheLoader.LoadAsync(parts.State, parts.Buckets, CancellationToken.None)
                .ConfigureAwait(false);
        }

        Log.Installed(logger, parts.Shard, installed.Index, wanted.Source.ToString());
        return installed;
    }

    public void OnFollowerBehind()
    {
        if (Interlocked.Exchange(ref _isRoundScheduled, 1) == 0)
        {
            _ = ScheduleRoundAsync();
        }
    }

    /// <summary>Schedules another replication round soon, but not one per response of the fastest member.</summary>
    private async Task ScheduleRoundAsync()
    {
        try
        {
            await Task.Delay(RoundPause, parts.Time).ConfigureAwait(false);
            Volatile.Write(ref _isRoundScheduled, 0);
            if (group.Cluster is { } cluster)
            {
                await cluster.ForceReplicationAsync().ConfigureAwait(false);
            }
        }
        catch (Exception failure)
        {
            // This member lost leadership or is closing. The next leader will update the follower.
            Log.RoundFailed(logger, failure, parts.Shard);
        }
    }
}
