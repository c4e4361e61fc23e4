using Ambry.Metadata.Raft.Groups;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Raft.Remote;

/// <summary>
/// Refetches a shard from other members when its local files are damaged or missing, or hit a disk fault. The old files
/// stay until the new ones are complete. Run by one loop.
/// </summary>
internal sealed class ShardRepair(GroupSnapshots snapshots, RaftLogs logs, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan PauseMin = TimeSpan.FromSeconds(10);

    /// <summary>Retries continue, because a member without an intact copy may be repaired later.</summary>
    private static readonly TimeSpan PauseMax = TimeSpan.FromMinutes(10);

    private readonly Dictionary<int, Attempts> _attempts = [];

    /// <summary>Runs one repair step if the shard needs it: starts a fetch, or installs the fetched state.</summary>
    public async ValueTask LookAsync(RaftShard shard, CancellationToken token)
    {
        if (!shard.State.HasFailed && !shard.State.IsDamaged)
        {
            _attempts.Remove(shard.Number);
            return;
        }

        var group = shard.Group;
        var attempts = Begin(shard);
        if (!group.LacksState || group.HasFailed || !IsDue(shard.Number, attempts))
        {
            return;
        }

        var others = group.Members.Where(node => node != shard.Self);
        var source = group.Leader is { } leader && leader != shard.Self ? leader : others.First();
        var reference = new SnapshotReference(
            shard.Number, long.MaxValue, group.State.Term, source, group.Members);
        var taken = await group.TryRecoverAsync(
            stop => snapshots.TryReplaceAsync(reference, logs.For(shard.Number).BaseIndex, stop), token)
            .ConfigureAwait(false);
        if (taken is { } installed)
        {
            Log.Recovered(logger, shard.Number, installed.Index);
        }
    }

    private Attempts Begin(RaftShard shard)
    {
        if (!_attempts.TryGetValue(shard.Number, out var attempts))
        {
            _attempts.Add(shard.Number, attempts = new Attempts());
            if (shard.Group.HasOthers)
            {
                Log.Recovering(logger, shard.Number);
            }
            else
            {
                Metadata.Log.OnlyCopyFailed(logger, shard.Number);
            }
        }

        return attempts;
    }

    private bool IsDue(int shard, Attempts attempts)
    {
        if (snapshots.IsStaging(shard))
        {
            return true;
        }

        if (attempts.Begun is { } begun && time.GetElapsedTime(begun) < attempts.Pause)
        {
            return false;
        }

        attempts.Pause = attempts.Begun is null ? PauseMin : Backoff.Doubled(attempts.Pause, PauseMax);
        attempts.Begun = time.GetTimestamp();
        return true;
    }

    private sealed class Attempts
    {
        public long? Begun { get; set; }

        public TimeSpan Pause { get; set; }
    }
}
