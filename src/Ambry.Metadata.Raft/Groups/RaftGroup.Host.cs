using Ambry.Metadata.State;
using Ambry.Metadata.Storage.Snapshots;
using Ambry.Protocol;

namespace Ambry.Metadata.Raft.Groups;

/// <content>The callbacks from the log state to its group.</content>
internal sealed partial class RaftGroup
{
    private static readonly TimeSpan KickPause = TimeSpan.FromMilliseconds(20);

    TimeProvider IRaftLogHost.Time => _parts.Time;

    TimeSpan IRaftLogHost.ReadLease => _parts.Timing.ReadLease;

    LeaseInstant IRaftLogHost.Now => _clock.Now;

    void IRaftLogHost.OnConfirmed(Heartbeat heartbeat)
    {
        _confirmed.Add(heartbeat);
        if (heartbeat.Term is { } term && MajorityAsked(term) is { } asked)
        {
            _lease.Renew(term, asked);
        }
    }

    async ValueTask IRaftLogHost.TakeConfigurationAsync(long index, ReadOnlyMemory<byte> members)
    {
        var set = MemberSet.Decode(members.Span);
        if (await _parts.Members.SaveAsync(set, index).ConfigureAwait(false))
        {
            Log.MembersChanged(_logger, _parts.Shard, string.Join(", ", set.Nodes));
        }
    }

    ValueTask IRaftLogHost.SeeConfigurationAsync(long index, ReadOnlyMemory<byte>? members) =>
        _parts.Members.SeeAsync(members is { } bytes ? MemberSet.Decode(bytes.Span) : null, index);

    async ValueTask IRaftLogHost.OnCaughtUpAsync()
    {
        if (_parts.Members.IsLearner && await _parts.Members.BecomeVoterAsync().ConfigureAwait(false))
        {
            Log.BecameVoter(_logger, _parts.Shard);
        }
    }

    SnapshotReference IRaftLogHost.MakeReference()
    {
        var log = _parts.Log;
        long index = State.Applied.Value;
        return log.TermAt(index) is { } term
            ? new SnapshotReference(_parts.Shard, index, term, _parts.Self, Members)
            : new SnapshotReference(_parts.Shard, log.BaseIndex, log.BaseTerm, _parts.Self, Members);
    }

    async ValueTask<InstalledSnapshot?> IRaftLogHost.TryInstallAsync(
        ReadOnlyMemory<byte> reference, CancellationToken token)
    {
        if (_parts.Snapshots is not { } snapshots)
        {
            return null;
        }

        var wanted = SnapshotReferenceCodec.Decode(reference.Span);

        // The membership is committed even if the install fails, and its log entries will not be sent.
        await _parts.Members.SaveAsync(new MemberSet(wanted.Members), wanted.Index).ConfigureAwait(false);
        using var pause = await Applier.PauseAsync(token).ConfigureAwait(false);
        if (LacksState)
        {
            // A repair is fetching a state, and the log will continue after it.
            return null;
        }

        long before = _parts.State.AppliedIndex;
        if (await snapshots.TryInstallAsync(wanted, token).ConfigureAwait(false) is not { } installed)
        {
            return null;
        }

        Invariant.Check(installed.Index <= wanted.Index && installed.Index >= before);
        if (_parts.Shard == 0)
        {
            await BucketCacheLoader.LoadAsync(_parts.State, _parts.Buckets, CancellationToken.None)
                .ConfigureAwait(false);
        }

        Log.Installed(_logger, _parts.Shard, installed.Index, wanted.Source.ToString());
        return installed;
    }

    void IRaftLogHost.OnFollowerBehind()
    {
        if (Interlocked.Exchange(ref _isKicked, 1) == 0)
        {
            _ = KickAsync();
        }
    }

    void IRaftLogHost.OnLogFailed(Exception failure)
    {
        _failure = failure;
        Metadata.Log.ShardFailed(_logger, failure, _parts.Shard);
        _ = LeaveAsync();
    }

    /// <summary>Schedules another replication round soon, but not one per response of the fastest member.</summary>
    private async Task KickAsync()
    {
        try
        {
            await Task.Delay(KickPause, _parts.Time).ConfigureAwait(false);
            Volatile.Write(ref _isKicked, 0);
            if (_cluster is { } cluster)
            {
                await cluster.ForceReplicationAsync().ConfigureAwait(false);
            }
        }
        catch (Exception failure)
        {
            // This member lost leadership or is closing. The next leader will update the follower.
            Log.RoundFailed(_logger, failure, _parts.Shard);
        }
    }
}
