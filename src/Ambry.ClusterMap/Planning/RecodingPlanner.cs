using Ambry.Protocol;

namespace Ambry.ClusterMap.Planning;

/// <summary>
/// Moves the partitions of a disk set towards the code that it would choose today. It chooses only while every disk
/// answers, none is leaving, and all machines can recode. Each recoding either gives a partition protection that it
/// lacks, or keeps its protection and saves a tenth of its space by a wider code, so none is ever undone.
/// Deterministic; an instance serves one step.
/// </summary>
internal sealed class RecodingPlanner
{
    /// <summary>A recoding for space saves at least one part in so many.</summary>
    private const int GainDivisor = 10;

    /// <summary>Below this, the first segments of the new replicas take more than a recoding saves.</summary>
    private const long GainBytesMin = 1L << 20;

    /// <summary>Larger partitions take turns, so that each is protected early and only one exists twice.</summary>
    private const long BytesAtOnce = 1L << 30;

    private readonly ClusterLayout _layout;
    private readonly ClusterCondition _condition;
    private readonly SetSpace _space;
    private readonly RecodingTargets _targets;
    private readonly IReadOnlyList<PartitionEntry> _all;
    private readonly List<RecodingChoice> _protecting = [];
    private readonly List<RecodingChoice> _saving = [];

    public RecodingPlanner(ClusterLayout layout, ClusterCondition condition)
    {
        (_layout, _condition, _all) = (layout, condition, layout.PartitionLayout.Partitions);
        _space = new SetSpace(layout, condition);
        _targets = new RecodingTargets(layout, condition, _space);
        if (_targets.Absent is null && _space.Fast.All(disk => disk.Answers)
            && ReplacementPlanner.InProgress(layout) is []
            && RecodingTargets.FindEarlierRelease(layout, condition) is null)
        {
            Choose();
        }

        if (RecodingStatus.KeepsWayBack(layout, condition))
        {
            Withheld = Due.Count();
            _protecting.Clear();
            _saving.Clear();
        }
    }

    /// <summary>The recodings that have not begun, in their order. Each would fit if it were the only one.</summary>
    public IEnumerable<RecodingChoice> Due => _protecting.Concat(_saving);

    /// <summary>The partitions that lack protection, and the room for any code that would give it.</summary>
    public int WithoutRoom { get; private set; }

    /// <inheritdoc cref="RecodingStatus.Withheld"/>
    public int Withheld { get; }

    public LayoutStep Next()
    {
        if (!Due.Any() || _layout.PartitionLayout.IsPaused)
        {
            return LayoutStep.None;
        }

        if (SetTiers.IsUnsettled(_layout, _condition) || _all.Any(IsUnderRepair))
        {
            return LayoutStep.Wait("recoding waits for other replicas to be copied");
        }

        // Cooling keeps the fast disks writable, which is more urgent than space on the slow ones.
        bool isCooling = _layout.Tiers is not null && SetTiers.CountCooling(_layout) > 0;
        IEnumerable<RecodingChoice> due = isCooling || _condition.HasSuddenlyFullDisk ? _protecting : Due;
        return _targets.Begin(due.Select(choice => choice.Goal), BytesAtOnce) is { } step
            && step.Layout?.PartitionLayout.Partitions.Any(partition => partition.IsOpen) != false
                ? step
                : LayoutStep.Wait("recoding waits for its turn");
    }

    private void Choose()
    {
        // The store's figure is that of its weakest partition.
        int machines = _all.Min(partition => _space.Domains.Tolerated(partition, FailureDomain.Machine));
        long averageBytes = _all.Sum(one => PartitionContent.Of(one, _condition).StoredBytes(one)) / _all.Count;
        foreach (PartitionEntry partition in _all.Where(IsCandidate))
        {
            var goal = new RecodingGoal(partition, Code: null) { MachinesMin = machines, Margins = 1 };
            ErasureCode[] codes = [.. _targets.CodesWith(_targets.ParityOf(partition))];
            if (LacksProtection(partition))
            {
                RecodingChoice? choice = FindBest(goal, codes);
                _protecting.AddRange(choice is null ? [] : [choice]);
                WithoutRoom += choice is null ? 1 : 0;
            }
            else if (FindBest(goal with { Margins = 2 }, Saving(partition, codes, averageBytes)) is { } choice)
            {
                _saving.Add(choice);
            }
        }
    }

    private bool IsCandidate(PartitionEntry partition) => RecodingTargets.MayRecode(partition)
        && partition.Recoding is null
        && partition.Replicas.All(replica => !_space.DiskOf(replica).IsFast
            && replica.ReplicaState != ReplicaState.Offline
            && _condition.Find(partition, replica)?.Problem is null);

    /// <summary><see cref="SetMoves"/> adds missing copies, and spreads a code that fits the machines.</summary>
    private bool LacksProtection(PartitionEntry partition) => partition.Coding is { } code
        && (code.Parity < _layout.HardwareLayout.DiskSet!.Parity
            || (_space.Domains.SpansMachines && !_space.Domains.Fits(code, FailureDomain.Machine)));

    /// <summary>
    /// Copies are coded only if their average blob is twice the size from which routers code, because small blobs read
    /// faster from copies. A replicated partition then needs a successor, so it must also save a tenth of an average
    /// partition. Otherwise each restart of a machine would add partitions.
    /// </summary>
    private IEnumerable<ErasureCode> Saving(PartitionEntry partition, ErasureCode[] codes, long averageBytes)
    {
        var content = PartitionContent.Of(partition, _condition);
        long stored = content.StoredBytes(partition);
        bool isCoded = partition.Coding is not null;
        long gainMin = Math.Max(GainBytesMin, Math.Max(stored, isCoded ? 0 : averageBytes) / GainDivisor);
        return isCoded || (content.Records > 0
            && content.Bytes / content.Records >= 2 * _condition.Nodes.Max(node => node.CodeFromBytes))
                ? codes.Where(code => code.Data > (partition.Coding?.Data ?? 1)
                    && stored - (content.ReplicaBytes(code) * code.Width) >= gainMin)
                : [];
    }

    private RecodingChoice? FindBest(RecodingGoal goal, IEnumerable<ErasureCode> codes) => codes
        .Select((code, index) => _targets.TryPlace(goal with { Code = code, IsMakeshift = index > 0 }))
        .FirstOrDefault(choice => choice is not null);

    /// <summary>A replica that cannot go on does not count, or it would hold up the others for good.</summary>
    private bool IsUnderRepair(PartitionEntry partition) => !partition.Cools
        && partition.Replicas.All(replica => _condition.Find(partition, replica)?.Problem is null)
        && (partition.Conversion is not null || partition.Replicas.Any(replica =>
            replica.ReplicaState != ReplicaState.Offline && !_space.DiskOf(replica).IsFull
            && (replica.Replaces is not null
                || _condition.Find(partition, replica) is not { InSync: true, Lags: false })));
}
