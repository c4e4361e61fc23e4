using Ambry.Metadata.Commands;
using Ambry.Metadata.Placement;
using Ambry.Metadata.Raft.Remote;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Raft.Placement;

/// <summary>Reads and changes the placement in the system shard. Thread safe.</summary>
internal sealed class ShardPlacements(ClusterMetadataStore store, ClusterMetadataComponents parts, ILogger logger)
    : IShardPlacements, IPlacementView
{
    private const string Name = ShardPlacement.SettingName;

    private static readonly TimeSpan PollPause = TimeSpan.FromMilliseconds(300);

    /// <summary>Longer than an election and the next plan take.</summary>
    private static readonly TimeSpan StandstillMax = TimeSpan.FromMinutes(1);

    private readonly MemberCaller _caller = parts.Caller;
    private readonly ShardMover _mover = new(parts.Caller, parts.Release, logger);

    public ShardPlacement? Current => _caller.Directory.Placement;

    public int Level { get; private set; } = CommandLevel.First;

    public DataNodeId? LeaderOf(int shard) => _caller.Directory.IsLed(shard) ? _caller.Directory.LeaderOf(shard) : null;

    public async ValueTask<ShardPlacement?> ReadAsync(CancellationToken token)
    {
        if ((await FindAsync(token).ConfigureAwait(false)).Placement is not { } placement)
        {
            return null;
        }

        var level = await store.Settings.FindAsync(CommandLevel.SettingName, token).ConfigureAwait(false);
        Level = Math.Max(Level, level is null ? 0 : CommandLevel.Parse(level.Value.Span));
        return placement;
    }

    public async ValueTask<CommittedMembers?> ConfirmRemovalAsync(int shard, DataNodeId node, CancellationToken token)
    {
        try
        {
            if (LeaderOf(shard) is null || LeaderOf(0) is null
                || (await FindAsync(token).ConfigureAwait(false)).Placement?.HoldersOf(shard).Contains(node) != false)
            {
                return null;
            }
        }
        catch (IOException)
        {
            // The copy stays until the system shard answers.
            return null;
        }

        var call = new LeaderCall(shard, new ConfirmMembersRequest(shard), MayRepeat: true, _caller.Limits.Attempt);
        var result = await _caller.CallLeaderAsync(call, token).ConfigureAwait(false);
        var members = result.End == CallEnd.Done ? PlacementCodec.TryReadMembers(result.Payload) : null;
        return members?.Nodes.Contains(node) == false ? members : null;
    }

    public async ValueTask<string?> PlaceAsync(int? replicas, IReadOnlyList<DataNodeId> added, CancellationToken token)
    {
        await FindAsync(token).ConfigureAwait(false);
        var overview = await store.StatusAsync(token).ConfigureAwait(false);
        if (overview is { Placement: null, LeaderlessShards: [var shard, ..] })
        {
            return $"Shard {shard} has no leader.";
        }

        foreach (var node in added.Except(overview.Members))
        {
            if (await FindFaultAsync(node, token).ConfigureAwait(false) is { } fault)
            {
                return fault;
            }
        }

        if (await store.RequirePlacementAsync(token).ConfigureAwait(false) != MetadataError.None)
        {
            return "A metadata replica does not answer, or runs an earlier release: start or upgrade it first.";
        }

        var first = new ShardPlacement(
            null, [.. overview.Members], [.. ShardGroup.Of(overview).Select(group => group.Members)], []);
        await ChangeAsync(
            now => (now ??= first) with { Replicas = replicas ?? now.Replicas, Nodes = [.. now.Nodes.Union(added)] },
            token).ConfigureAwait(false);
        return null;
    }

    /// <summary>Takes a node out of <see cref="ShardPlacement.Nodes"/>. Returns why not; null on success.</summary>
    public async ValueTask<string?> WithdrawAsync(DataNodeId node, CancellationToken token)
    {
        string? fault = null;
        await ChangeAsync(
            now =>
            {
                int left = now!.Nodes.Count(other => other != node);
                int needed = Math.Min(now.Replicas ?? ShardPlacement.ReplicasDefault, left | 1);
                fault = left < needed && now.Nodes.Contains(node)
                    ? $"A shard has {needed} replicas, and {left} nodes would remain. Add another node first."
                    : null;
                return fault is null ? now with { Nodes = [.. now.Nodes.Except([node])] } : now;
            },
            token).ConfigureAwait(false);
        return fault;
    }

    public async ValueTask<int> MoveAsync(Func<ShardPlacement, ShardRules> rulesOf, CancellationToken token)
    {
        if (await FindAsync(token).ConfigureAwait(false) is not ({ } placement, { } stored))
        {
            return 0;
        }

        var overview = await store.StatusAsync(token).ConfigureAwait(false);
        var next = _mover.Plan(placement, rulesOf(placement), overview);
        if (next.Encode() is var value && !stored.Value.Span.SequenceEqual(value))
        {
            var put = await store.Settings.PutAsync(Name, value, stored.Version, token).ConfigureAwait(false);
            if (put.Error is MetadataError.PreconditionFailed or MetadataError.Busy)
            {
                return 0;
            }

            Require(put.Error);
            _caller.Directory.Use(next, put.Version);
            next.Moves.Except(placement.Moves).ToList().ForEach(move => Log.MoveBegun(logger, move));
        }

        return await _mover.StepAsync(next, overview, token).ConfigureAwait(false);
    }

    public async ValueTask<MetadataChange> SettleAsync(IProgress<MetadataProgress>? progress, CancellationToken token)
    {
        await FindAsync(token).ConfigureAwait(false);
        long movedAt = _caller.Time.GetTimestamp();
        while (Current is { IsSettled: false } now)
        {
            if (now.Moves.Any(move => IsLed(move.Shard)) && IsLed(0))
            {
                movedAt = _caller.Time.GetTimestamp();
                progress?.Report(new(now.Moves[0].Shard, store.ShardCount - now.Moves.Count, store.ShardCount));
            }
            else if (_caller.Time.GetElapsedTime(movedAt) > StandstillMax)
            {
                string cause = now.Fault ?? "a replica is missing or behind; see 'ambryctl mapping status'";
                return new([], $"The change is recorded and goes on by itself, but it waits: {cause}.");
            }

            await Task.Delay(PollPause, _caller.Time, token).ConfigureAwait(false);
        }

        progress?.Report(new(0, store.ShardCount, store.ShardCount));
        return new([.. Enumerable.Range(0, store.ShardCount)], null);

        bool IsLed(int shard) => _caller.Directory.SilenceOf(shard) < _caller.Limits.Call;
    }

    /// <summary>Keeps <see cref="Current"/> and <see cref="Level"/> up to date until it is cancelled.</summary>
    public async Task FollowAsync(CancellationToken token)
    {
        for (ulong position = 0; !token.IsCancellationRequested;)
        {
            try
            {
                var changes = await store.Settings.WaitForChangeAsync(position, token).ConfigureAwait(false);
                if (changes.Names?.Any(name => name is Name or CommandLevel.SettingName) != false)
                {
                    await ReadAsync(token).ConfigureAwait(false);
                }

                position = changes.Position;
            }
            catch (Exception fault) when (fault is IOException or OperationCanceledException)
            {
                // The watch of the system shard reports its outages.
                await Task.Delay(PollPause, _caller.Time, token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    private static void Require(MetadataError error)
    {
        if (error != MetadataError.None)
        {
            throw new IOException($"The placement of the shards may not have been stored: {error}.");
        }
    }

    private async ValueTask<(ShardPlacement? Placement, Setting? Stored)> FindAsync(CancellationToken token)
    {
        var stored = await store.Settings.FindAsync(Name, token).ConfigureAwait(false);
        var placement = ShardPlacement.Parse(stored);
        _caller.Directory.Use(placement, stored?.Version ?? 0);
        return (placement, stored);
    }

    private async ValueTask ChangeAsync(Func<ShardPlacement?, ShardPlacement> change, CancellationToken token)
    {
        Require(await store.Settings.UpdateAsync(
            Name,
            stored => (change(ShardPlacement.Parse(stored)) with { IsSettled = false }).Encode(),
            token).ConfigureAwait(false));
        await FindAsync(token).ConfigureAwait(false);
    }

    /// <summary>A node of another store must not be listed, since clients would follow its leaders.</summary>
    private async ValueTask<string?> FindFaultAsync(DataNodeId node, CancellationToken token)
    {
        var reply = await _caller.CallMemberAsync(node, new StatusRequest(), _caller.Limits.Call, token)
            .ConfigureAwait(false);
        return (reply is { Status: ReplyStatus.Done } ? StatusCodec.TryRead(reply.Payload) : null) switch
        {
            null => $"{node} does not answer as a member of a metadata store.",
            { Self: var self } when self != node => $"{node} calls itself {self}: use that name.",
            { Shards.Count: var count } when count != store.ShardCount =>
                $"{node} has {count} shards: start it empty, with metadata.shards {store.ShardCount}.",
            { Shards: var all } when Current?.Nodes.Contains(node) != true && all.Any(one => one.Term > 0) =>
                $"{node} has metadata already: start it with an empty folder 'mapping' and no members.",
            _ => await _mover.SizeOfAsync(node, 0, token).ConfigureAwait(false) is null
                ? MemberRelease.TooOld(node)
                : null,
        };
    }
}
