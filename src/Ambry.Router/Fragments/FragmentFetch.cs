using System.Buffers;
using Ambry.ClusterMap;
using Ambry.Coding;
using Ambry.Protocol;

namespace Ambry.Router;

/// <summary>
/// One read of a stored blob from fragments. It reads only the data fragments that the range touches. For one that
/// fails or hangs, it reads the same blocks of k fragments and decodes them. The caller's reservation covers the range,
/// and <see cref="RouterServices.CodingBudget"/> the k fragments. Used once; not thread safe.
/// </summary>
/// <param name="partition">With its fragment replicas only.</param>
/// <param name="pool">The replicas to ask, best first.</param>
internal sealed class FragmentFetch(
    RouterServices services, Partition partition, IReadOnlyList<Replica> pool, FetchRequest fetch)
{
    /// <summary>Joining shorter pieces costs less than sending each.</summary>
    private const int PieceBytesMin = 128 * 1024;

    private readonly ErasureCode _code = partition.Coding!.Value;
    private readonly FragmentEvidence _evidence = new(partition, fetch.Get.IncludeDeleted);
    private readonly List<FragmentResponse> _received = [];
    private readonly List<Replica> _hung = [];
    private int _reservedBytes;

    private TimeSpan Patience => services.Latencies.GetPatience(isLocal: true, fetch.Size);

    public async ValueTask<FetchResult> RunAsync(CancellationToken token)
    {
        services.Hedging.OnRequest();
        try
        {
            return await ReadAsync(token);
        }
        finally
        {
            _received.ForEach(answer => answer.Response.Dispose());
            services.CodingBudget.Release(_reservedBytes);
        }
    }

    private async ValueTask<FetchResult> ReadAsync(CancellationToken token)
    {
        await ReadDirectlyAsync(GuessRanges(), token);
        if (_evidence.Header is null)
        {
            await GatherAsync(1, 0, 0, token);
        }

        if (_evidence.IsFinal || _evidence.Header is not { } header)
        {
            return _evidence.Failure;
        }

        List<FragmentRange> ranges = FragmentRange.Of(fetch.Get, _code, header.BlobBytes);
        if (fetch.ExactLength is { } exact && exact != ranges.Sum(range => range.Length))
        {
            Log.WrongBlobSize(services.Logger, fetch.Get.Id, header.BlobBytes, fetch.Get.Offset + exact);
            return new FetchResult(RouterError.Corrupt, null);
        }

        await ReadDirectlyAsync(ranges.FindAll(IsMissing), token);
        List<FragmentRange> missing = ranges.FindAll(IsMissing);
        return _evidence.IsFinal ? _evidence.Failure
            : missing.Count > 0 ? await DecodeAsync(ranges, missing, token)
            : fetch.TakesPieces && ranges.Count > 1 && header.FragmentBytes >= PieceBytesMin ? Lend(ranges)
            : Assemble(ranges, [], 0);
    }

    /// <summary>The ranges before a header has told the blob's size. A blob's start is always in fragment 0.</summary>
    private List<FragmentRange> GuessRanges() =>
        fetch.BlobBytes is > 0 and <= BlobLimits.MaxContentBytes and int size ? FragmentRange.Of(fetch.Get, _code, size)
        : fetch.Get is { Offset: 0, Length: not 0 } ? [new(0, 0, fetch.Get.Length ?? BlobLimits.MaxContentBytes)]
        : [];

    private bool IsMissing(FragmentRange range) => !_received.Exists(answer => answer.Covers(range));

    /// <summary>
    /// Asks the replica of each range. It asks none if one is known to be unfit, because decoding reads them anyway.
    /// </summary>
    private async ValueTask ReadDirectlyAsync(List<FragmentRange> ranges, CancellationToken token)
    {
        List<Replica?> replicas = ranges.ConvertAll(
            range => pool.FirstOrDefault(replica => NumberOf(replica) == range.Number && IsFit(replica)));
        if (ranges.Count == 0 || replicas.Contains(null))
        {
            return;
        }

        using var requests = new FragmentRequests(services, fetch);
        for (int i = 0; i < ranges.Count; i++)
        {
            requests.Start(replicas[i]!, ranges[i].Start, ranges[i].Length);
        }

        while (requests.Outstanding > 0 && !_evidence.IsFinal)
        {
            if (await requests.TakeAsync(Patience, token) is { } answer)
            {
                Accept(answer);
            }
            else if (TryAvoid(requests.Silent))
            {
                return;
            }
        }
    }

    /// <summary>Gives hung replicas up if k others remain. The allowance bounds the extra reads.</summary>
    private bool TryAvoid(Replica[] silent)
    {
        if (pool.Except(silent).Where(IsFit).DistinctBy(NumberOf).Count() < _code.Data
            || !services.Hedging.TrySpend(isHanging: true))
        {
            return false;
        }

        services.Metrics.Hedged(AttemptReason.Hanging);
        _hung.AddRange(silent);
        return true;
    }

    private async ValueTask<FetchResult> DecodeAsync(
        List<FragmentRange> ranges, List<FragmentRange> missing, CancellationToken token)
    {
        var blocks = _evidence.Header!.ToWholeBlocks(missing.Min(one => one.Start), missing.Max(one => one.End));
        int length = blocks.End - blocks.Start;
        if (!await services.CodingBudget.ReserveAsync(_code.Data * length, fetch.Get.IsUnderWay, token))
        {
            return new FetchResult(RouterError.Busy, null);
        }

        _reservedBytes = _code.Data * length;
        List<FragmentBytes> sources = await GatherAsync(_code.Data, blocks.Start, length, token);
        return sources.Count < _code.Data || _evidence.IsFinal
            ? _evidence.Failure
            : Assemble(ranges, [.. sources.Take(_code.Data)], blocks.Start);
    }

    /// <summary>Gets one range of a number of distinct fragments, or of fewer if that is impossible.</summary>
    private async ValueTask<List<FragmentBytes>> GatherAsync(int count, int start, int length, CancellationToken token)
    {
        List<FragmentBytes> found = [];
        _received.ForEach(Add);

        // Data fragments save decoding. Any fragment has the header, so those requests keep the pool's random order.
        List<Replica> candidates = [.. pool.Where(replica => !_evidence.HasFailed(replica))
            .OrderBy(replica => !IsFit(replica) ? 2 : length > 0 && NumberOf(replica) >= _code.Data ? 1 : 0)];
        using var requests = new FragmentRequests(services, fetch);
        int hedges = 0;
        while (found.Count < count && !_evidence.IsFinal)
        {
            while (found.Count + requests.Outstanding < count + hedges && candidates.Find(IsWanted) is { } next)
            {
                candidates.Remove(next);
                requests.Start(next, start, length);
            }

            FragmentResponse? answer = requests.Outstanding > 0 ? await requests.TakeAsync(Patience, token) : null;
            if (answer is not null && Accept(answer))
            {
                Add(answer);
            }
            else if (answer is null && (requests.Outstanding == 0 || _evidence.IsUnacknowledged))
            {
                break;
            }
            else if (answer is null && candidates.Exists(IsWanted) && services.Hedging.TrySpend(isHanging: true))
            {
                services.Metrics.Hedged(AttemptReason.Hanging);
                hedges++;
            }
        }

        return found;

        bool IsWanted(Replica replica) => !found.Exists(one => one.Number == NumberOf(replica));

        void Add(FragmentResponse answer)
        {
            var range = new FragmentRange(answer.Number, start, length);
            if (answer.Covers(range) && IsWanted(answer.Replica))
            {
                found.Add(new FragmentBytes(answer.Number, answer.Slice(range)));
            }
        }
    }

    private bool Accept(FragmentResponse answer)
    {
        PeerError error = answer.Response.Error;
        if (error == PeerError.None && _evidence.IsIntact(answer))
        {
            _received.Add(answer);
            return true;
        }

        if (error == PeerError.None)
        {
            Log.WrongFragment(services.Logger, answer.Replica.Node, answer.Replica.Fragment!.Value, fetch.Get.Id);
        }

        _evidence.Report(answer.Replica, error == PeerError.None ? PeerError.Corrupt : error);
        answer.Response.Dispose();
        return false;
    }

    /// <summary>Hands the ranges over without joining them.</summary>
    private FetchResult Lend(List<FragmentRange> ranges)
    {
        var pieces = new FragmentPieces();
        foreach (FragmentRange range in ranges)
        {
            FragmentResponse answer = _received.Find(one => one.Covers(range))!;
            pieces.Add(answer.Slice(range), answer.Response.DetachOwner());
        }

        return Succeed(default, pieces) with { Pieces = pieces };
    }

    /// <summary>Joins the ranges. It never waits, so the second copy of the bytes needs no reservation.</summary>
    /// <param name="sources">Blocks of k fragments, from <paramref name="offset"/> on, for the missing ranges.</param>
    private FetchResult Assemble(List<FragmentRange> ranges, FragmentBytes[] sources, int offset)
    {
        if (ranges is [] || (ranges is [var only] && !IsMissing(only) && sources is []))
        {
            FragmentResponse? whole = ranges is [] ? null : _received.Find(answer => answer.Covers(ranges[0]));
            return Succeed(whole?.Slice(ranges[0]) ?? default, whole?.Response.DetachOwner());
        }

        int length = ranges.Sum(range => range.Length);
        IMemoryOwner<byte> owner = services.Pool.Rent(length);
        Memory<byte> rest = owner.Memory;
        foreach (FragmentRange range in ranges)
        {
            if (_received.Find(answer => answer.Covers(range)) is { } answer)
            {
                answer.Slice(range).CopyTo(rest);
            }
            else if (!TryDecode(range, sources, offset, rest))
            {
                owner.Dispose();
                Log.DecodedWrongly(services.Logger, range.Number, fetch.Get.Id);
                return new FetchResult(RouterError.Corrupt, null);
            }

            rest = rest[range.Length..];
        }

        return Succeed(owner.Memory[..length], owner);
    }

    private bool TryDecode(FragmentRange range, FragmentBytes[] sources, int offset, Memory<byte> target)
    {
        int length = sources[0].Bytes.Length;
        services.Metrics.Decoded(length);
        if (range.Length == length)
        {
            return FragmentDecoder.TryDecode(_evidence.Header!, sources, offset, range.Number, target[..length]);
        }

        using IMemoryOwner<byte> blocks = services.Pool.Rent(length);
        bool isIntact =
            FragmentDecoder.TryDecode(_evidence.Header!, sources, offset, range.Number, blocks.Memory[..length]);
        blocks.Memory.Slice(range.Start - offset, range.Length).CopyTo(target);
        return isIntact;
    }

    private FetchResult Succeed(ReadOnlyMemory<byte> content, IMemoryOwner<byte>? owner)
    {
        services.Metrics.ReadAnswered(AttemptReason.First, isLocal: true);
        return new FetchResult(
            RouterError.None, new GetBlobResponse(_evidence.Properties!, _evidence.UserMetadata, owner, content));
    }

    /// <summary>A replica that a change has not reached yet is unfit too: it may lack a tombstone.</summary>
    private bool IsFit(Replica replica) =>
        ReplicaEligibility.Allows(replica.State, ReplicaOperation.Get)
        && !_evidence.HasFailed(replica)
        && !_hung.Contains(replica)
        && !services.PendingChanges.Contains(fetch.Get.Id, replica)
        && services.FailureDetector.Look(replica) != ReplicaHealth.Down;

    private static int NumberOf(Replica replica) => replica.Fragment!.Value.Number;
}
