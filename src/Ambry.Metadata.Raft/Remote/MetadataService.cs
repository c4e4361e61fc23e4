using System.Diagnostics;
using Ambry.Metadata.Commands;
using Ambry.Metadata.Raft.Groups;
using Ambry.Metadata.Raft.Placement;
using Ambry.Metadata.Raft.Recovery;
using Ambry.Metadata.Shards;
using Ambry.Metadata.State;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Raft.Remote;

/// <summary>The components that a member exposes to other nodes.</summary>
/// <param name="Shards">The shards by number.</param>
/// <param name="Changes">The change journal of shard 0.</param>
internal sealed record MetadataServiceSetup(
    DataNodeId Self,
    IReadOnlyList<IMemberShard> Shards,
    SystemChanges Changes,
    IMetadataClient Client,
    TimeProvider Time,
    ILogger Logger)
{
    /// <summary>Handles snapshot requests; null if this member serves none.</summary>
    public Func<ReadOnlyMemory<byte>, CancellationToken, ValueTask<ReadOnlyMemory<byte>>>? ServeSnapshot { get; init; }

    /// <summary>Reads the log of one of the shards; null if this member has no Raft logs.</summary>
    public Func<LogRequest, CancellationToken, ValueTask<ReplicaLog>>? ReadLog { get; init; }

    /// <summary>Null if this member has no Raft groups.</summary>
    public PlacementService? Placements { get; init; }
}

/// <summary>
/// The server side of metadata requests between nodes. NotLeader, Busy and BadRequest guarantee that a request had no
/// effect. A request is relayed at most once and never retried here. Concurrency is bounded. Thread safe.
/// </summary>
internal sealed class MetadataService(MetadataServiceSetup setup) : IMetadataService, IMetadataCalls
{
    /// <summary>The limit on concurrent requests. A gateway has at most a few hundred.</summary>
    private const int MaxCalls = 4096;

    /// <summary>The limit on concurrent long polls: one per process, and a few more during a failover.</summary>
    private const int MaxWatches = 1024;

    /// <summary>The limit on readers that wait for the feed, so that they displace no other request.</summary>
    private const int MaxFeedWaits = 8192;

    // The membership changes in progress; also the lock.
    private readonly Dictionary<MemberRequest, Task<MetadataError>> _changes = [];

    // The requests in progress under each of the three limits.
    private readonly int[] _running = new int[3];

    /// <summary>Creates a member's service, once its shards and bucket cache exist.</summary>
    public static MetadataService Of(
        MetadataNode node, MetadataNodeSetup setup, MemberSnapshots? snapshots = null) => new(new MetadataServiceSetup(
        node.Self,
        [.. Enumerable.Range(0, node.Shards.Total).Select(shard => new NodeShard(node.Shards, shard))],
        node.BucketCache.Changes,
        setup.Client,
        setup.Time,
        setup.Logs.CreateLogger<MetadataService>())
        {
            ReadLog = node.ReadLogAsync,
            Placements = node.Placements,
            ServeSnapshot = snapshots is null
            ? null
            : async (request, token) => await snapshots.Source.AnswerAsync(request, token).ConfigureAwait(false),
        });

    public async ValueTask<MetadataAnswer> CallMetadataAsync(ReadOnlyMemory<byte> request, CancellationToken token)
    {
        byte[] reply = MetadataRequestCodec.TryDecode(request) is { } decoded
            ? await AnswerAsync(decoded, token).ConfigureAwait(false)
            : MetadataReply.Of(ReplyStatus.BadRequest).Encode();
        return new MetadataAnswer(PeerError.None, reply);
    }

    public bool Allows(PeerRoles caller, ReadOnlyMemory<byte> request) => MetadataRights.Allows(caller, request);

    /// <summary>The only streams are Raft's, which the node serves itself.</summary>
    public Task ServeStreamAsync(int channel, Stream stream, CancellationToken token) => Task.CompletedTask;

    public MetadataStatus Status() => new(setup.Self, [.. setup.Shards.Select(shard => shard.Status())]);

    private async ValueTask<byte[]> AnswerAsync(MetadataRequest request, CancellationToken token)
    {
        var (kind, max) = request switch
        {
            WatchRequest => (0, MaxWatches),
            ReadRequest { Query: FeedQuery { WaitMilliseconds: > 0 } } => (1, MaxFeedWaits),
            _ => (2, MaxCalls),
        };
        try
        {
            bool fits = Interlocked.Increment(ref _running[kind]) <= max;
            var reply = fits
                ? await DispatchAsync(request, token).ConfigureAwait(false)
                : MetadataReply.Of(ReplyStatus.Busy);
            return reply.Encode();
        }
        catch (Exception failure) when (failure is not OperationCanceledException)
        {
            Log.MetadataRequestFailed(setup.Logger, failure, request.Kind.ToString());
            return MetadataReply.Of(ReplyStatus.Failed).Encode();
        }
        finally
        {
            Interlocked.Decrement(ref _running[kind]);
        }
    }

    private async ValueTask<MetadataReply> DispatchAsync(MetadataRequest request, CancellationToken token) =>
        request switch
        {
            PingRequest => MetadataReply.Of(ReplyStatus.Done),
            StatusRequest => MetadataReply.Done(StatusCodec.Write(Status())),
            LevelRequest => MetadataReply.Done(ReplyCodec.WriteLevel(CommandLevel.Newest)),
            SubmitRequest submit => await SubmitAsync(submit, token).ConfigureAwait(false),
            ReadRequest read => await ReadAsync(read, token).ConfigureAwait(false),
            WatchRequest watch => await WatchAsync(watch, token).ConfigureAwait(false),
            MemberRequest member => await ChangeAsync(member, token).ConfigureAwait(false),
            GiveLeadershipRequest give => await GiveAsync(give, token).ConfigureAwait(false),
            PromotionRequest promote => await PromoteAsync(promote, token).ConfigureAwait(false),
            SnapshotRequest snapshot => await SnapshotAsync(snapshot, token).ConfigureAwait(false),
            PlacementRequest placement => placement.Shard < setup.Shards.Count && setup.Placements is { } service
                ? await service.AnswerAsync(placement, token).ConfigureAwait(false)
                : MetadataReply.Of(ReplyStatus.BadRequest),
            LogRequest log => log.Shard < setup.Shards.Count && setup.ReadLog is { } readLog
                ? MetadataReply.Done((await readLog(log, token).ConfigureAwait(false)).Write())
                : MetadataReply.Of(ReplyStatus.BadRequest),
            _ => throw new UnreachableException(),
        };

    private async ValueTask<MetadataReply> SubmitAsync(SubmitRequest request, CancellationToken token)
    {
        if (request.Shard >= setup.Shards.Count)
        {
            return MetadataReply.Of(ReplyStatus.BadRequest);
        }

        var member = setup.Shards[request.Shard];
        if (!member.IsLeader)
        {
            return request.MayForward && FindOther(member) is { } leader
                ? await ForwardAsync(leader, request with { MayForward = false }, token).ConfigureAwait(false)
                : MetadataReply.NotLeader(FindOther(member));
        }

        // Once in the log, the command would stop every replica that cannot decode it.
        if (!CommandCodec.TryDecode(request.Command.Span, out _))
        {
            Log.UnknownCommand(setup.Logger, request.Shard);
            return MetadataReply.Done(ReplyCodec.Write(new CommandOutcome(MetadataError.Unavailable)));
        }

        // An accepted command runs even if the caller disconnects.
        var outcome = await member.Shard.SubmitAsync(request.Command, CancellationToken.None).ConfigureAwait(false);
        return outcome.Error == MetadataError.NoLeader
            ? MetadataReply.NotLeader(FindOther(member))
            : MetadataReply.Done(ReplyCodec.Write(outcome));
    }

    private async ValueTask<MetadataReply> ReadAsync(ReadRequest request, CancellationToken token)
    {
        if (request.Shard >= setup.Shards.Count)
        {
            return MetadataReply.Of(ReplyStatus.BadRequest);
        }

        var member = setup.Shards[request.Shard];
        if (!member.IsLeader)
        {
            return request.MayForward && FindOther(member) is { } leader
                ? await ForwardAsync(leader, request with { MayForward = false }, token).ConfigureAwait(false)
                : MetadataReply.NotLeader(FindOther(member));
        }

        var page = await member.Shard.ReadAsync(request.Query, token).ConfigureAwait(false);
        return page.Error switch
        {
            MetadataError.NoLeader => MetadataReply.NotLeader(FindOther(member)),
            MetadataError.Unavailable => MetadataReply.Of(ReplyStatus.Failed),
            _ => MetadataReply.Done(ReplyCodec.Write(page)),
        };
    }

    /// <summary>
    /// The response has every change acknowledged before the call, or directs the caller to reread the tables.
    /// </summary>
    private async ValueTask<MetadataReply> WatchAsync(WatchRequest request, CancellationToken token)
    {
        var member = setup.Shards[0];
        if (!member.IsLeader)
        {
            return request.Kind == MetadataRequestKind.WatchThrough && FindOther(member) is { } leader
                ? await ForwardAsync(leader, request with { Kind = MetadataRequestKind.Watch }, token)
                    .ConfigureAwait(false)
                : MetadataReply.NotLeader(FindOther(member));
        }

        var barrier = await member.Shard.ReadAsync(new GetQuery(null, StateKeys.NextBucket), token)
            .ConfigureAwait(false);
        if (barrier.Error != MetadataError.None)
        {
            return barrier.Error == MetadataError.NoLeader
                ? MetadataReply.NotLeader(FindOther(member))
                : MetadataReply.Of(ReplyStatus.Failed);
        }

        var page = await WaitAsync(request, token).ConfigureAwait(false);
        return await CompleteAsync(member, page, token).ConfigureAwait(false) is { } whole
            ? MetadataReply.Done(ReplyCodec.Write(whole))
            : MetadataReply.Of(ReplyStatus.Failed);
    }

    /// <summary>
    /// Adds the documents that the journal omits. A record that changed again is sent in its current form, and again in
    /// the next response. Returns null if the shard is unavailable.
    /// </summary>
    private static async ValueTask<SystemChangePage?> CompleteAsync(
        IMemberShard member, SystemChangePage page, CancellationToken token)
    {
        var buckets = new List<BucketChange>(page.Buckets.Count);
        long bytes = 0;
        foreach (var change in page.Buckets)
        {
            if (change.Bucket is not { Record.Documents.IsEmpty: false })
            {
                buckets.Add(change);
                continue;
            }

            var found = await member.Shard.ReadAsync(new GetQuery(null, StateKeys.Bucket(change.Name)), token)
                .ConfigureAwait(false);
            if (found.Error != MetadataError.None)
            {
                return null;
            }

            var value = found.Rows.Count == 0 ? null : found.Rows[0].Value;
            buckets.Add(new BucketChange(change.Name, value is { } stored ? StoredValues.Bucket(stored) : null));
            bytes += value?.Length ?? 0;
            if (bytes > ShardQueries.AnswerBytesMax)
            {
                // Too large for one response: the caller must reread everything, page by page.
                return new SystemChangePage(page.Position, IsComplete: false, [], []);
            }
        }

        return page with { Buckets = buckets };
    }

    private async ValueTask<SystemChangePage> WaitAsync(WatchRequest request, CancellationToken token)
    {
        Task changed = setup.Changes.NextChange;
        var page = setup.Changes.Read(request.Since);
        if (!page.IsEmpty || request.WaitMilliseconds == 0)
        {
            return page;
        }

        // Most waits end with an empty page, so the timeout throws nothing.
        await changed.WaitAsync(TimeSpan.FromMilliseconds(request.WaitMilliseconds), setup.Time, token)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        token.ThrowIfCancellationRequested();
        return setup.Changes.Read(request.Since);
    }

    private async ValueTask<MetadataReply> ChangeAsync(MemberRequest request, CancellationToken token)
    {
        if (request.Shard >= setup.Shards.Count)
        {
            return MetadataReply.Of(ReplyStatus.BadRequest);
        }

        var member = setup.Shards[request.Shard];
        if (!member.IsLeader)
        {
            return MetadataReply.NotLeader(FindOther(member));
        }

        var error = await ChangeOnceAsync(member, request).WaitAsync(token).ConfigureAwait(false);
        return error == MetadataError.NoLeader
            ? MetadataReply.NotLeader(FindOther(member))
            : MetadataReply.Done(ReplyCodec.Write(error));
    }

    /// <summary>A membership change can outlast the caller's timeout. It keeps running, and a retry joins it.</summary>
    private Task<MetadataError> ChangeOnceAsync(IMemberShard member, MemberRequest request)
    {
        lock (_changes)
        {
            if (!_changes.TryGetValue(request, out var change))
            {
                _changes[request] = change = Task.Run(() => ChangeAsync(member, request));
            }

            return change;
        }
    }

    private async Task<MetadataError> ChangeAsync(IMemberShard member, MemberRequest request)
    {
        bool isAdding = request.Kind == MetadataRequestKind.AddMember;
        try
        {
            var error = isAdding
                ? await member.AddMemberAsync(request.Member, CancellationToken.None).ConfigureAwait(false)
                : await member.RemoveMemberAsync(request.Member, CancellationToken.None).ConfigureAwait(false);
            if (error == MetadataError.None)
            {
                Log.MemberChanged(setup.Logger, request.Shard, request.Member, isAdding ? "added" : "removed");
            }

            return error;
        }
        finally
        {
            lock (_changes)
            {
                _changes.Remove(request);
            }
        }
    }

    private async ValueTask<MetadataReply> GiveAsync(GiveLeadershipRequest request, CancellationToken token)
    {
        if (request.Shard >= setup.Shards.Count)
        {
            return MetadataReply.Of(ReplyStatus.BadRequest);
        }

        var member = setup.Shards[request.Shard];
        if (!member.IsLeader && request.To is { } winner && winner != setup.Self)
        {
            await member.LeaveElectionToAsync(winner, token).ConfigureAwait(false);
        }

        return member.IsLeader
            ? MetadataReply.Done(ReplyCodec.Write(
                await member.GiveLeadershipAsync(request.To, token).ConfigureAwait(false)))
            : MetadataReply.NotLeader(FindOther(member));
    }

    private async ValueTask<MetadataReply> PromoteAsync(PromotionRequest request, CancellationToken token) =>
        request.Shard < setup.Shards.Count
            ? MetadataReply.Done(ReplyCodec.Write(
                await setup.Shards[request.Shard].PromoteAsync(request, token).ConfigureAwait(false)))
            : MetadataReply.Of(ReplyStatus.BadRequest);

    private async ValueTask<MetadataReply> SnapshotAsync(SnapshotRequest request, CancellationToken token) =>
        setup.ServeSnapshot is { } serve
            ? new MetadataReply(ReplyStatus.Done, null, await serve(request.Body, token).ConfigureAwait(false))
            : MetadataReply.Of(ReplyStatus.BadRequest);

    /// <summary>The leader, unless it is this member, which must not receive the same request again.</summary>
    private DataNodeId? FindOther(IMemberShard member) =>
        member.Leader is { } leader && leader != setup.Self ? leader : null;

    private async ValueTask<MetadataReply> ForwardAsync(
        DataNodeId leader, MetadataRequest request, CancellationToken token)
    {
        var answer = await setup.Client.CallMetadataAsync(leader, MetadataRequestCodec.Encode(request), token)
            .ConfigureAwait(false);
        if (answer.Error == PeerError.None && MetadataReply.TryDecode(answer.Body) is { } reply)
        {
            return reply;
        }

        return answer.WasSent ? MetadataReply.Of(ReplyStatus.Failed) : MetadataReply.NotLeader(null);
    }
}
