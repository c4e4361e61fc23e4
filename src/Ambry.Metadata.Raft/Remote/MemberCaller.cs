using Ambry.Metadata.Shards;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Raft.Remote;

/// <summary>How a call ended.</summary>
internal enum CallEnd
{
    /// <summary>The reply carries the result.</summary>
    Done,

    /// <summary>No leader was found in time; the call had no effect.</summary>
    NoLeader,

    /// <summary>The member is overloaded; the call had no effect.</summary>
    Busy,

    /// <summary>The outcome is unknown.</summary>
    Unknown,

    /// <summary>A member of an earlier release does not know the query, and the caller has another way.</summary>
    Unsupported,
}

/// <param name="Payload">Set for Done.</param>
internal readonly record struct CallResult(CallEnd End, ReadOnlyMemory<byte> Payload);

/// <summary>A request to a shard's leader.</summary>
/// <param name="MayRepeat">The request is idempotent and may be retried after an unknown outcome.</param>
/// <param name="Limit">The time limit for all attempts together.</param>
internal readonly record struct LeaderCall(int Shard, MetadataRequest Request, bool MayRepeat, TimeSpan Limit)
{
    /// <summary>Whether it goes to a leader on a silent machine at once, to find out if that is only slow.</summary>
    public bool IsProbe { get; init; }
}

/// <summary>
/// Finds and calls a shard's leader. Follows hints, tries other members and waits through a failover, each within
/// limits. A change is retried only if it certainly had no effect. Thread safe.
/// </summary>
internal sealed class MemberCaller(
    MetadataDirectory directory,
    IMetadataClient client,
    RemoteLimits limits,
    IIdSource ids,
    TimeProvider time,
    ILogger logger)
{
    public MetadataDirectory Directory => directory;

    public RemoteLimits Limits => limits;

    public TimeProvider Time => time;

    /// <summary>Whether a shard has had no leader for much longer than an election, while shard 0 had one.</summary>
    public bool IsDown(int shard) =>
        directory.SilenceOf(shard) > limits.WithRetry && directory.SystemUptime > limits.WithRetry;

    /// <param name="token">Cancels the search for a leader, but not a change that was already sent.</param>
    public async ValueTask<CallResult> CallLeaderAsync(LeaderCall call, CancellationToken token)
    {
        var search = new LeaderSearch(this, call);
        while (true)
        {
            token.ThrowIfCancellationRequested();
            if (directory.Choose(call.Shard, search.Asked, ids.NextInt(1 << 16)) is not { } node)
            {
                if (search.IsOver)
                {
                    return search.Ended;
                }

                await PauseAsync(search.NextPause(), token).ConfigureAwait(false);
                continue;
            }

            if (await search.AskAsync(node, token).ConfigureAwait(false) is { } result)
            {
                return result;
            }
        }
    }

    /// <summary>Calls one member once. Returns null without a usable response.</summary>
    public async ValueTask<MetadataReply?> CallMemberAsync(
        DataNodeId node, MetadataRequest request, TimeSpan limit, CancellationToken token)
    {
        long sentAt = time.GetTimestamp();
        var (reply, error, _) = await SendAsync(node, MetadataRequestCodec.Encode(request), limit, token)
            .ConfigureAwait(false);
        directory.Machines.Report(node, error, sentAt, needsDisk: request is not StatusRequest);
        return reply;
    }

    private async ValueTask<(MetadataReply? Reply, PeerError Error, bool WasSent)> SendAsync(
        DataNodeId node, byte[] request, TimeSpan limit, CancellationToken token)
    {
        // A separate timer could fire as the call ends, cancel the disposed source, and throw an exception that nothing
        // can catch.
        using var limited = new CancellationTokenSource(limit, time);
        using var source = CancellationTokenSource.CreateLinkedTokenSource(token, limited.Token);
        MetadataAnswer answer;
        try
        {
            answer = await client.CallMetadataAsync(node, request, source.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            return (null, PeerError.Unreachable, WasSent: true);
        }

        if (answer.Error != PeerError.None)
        {
            Log.MemberSilent(logger, node, answer.Error);

            // A listener without a metadata service rejects a request before processing it.
            return (null, answer.Error, answer.WasSent && answer.Error != PeerError.BadRequest);
        }

        if (MetadataReply.TryDecode(answer.Body) is not { } reply)
        {
            Log.NotAnAnswer(logger, node);
            return (null, PeerError.None, WasSent: true);
        }

        return (reply, PeerError.None, WasSent: true);
    }

    /// <summary>Waits for the pause, or until a leader appears.</summary>
    private async ValueTask PauseAsync(TimeSpan pause, CancellationToken token)
    {
        await directory.ChangedAsync().WaitAsync(Jittered(pause), time, token)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        token.ThrowIfCancellationRequested();
    }

    /// <summary>Returns 50% to 100% of the pause.</summary>
    private TimeSpan Jittered(TimeSpan pause) => (pause / 2) + (pause / 2 * (ids.NextInt(1000) / 1000.0));

    /// <summary>The state of one call's search for the leader. Used by one caller.</summary>
    private sealed class LeaderSearch(MemberCaller caller, LeaderCall call)
    {
        private readonly HashSet<DataNodeId> _asked = [];

        // What the members that responded in this round gave as the leader; null stands for none.
        private readonly HashSet<DataNodeId?> _hints = [];
        private readonly long _started = caller.Time.GetTimestamp();
        private TimeSpan _pause = caller.Limits.PauseMin;
        private DataNodeId? _unreached;
        private DataNodeId? _named;

        // The leader to which other members are asked to relay the request.
        private DataNodeId? _relayed;
        private byte[]? _request;
        private bool _hasFailed;

        public IReadOnlySet<DataNodeId> Asked => _asked;

        public bool IsOver => Elapsed >= call.Limit;

        /// <summary>The result if the search gives up.</summary>
        public CallResult Ended => new(_hasFailed ? CallEnd.Unknown : CallEnd.NoLeader, default);

        private TimeSpan Elapsed => caller.Time.GetElapsedTime(_started);

        /// <summary>Begins another round.</summary>
        public TimeSpan NextPause()
        {
            _asked.Clear();
            _hints.Clear();
            var pause = _pause;
            _pause = Backoff.Doubled(_pause, caller.Limits.PauseMax);
            return pause;
        }

        /// <summary>Returns null if another member should be tried.</summary>
        public async ValueTask<CallResult?> AskAsync(DataNodeId node, CancellationToken token)
        {
            _asked.Add(node);
            if (Postpones(node))
            {
                _unreached = _hints.Contains(node) ? node : _unreached;
                return null;
            }

            Encode(node);

            // From here on a change is not cancelled: it may be in flight.
            using var wanted = call.MayRepeat
                ? CancellationTokenSource.CreateLinkedTokenSource(
                    token, caller.Directory.UntilAnotherLeads(call.Shard, node))
                : null;
            long sentAt = caller.Time.GetTimestamp();
            try
            {
                var (reply, error, wasSent) = await caller.SendAsync(
                    node, _request!, AttemptLimit(), wanted?.Token ?? CancellationToken.None).ConfigureAwait(false);
                caller.Directory.Machines.Report(node, error, sentAt);
                return Judge(node, reply, wasSent);
            }
            catch (OperationCanceledException) when (wanted is { IsCancellationRequested: true })
            {
                // The new leader may have been asked while it was a follower.
                token.ThrowIfCancellationRequested();
                _asked.RemoveWhere(other => !IsOver && other == caller.Directory.LeaderOf(call.Shard));
                _hints.Clear();
                return null;
            }
        }

        /// <summary>
        /// A call to a silent leader would outlast the election, and leave the outcome of a change unknown. The others
        /// still name it until they begin to elect. It is called if none of them answers.
        /// </summary>
        private bool Postpones(DataNodeId node) => _hints.Contains(node)
            ? !call.IsProbe && Elapsed < caller.Limits.ForwardAfter && caller.Directory.Machines.IsSilent(node)
            : _hints.Count > 0 && caller.Directory.IsSuspect(node);

        private CallResult? Judge(DataNodeId node, MetadataReply? reply, bool wasSent)
        {
            if (_relayed is { } lost && reply is not { Status: ReplyStatus.Done or ReplyStatus.Busy })
            {
                caller.Directory.EndRelay(lost);
            }

            if (reply is null)
            {
                caller.Directory.Suspect(node);
                _unreached = node;
                return wasSent && !call.MayRepeat ? new CallResult(CallEnd.Unknown, default) : null;
            }

            switch (reply.Status)
            {
                case ReplyStatus.Done:
                    NoteWay(node);
                    return new CallResult(CallEnd.Done, reply.Payload);
                case ReplyStatus.NotLeader:
                    _named = reply.Leader;
                    _hints.Add(reply.Leader);
                    caller.Directory.Hint(call.Shard, node, reply.Leader);
                    return null;
                case ReplyStatus.Busy:
                    return new CallResult(CallEnd.Busy, default);
                case ReplyStatus.BadRequest when call.Request is ReadRequest { Query: SearchQuery }:
                    return new CallResult(CallEnd.Unsupported, default);
                case ReplyStatus.Failed when !call.MayRepeat:
                    return new CallResult(CallEnd.Unknown, default);
                default:
                    _hasFailed |= reply.Status == ReplyStatus.Failed;
                    return null;
            }
        }

        private void Encode(DataNodeId node)
        {
            var leader = caller.Directory.RelayedLeaderOf(call.Shard)
                ?? (Elapsed >= caller.Limits.ForwardAfter ? _unreached : null);
            var relayed = leader == node ? null : leader;
            if (_request is null || relayed.HasValue != _relayed.HasValue)
            {
                _request = MetadataRequestCodec.Encode(Request(mayForward: relayed is not null));
            }

            _relayed = relayed;
        }

        private MetadataRequest Request(bool mayForward) => call.Request switch
        {
            SubmitRequest submit => submit with { MayForward = mayForward },
            ReadRequest read => read with { MayForward = mayForward },
            WatchRequest watch => watch with
            {
                Kind = mayForward ? MetadataRequestKind.WatchThrough : MetadataRequestKind.Watch,
            },
            _ => call.Request,
        };

        /// <summary>Records whether the leader responded directly or through a relay.</summary>
        private void NoteWay(DataNodeId node)
        {
            if (_relayed is not { } leader)
            {
                caller.Directory.Confirm(call.Shard, node);
                return;
            }

            caller.Directory.ConfirmThroughOthers(call.Shard);
            if (leader == _named)
            {
                caller.Directory.Relay(leader);
            }
        }

        /// <summary>The remaining time, but at least enough for a response.</summary>
        private TimeSpan AttemptLimit()
        {
            var left = call.Limit - Elapsed;
            var least = caller.Limits.Attempt / 3;
            return left < least ? least : left < caller.Limits.Attempt ? left : caller.Limits.Attempt;
        }
    }
}
