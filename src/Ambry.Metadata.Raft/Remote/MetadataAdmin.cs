using Ambry.Protocol;

namespace Ambry.Metadata.Raft.Remote;

/// <summary>
/// Changes the membership shard by shard, at each shard's leader. Every step is idempotent, so an interrupted change
/// can be repeated. Thread safe; one change at a time.
/// </summary>
internal sealed class MetadataAdmin(MemberCaller caller, MemberPoll poll, MemberRelease release) : IDisposable
{
    /// <summary>A new member first fetches the shard's state, which takes time proportional to its size.</summary>
    private static readonly TimeSpan StepLimit = TimeSpan.FromMinutes(10);

    /// <summary>Balancing takes several rounds, because an unintended member may win an election.</summary>
    private const int BalanceRounds = 8;

    /// <summary>On a loaded machine a round may be lost to spurious elections.</summary>
    private static readonly TimeSpan BalanceLimit = TimeSpan.FromMinutes(3);

    private readonly SemaphoreSlim _one = new(1, 1);

    public async ValueTask<MetadataOverview> StatusAsync(CancellationToken token)
    {
        await poll.RunOnceAsync(token).ConfigureAwait(false);
        var directory = caller.Directory;
        var nodes = directory.Members
            .Select(directory.StatusOf)
            .OfType<MetadataStatus>()
            .OrderBy(status => status.Self.ToString(), StringComparer.Ordinal)
            .ToList();
        var silent = directory.Members.Where(member => directory.StatusOf(member) is null).ToList();
        var leaderless = Enumerable.Range(0, directory.ShardCount)
            .Where(shard => nodes.All(node => node.Shards[shard].Role != MetadataRole.Leader))
            .ToList();
        var overview = new MetadataOverview(directory.ShardCount, nodes, silent, leaderless)
        {
            Placement = directory.Placement,
        };

        // A removed member may still be configured; do not report it as missing.
        var expected = overview.Members.Concat(overview.Placement is { } all ? all.Nodes.Concat(all.Holders) : []);
        return nodes.Count == 0 ? overview : overview with { Silent = [.. silent.Intersect(expected)] };
    }

    public ValueTask<MetadataChange> AddMemberAsync(
        DataNodeId member, IProgress<MetadataProgress>? progress, CancellationToken token) =>
        ChangeAsync(MetadataRequestKind.AddMember, member, progress, token);

    public ValueTask<MetadataChange> RemoveMemberAsync(
        DataNodeId member, IProgress<MetadataProgress>? progress, CancellationToken token) =>
        ChangeAsync(MetadataRequestKind.RemoveMember, member, progress, token);

    public async ValueTask<MetadataChange> BalanceLeadersAsync(
        IProgress<MetadataProgress>? progress, CancellationToken token)
    {
        await _one.WaitAsync(token).ConfigureAwait(false);
        try
        {
            long started = caller.Time.GetTimestamp();
            for (int round = 0; round < BalanceRounds || caller.Time.GetElapsedTime(started) < BalanceLimit; round++)
            {
                var overview = await StatusAfterElectionsAsync(token).ConfigureAwait(false);
                var moves = LeaderBalance.Plan(overview);
                if (moves.Count == 0)
                {
                    return Balanced(overview, progress);
                }

                await HandOverAsync(overview, moves, token).ConfigureAwait(false);
            }

            return new MetadataChange(
                [],
                $"The leaders are still spread unevenly after {BalanceLimit.TotalMinutes:F0} minutes, as elections "
                    + "under load take whom they like. All shards are served, and the members go on spreading them by "
                    + "themselves.");
        }
        finally
        {
            _one.Release();
        }
    }

    public async ValueTask<int> MoveLeadersAsync(IReadOnlyCollection<DataNodeId> preferred, CancellationToken token)
    {
        await _one.WaitAsync(token).ConfigureAwait(false);
        try
        {
            var overview = await StatusAsync(token).ConfigureAwait(false);
            var moves = LeaderBalance.Plan(overview, preferred);
            if (moves.Count > 0)
            {
                await HandOverAsync(overview, moves, token).ConfigureAwait(false);
            }

            return moves.Count;
        }
        finally
        {
            _one.Release();
        }
    }

    public void Dispose() => _one.Dispose();

    /// <summary>A removed leader or a hand-over leaves a shard without a leader for a moment.</summary>
    private async ValueTask<MetadataOverview> StatusAfterElectionsAsync(CancellationToken token)
    {
        long started = caller.Time.GetTimestamp();
        var overview = await StatusAsync(token).ConfigureAwait(false);
        while (overview.LeaderlessShards.Count > 0 && caller.Time.GetElapsedTime(started) < caller.Limits.WithRetry)
        {
            await Task.Delay(caller.Limits.PauseMax, caller.Time, token).ConfigureAwait(false);
            overview = await StatusAsync(token).ConfigureAwait(false);
        }

        return overview;
    }

    private async Task HandOverAsync(MetadataOverview overview, IEnumerable<LeaderMove> moves, CancellationToken token)
    {
        foreach (var move in moves)
        {
            // The other followers come first, and leave the election to the chosen one.
            var request = new GiveLeadershipRequest(move.Shard, move.To);
            var others = overview.Nodes.Select(node => node.Self).Intersect(overview.MembersOf(move.Shard))
                .Except([move.From, move.To]);
            foreach (var member in others.Append(move.From))
            {
                await caller.CallMemberAsync(member, request, caller.Limits.Call, token).ConfigureAwait(false);
            }
        }

        await AwaitLeadersAsync(token).ConfigureAwait(false);
    }

    private static MetadataChange Balanced(MetadataOverview overview, IProgress<MetadataProgress>? progress)
    {
        for (int shard = 0; shard < overview.ShardCount; shard++)
        {
            progress?.Report(new MetadataProgress(shard, shard + 1, overview.ShardCount));
        }

        return overview.LeaderlessShards.Count == 0
            ? new MetadataChange([.. Enumerable.Range(0, overview.ShardCount)], null)
            : new MetadataChange([], $"Shard {overview.LeaderlessShards[0]} has no leader.");
    }

    private async ValueTask AwaitLeadersAsync(CancellationToken token)
    {
        long started = caller.Time.GetTimestamp();
        do
        {
            await Task.Delay(caller.Limits.PauseMax, caller.Time, token).ConfigureAwait(false);
            await poll.RunOnceAsync(token).ConfigureAwait(false);
        }
        while (caller.Time.GetElapsedTime(started) < caller.Limits.Call
            && !Enumerable.Range(0, caller.Directory.ShardCount).All(caller.Directory.IsLed));
    }

    private async ValueTask<MetadataChange> ChangeAsync(
        MetadataRequestKind kind, DataNodeId member, IProgress<MetadataProgress>? progress, CancellationToken token)
    {
        await _one.WaitAsync(token).ConfigureAwait(false);
        try
        {
            await poll.RunOnceAsync(token).ConfigureAwait(false);
            if (kind == MetadataRequestKind.AddMember
                && await release.FaultOfAsync(member, token).ConfigureAwait(false) is { } old)
            {
                return new MetadataChange([], old);
            }

            var done = new List<int>();
            for (int shard = 0; shard < caller.Directory.ShardCount; shard++)
            {
                if (await ChangeShardAsync(new MemberRequest(kind, shard, member), token).ConfigureAwait(false)
                    is { } failure)
                {
                    return new MetadataChange(done, failure);
                }

                done.Add(shard);
                progress?.Report(new MetadataProgress(shard, done.Count, caller.Directory.ShardCount));
            }

            await poll.RunOnceAsync(token).ConfigureAwait(false);
            return new MetadataChange(done, null);
        }
        finally
        {
            _one.Release();
        }
    }

    /// <summary>
    /// Returns null once the group has the requested membership. Retries, because a new member is refused until it has
    /// fetched the shard's state.
    /// </summary>
    private async ValueTask<string?> ChangeShardAsync(MemberRequest request, CancellationToken token)
    {
        long started = caller.Time.GetTimestamp();
        while (await TryChangeShardAsync(request, token).ConfigureAwait(false) is var error and not MetadataError.None)
        {
            if (error == MetadataError.PreconditionFailed)
            {
                return MemberRelease.TooOld(request.Member);
            }

            bool isThere = request.Kind != MetadataRequestKind.AddMember || await caller
                .CallMemberAsync(request.Member, new PingRequest(), caller.Limits.Call, token)
                .ConfigureAwait(false) is { Status: ReplyStatus.Done };
            if (!isThere || caller.Time.GetElapsedTime(started) > StepLimit)
            {
                return isThere
                    ? $"Shard {request.Shard}: {error}."
                    : $"{request.Member} does not answer as a member of a metadata store.";
            }

            await Task.Delay(caller.Limits.PauseMax, caller.Time, token).ConfigureAwait(false);
        }

        return null;
    }

    private async ValueTask<MetadataError> TryChangeShardAsync(MemberRequest request, CancellationToken token)
    {
        // Idempotent, so it may be retried after any outcome.
        var call = new LeaderCall(request.Shard, request, MayRepeat: true, StepLimit);
        var result = await caller.CallLeaderAsync(call, token).ConfigureAwait(false);
        return result.End switch
        {
            CallEnd.Done => ReplyCodec.TryReadError(result.Payload) ?? MetadataError.Unavailable,
            CallEnd.NoLeader => MetadataError.NoLeader,
            CallEnd.Busy => MetadataError.Busy,
            _ => MetadataError.Unavailable,
        };
    }
}
