using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Ambry.Admin.Observation;
using Ambry.ClusterMap;
using Ambry.Node;
using Ambry.Node.Formation;
using Ambry.Node.Peers;
using Ambry.Objects.Losses;
using Ambry.Protocol;
using Ambry.Router;
using Ambry.Server;
using Ambry.Server.Audit;
using Ambry.Store;

namespace Ambry.Admin.Losses;

/// <summary>Asks the data nodes for the check of keys, and answers for those of this process. Thread safe.</summary>
/// <param name="network">Null for a process without peers.</param>
internal sealed class ReplicaPoll(ProcessView view, NodeContext node, NodeNetwork? network, ICopyLookup copies)
    : IReplicaSurvey
{
    /// <summary>More indicate a bad disk, and follow once these are repaired or deleted.</summary>
    private const int DamagedMax = 4096;

    /// <summary>The answer comes from memory.</summary>
    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(2);

    /// <summary>A new map reaches every process within seconds.</summary>
    private static readonly TimeSpan MapDelayMax = TimeSpan.FromSeconds(30);

    private readonly ConditionalWeakTable<StorageNode, object> _starts = [];
    private readonly ConcurrentDictionary<PartitionId, long> _unmappedSince = new();
    private volatile ProcessMarks[] _others = [];
    private volatile HashSet<BlobId> _damaged = [];
    private volatile bool _hasEarlierRelease;

    public IReadOnlySet<BlobId> Damaged => _damaged;

    /// <summary>Whether a process did not know the last question.</summary>
    public bool HasEarlierRelease => _hasEarlierRelease;

    /// <summary>One address of each other process with disks.</summary>
    public IEnumerable<DataNodeId> Others => ClusterSeeds.AllNodes(Map.Layout)
        .GroupBy(one => Map.IsDiskSet ? one.MachineId : $"{ClusterSeeds.IdOf(one)}", ClusterSeeds.IdOf)
        .Where(ids => network is not null && !ids.Intersect(view.Node.StorageNodes.Select(own => own.Id)).Any())
        .Select(ids => ids.First());

    /// <summary>Travels in the audit message. An earlier release refuses it.</summary>
    private static ReadOnlySpan<byte> Request => """{"marks":true}"""u8;

    private ClusterView Map => view.Node.Maps.Live.Current;

    /// <summary>Returns null for bytes of another form.</summary>
    public static T? TryRead<T>(ReadOnlyMemory<byte> json, JsonTypeInfo<T> type)
        where T : class
    {
        try
        {
            return JsonSerializer.Deserialize(json.Span, type);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>Returns null if the message asks for something else.</summary>
    public PeerReport? TryAnswer(byte[] json) => Request.SequenceEqual(json)
        ? new(PeerError.None, JsonSerializer.SerializeToUtf8Bytes(ReadOwn(), MarksJson.Default.ProcessMarks))
        : null;

    /// <summary>Returns the fresh answers, and renews <see cref="Damaged"/>.</summary>
    /// <param name="asksOthers">False reads only this process.</param>
    public async Task<ProcessMarks[]> AskAsync(bool asksOthers, CancellationToken token)
    {
        if (asksOthers)
        {
            PeerReport[] answers = await Task.WhenAll(Others.Select(other => AskAsync(other, token)));
            _hasEarlierRelease = answers.Any(answer => answer.Error == PeerError.BadRequest);
            _others =
            [
                .. answers.Where(answer => answer.Error == PeerError.None)
                    .Select(answer => TryRead(answer.Json, MarksJson.Default.ProcessMarks)).OfType<ProcessMarks>(),
            ];
        }

        ProcessMarks own = ReadOwn();
        _damaged =
        [
            .. _others.Append(own).SelectMany(marks => marks.Damaged)
                .Select(text => BlobId.TryParse(text, out BlobId id) ? id : (BlobId?)null).OfType<BlobId>(),
        ];
        return asksOthers ? [own, .. _others] : [own];
    }

    public BlobCensus CreateCensus() => new(view.Node.Maps.Live, view.Node.Local.Pulls, view.Time);

    public async Task<ContentState[]> JudgeAsync(IReadOnlyList<BlobId> blobs, CancellationToken token)
    {
        ClusterView map = Map;
        var byNode =
            from id in blobs.Distinct()
            from replica in map.FindPartition(id.Partition)?.Replicas ?? []
            where replica.State != ReplicaState.Dropped
            group (Id: id, Replica: replica) by replica.Node;
        var answers = await Task.WhenAll(byNode.Select(async asked =>
            asked.Zip(await copies.FindCopiesAsync(asked.Key, [.. asked.Select(one => one.Id)], token))));
        var byBlob = answers.SelectMany(some => some)
            .ToLookup(one => one.First.Id, one => (one.First.Replica.Fragment, one.Second.State));
        return [.. blobs.Select(id => byBlob.Contains(id) ? Judge([.. byBlob[id]]) : JudgeUnmapped(map, id.Partition))];
    }

    private static ContentState Judge((FragmentId? Fragment, CopyState State)[] copies)
    {
        FragmentId?[] intact = [.. copies.Where(one => one.State == CopyState.Present).Select(one => one.Fragment)];
        return intact.Any(one => one is null || intact.Distinct().Count() >= one.Value.Code.Data)
            ? ContentState.Readable
            : copies.Any(one => one.State == CopyState.Unknown) ? ContentState.Unknown : ContentState.Lost;
    }

    /// <summary>Metadata that was restored into a smaller store names partitions that this one never had.</summary>
    private ContentState JudgeUnmapped(ClusterView map, PartitionId partition)
    {
        long since = _unmappedSince.GetOrAdd(partition, view.Time.GetTimestamp());
        bool isCurrent = network is null || map.WasRemoved(partition)
            || (view.Node.Maps.Fault is null && view.Time.GetElapsedTime(since) >= MapDelayMax);
        return isCurrent && map.FindPartition(partition) is null ? ContentState.Lost : ContentState.Unknown;
    }

    private ProcessMarks ReadOwn()
    {
        bool followsLoss = view.Node.Local.FollowsLoss;
        IReadOnlyList<StorageNode> own = view.Node.StorageNodes;
        return new ProcessMarks(
            [.. own.Select(storage => MarksOf(storage, followsLoss))],
            [.. own.SelectMany(storage => storage.Audit.Damaged.Take(DamagedMax)).Select(id => $"{id}")]);
    }

    /// <summary>A conversion gives a node another replica of the same partition, which is no refill.</summary>
    private ReplicaMarks MarksOf(StorageNode storage, bool followsLoss)
    {
        ClusterView map = storage.View;
        var serving = storage.Replicas
            .Where(one => one.IsServing && ReplicaEligibility.MayVoteNotFound(one.Request))
            .ToDictionary(one => one.Partition, one => one.Incarnation?.ToString("N")[^12..]);
        return new ReplicaMarks(
            $"{storage.Id}",
            map.Layout.Version,
            (Guid)_starts.GetValue(storage, _ => node.Ids.NextId()),
            followsLoss,
            map.ReplicasOf(storage.Id).ToDictionary(
                one => one.Fragment is { } fragment ? $"{one.Partition}/{fragment.Number}" : $"{one.Partition}",
                one => serving.GetValueOrDefault(one.Partition)));
    }

    private async Task<PeerReport> AskAsync(DataNodeId other, CancellationToken token) => await TimeLimit.TryAskAsync(
        limit => network!.AuditAsync(other, Request.ToArray(), limit), AnswerLimit, view.Time, token)
        ?? new PeerReport(PeerError.Unreachable);
}
