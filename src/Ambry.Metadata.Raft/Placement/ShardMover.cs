using System.Collections.Concurrent;
using Ambry.Metadata.Placement;
using Ambry.Metadata.Raft.Remote;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Raft.Placement;

/// <summary>
/// Carries out moves, a short step at a time. Its own state only times absences and retries, and a removal names the
/// members that it expects, so a kill or a second mover does no harm. One caller at a time.
/// </summary>
internal sealed class ShardMover(MemberCaller caller, MemberRelease release, ILogger logger)
{
    /// <summary>For the log's next segments and the shard's journal.</summary>
    private const long RoomBytesMin = 32 << 20;

    private static readonly TimeSpan RetryAfter = TimeSpan.FromMinutes(1);

    /// <summary>A copy gets this long, and a second more for each <see cref="BytesPerSecondMin"/>.</summary>
    private static readonly TimeSpan CopyLimit = TimeSpan.FromMinutes(40);
    private const long BytesPerSecondMin = 256 << 10;

    private readonly ConcurrentDictionary<DataNodeId, (long At, string Cause)> _refusals = [];
    private readonly ConcurrentDictionary<ShardMove, (long At, TimeSpan Limit)> _copies = [];
    private Dictionary<DataNodeId, long> _silentSince = [];
    private long _plannedAt;

    public ShardPlacement Plan(ShardPlacement placement, ShardRules rules, MetadataOverview overview)
    {
        // After a pause, as under another leader, a node may have answered unnoticed.
        long now = caller.Time.GetTimestamp();
        var before = Since(_plannedAt) < RetryAfter ? _silentSince : [];
        _silentSince = overview.Silent.ToDictionary(node => node, node => before.GetValueOrDefault(node, now));
        _plannedAt = now;
        foreach (var expired in _refusals.Where(refusal => Since(refusal.Value.At) > RetryAfter))
        {
            _refusals.TryRemove(expired);
        }

        var groups = ShardGroup.Of(overview);
        RefuseSilentTargets(placement.Moves);
        var running = placement.Moves.Where(move => move.To is not { } to || !_refusals.ContainsKey(to));
        var plan = ShardPlanner.Next(rules with { Hosts = [.. rules.Hosts.Select(Judge)] }, groups, running);
        foreach (var ended in _copies.Keys.Except(plan.Moves))
        {
            _copies.TryRemove(ended, out _);
        }

        // A silent node has a finding of its own.
        var blocked = plan.Blocked.FirstOrDefault(move => move.From is null
            ? groups[move.Shard].IsWhole
            : !rules.Hosts.Any(one => one.Stays && one.Node == move.From));
        string? refused = _refusals.Values.Select(one => one.Cause.TrimEnd('.')).Min(StringComparer.Ordinal);
        return placement with
        {
            Nodes = [.. rules.Hosts.Where(host => host.IsListed).Select(host => host.Node)],
            Members = [.. groups.Select(group => group.Members)],
            Moves = plan.Moves,
            IsSettled = plan.IsSettled && refused is null,
            Fault = blocked is null ? refused : $"no node can take a replica of shard {blocked.Shard}: "
                + (refused ?? "none that answers has room and keeps a majority off one machine"),
        };

        ShardHost Judge(ShardHost host) => _silentSince.TryGetValue(host.Node, out long since)
            ? host with { Accepts = false, Stays = host.Stays && !IsLost(host, since) }
            : host with { Accepts = host.Accepts && !_refusals.ContainsKey(host.Node) };

        bool IsLost(ShardHost host, long since) => !host.IsInMaintenance && Since(since) >= rules.LostAfter;
    }

    /// <param name="placement">It is stored already.</param>
    public async ValueTask<int> StepAsync(ShardPlacement placement, MetadataOverview overview, CancellationToken token)
    {
        var groups = ShardGroup.Of(overview);
        var system = new IntroduceRequest(groups[0].Members);
        await Task.WhenAll(overview.Nodes
            .Where(node => node.Shards[0].IsVacant && !node.Shards[0].Members.SequenceEqual(system.Members))
            .Select(node => caller.CallMemberAsync(node.Self, system, caller.Limits.Attempt, token).AsTask()))
            .ConfigureAwait(false);
        bool[] done = await Task.WhenAll(placement.Moves.Where(move => groups[move.Shard].IsLed)
            .Select(move => TryStepAsync(move, groups[move.Shard], token))).ConfigureAwait(false);
        return done.Count(isDone => isDone);
    }

    /// <summary>Returns null for a node that is silent, or runs a release without placement.</summary>
    public async ValueTask<(long StoredBytes, long FreeBytes)?> SizeOfAsync(
        DataNodeId node, int shard, CancellationToken token)
    {
        var reply = await caller.CallMemberAsync(node, new SizeRequest(shard), caller.Limits.Call, token)
            .ConfigureAwait(false);
        return reply is { Status: ReplyStatus.Done } ? PlacementCodec.TryReadSize(reply.Payload) : null;
    }

    private TimeSpan Since(long timestamp) => caller.Time.GetElapsedTime(timestamp);

    /// <summary>A copy under way outlasts a restart of its target. A full disk cannot even open its log.</summary>
    private void RefuseSilentTargets(IEnumerable<ShardMove> moves)
    {
        foreach (var move in moves)
        {
            if (move.To is { } to && _silentSince.TryGetValue(to, out long since)
                && Since(since) > (_copies.ContainsKey(move) ? RetryAfter : caller.Limits.WithRetry))
            {
                Refuse(move, $"{to} does not answer, or has no room for metadata.");
            }
        }
    }

    private void Refuse(ShardMove move, string cause)
    {
        _refusals[move.To!.Value] = (caller.Time.GetTimestamp(), cause);
        Log.MoveRefused(logger, move.Shard, cause);
    }

    private async Task<bool> TryStepAsync(ShardMove move, ShardGroup group, CancellationToken token)
    {
        MetadataRequest request;
        if (move.To is not { } to || group.InSync.Contains(to))
        {
            request = new RemoveIfRequest(move.Shard, move.From!.Value, group.Members);
        }
        else if (await MayCopyAsync(move, to, group, token).ConfigureAwait(false) && !group.Members.Contains(to))
        {
            request = new MemberRequest(MetadataRequestKind.AddMember, move.Shard, to);
        }
        else
        {
            return false;
        }

        var call = new LeaderCall(move.Shard, request, MayRepeat: true, caller.Limits.Attempt);
        var result = await caller.CallLeaderAsync(call, token).ConfigureAwait(false);
        return result.End == CallEnd.Done && ReplyCodec.TryReadError(result.Payload) == MetadataError.None;
    }

    private async ValueTask<bool> MayCopyAsync(ShardMove move, DataNodeId to, ShardGroup group, CancellationToken token)
    {
        if (_copies.TryGetValue(move, out var copy))
        {
            var size = await SizeOfAsync(to, move.Shard, token).ConfigureAwait(false);
            return Allows(size?.FreeBytes < RoomBytesMin / 2 ? $"{to} has no room for shard {move.Shard}." : null)
                && Allows(Since(copy.At) < copy.Limit ? null : $"{to} has not copied shard {move.Shard} in time.");
        }

        if (await release.LevelOfAsync(to, token).ConfigureAwait(false) == 0
            || await SizeOfAsync(group.InSync[0], move.Shard, token).ConfigureAwait(false) is not { } source)
        {
            return false;
        }

        if (!Allows(await release.FaultOfAsync(to, token).ConfigureAwait(false))
            || await SizeOfAsync(to, move.Shard, token).ConfigureAwait(false) is not { } target)
        {
            return false;
        }

        long needed = (2 * Math.Max(0, source.StoredBytes - target.StoredBytes)) + RoomBytesMin;
        return Allows(target.FreeBytes >= needed ? null : $"{to} needs {(needed >> 20) + 1} MiB free for a shard.")
            && _copies.TryAdd(
                move,
                (caller.Time.GetTimestamp(), CopyLimit + TimeSpan.FromSeconds(source.StoredBytes / BytesPerSecondMin)));

        bool Allows(string? fault)
        {
            if (fault is not null)
            {
                Refuse(move, fault);
            }

            return fault is null;
        }
    }
}
