using System.Reflection;
using System.Text.Json;
using Ambry.Admin.Api;
using Ambry.Admin.Handlers;
using Ambry.Admin.Observation;
using Ambry.ClusterMap.Planning;
using Ambry.ClusterMap.Status;
using Ambry.Configuration;
using Ambry.Disks;
using Ambry.Node.Local;
using StorageNode = Ambry.Server.StorageNode;

namespace Ambry.Admin.Status;

/// <summary>Describes this process without asking a peer. Thread safe; only the worker calls Observe.</summary>
internal sealed class ProcessReporter(ProcessView view, ServerOptions options, IDisk folder)
{
    /// <summary>Keeps a report far below the size of a frame.</summary>
    private const int ReplicasMax = 1000;
    private const int ConditionsMax = 10_000;

    private volatile HistoryRings? _rings;
    private volatile Rise _corruption = new(0, null);
    private volatile Rise _droppedRecords = new(0, null);
    private volatile Rise _failedFlushes = new(0, null);

    /// <summary>The user of a single store knows its folder, and has never seen its mount path.</summary>
    public string? SingleFolder => options.Plan.HasOwnMap || options.Plan.HasSet ? null : options.DataFolder;

    /// <summary>A disk of unknown size does not count.</summary>
    public static StoreCapacity CapacityOf(IEnumerable<(long Total, long Free)> disks, long storedBytes) => disks
        .Where(disk => disk.Total is > 0 and < long.MaxValue && disk.Free <= disk.Total)
        .Aggregate(
            new StoreCapacity(0, 0, storedBytes),
            (sum, disk) => new(sum.TotalBytes + disk.Total, sum.UsedBytes + disk.Total - disk.Free, storedBytes));

    public StoreCapacity ReadCapacity() => CapacityOf(
        OnePerFileSystem().SelectMany(node => node.Disks).Select(disk => (disk.TotalBytes, disk.FreeBytes))
            .Concat(FurtherDatasets().Select(disk => (disk.TotalBytes - disk.FreeBytes, 0L))),
        view.Node.StorageNodes.SelectMany(node => node.Replicas).Sum(replica => replica.UsedBytes));

    /// <summary>Notes when the counters of faults last rose.</summary>
    public void Observe(HistoryRings rings)
    {
        DateTimeOffset now = view.Time.GetUtcNow();
        long corrupt = view.Metrics.SumOf(
            "ambry_store_corrupt_blobs_total", "ambry_store_scrub_errors_total", "ambry_store_quarantines_total");
        _corruption = _corruption.To(corrupt, now);
        _failedFlushes = _failedFlushes.To(view.Metrics.SumOf("ambry_metadata_fold_put_off_total"), now);
        _droppedRecords = _droppedRecords.To(view.Node.AccessLog?.DroppedCount ?? 0, now);
        _rings = rings;
    }

    public IEnumerable<NodeCondition> ReadConditions() =>
        view.Node.StorageNodes.Select(storage => ConditionOf(storage, NodeReports.Of(storage)));

    /// <summary>With several data nodes, their findings and replicas name the node.</summary>
    public ProcessReport Describe(bool hasDetails)
    {
        (StorageNode Storage, NodeStatus Status)[] nodes =
            [.. view.Node.StorageNodes.Select(storage => (storage, StatusOf(storage)))];
        bool hasSeveral = nodes.Length > 1;
        ProcessFacts facts = ReadFacts(nodes is [var only] ? only.Status : new NodeStatus("", 0, [], []));
        ReplicaSummary[] replicas = [.. nodes.SelectMany(
            node => node.Status.Replicas,
            (node, replica) => ToSummary(replica) with { Node = hasSeveral ? node.Status.Node : null })];
        IEnumerable<ReplicaSummary> listed = replicas
            .OrderBy(replica => replica is { State: ProcessRules.Serving, Gaps: 0 })
            .Take(ReplicasMax);
        IEnumerable<StatusFinding> findings = nodes.Where(_ => hasSeveral).SelectMany(
            node => ProcessRules.CheckNode(node.Status, facts.IsInSet),
            (node, finding) => finding with { Node = node.Status.Node });
        findings = findings.Concat(ScannerRules.FindBroken(view.Node.Scanners));
        findings = findings.Concat(CopyRules.Check(view.Node.Local)).Concat(MirrorFindings.Check(view.Node.Local.Set));
        findings = findings.Concat(VolumeRules.Check(ReadMirrors()));
        var disks = hasSeveral ? nodes.SelectMany(node => node.Status.Disks) : facts.Status.Disks;
        return new ProcessReport(
            [.. Enum.GetValues<NodeRole>().Where(options.Has).Select(NameOf)],
            ReadVersion(),
            (long)view.Uptime.TotalSeconds,
            (view.Readiness.Reason ?? facts.Status.Fault ?? view.Node.WriteFault) is { } fault
                ? Findings.Clip(fault)
                : null,
            [.. nodes.SelectMany(node => node.Status.Disks)],
            TotalsOf(replicas),
            CheckRunner.Run("this process", () => ProcessRules.Check(facts).Concat(findings)
                .OrderBy(finding => finding.Severity != StatusSummary.Failing).Take(Findings.CountMax)),
            ReadBackupAge(),
            hasDetails ? new ProcessDetails([.. listed], facts.Workers, [.. facts.Jobs.Select(j => j.Job)]) : null)
        {
            Notes =
            [
                .. GatewayAdvice.Find(view.Node),
                .. CopyRules.FindNotes(view.Node.Local),
                .. VolumeRules.Advise(disks, ReadMirrors()),
            ],
            DataNodes = replicas.Length > ConditionsMax ? null : [.. nodes.Select(node => new DataNodeReport(
                ConditionOf(node.Storage, node.Status),
                node.Status.Disks,
                TotalsOf([.. node.Status.Replicas.Select(ToSummary)])))],
        };
    }

    /// <summary>In a set, all nodes have one mount path, so their folders take its place.</summary>
    private NodeStatus StatusOf(StorageNode storage)
    {
        NodeStatus status = NodeReports.Of(storage);
        return view.Node.Folders.FirstOrDefault(one => one.Node == storage.Id) is not { Folder: var path }
            ? status
            : status with
            {
                Disks = [.. status.Disks.Select(disk => disk with { MountPath = path })],
                Replicas = [.. status.Replicas.Select(replica => replica with { MountPath = path })],
            };
    }

    private NodeCondition ConditionOf(StorageNode storage, NodeStatus status) =>
        WithSetFacts(storage, WithFreeSpace(storage, WithMirrorFacts(storage, status))) with
        {
            Device = SharedDevices.Of(view.Node.Local.All)
                .FirstOrDefault(group => group.Any(node => node.Storage == storage))?[0].Id.ToString(),
            DeviceDoubt = view.Node.Local.All.FirstOrDefault(node => node.Storage == storage)?.Device?.Doubt switch
            {
                FolderDevice.Anywhere => NodeCondition.AnyDevice,
                var server => server,
            },
            SharesSpace = !OnePerFileSystem().Contains(storage),
            Unprobed = storage.HasUnprobedDisk || NodeReports.HasFailedSince(storage, status),
            DeletedBytes = storage.DeletedBytes,
            Recodings = storage.Recodings is [_, ..] recodings ? recodings : null,
            DiskRooms = storage.View.IsDiskSet ? null : storage.Disks
                .Where(disk => disk.State is Server.DiskState.Healthy or Server.DiskState.Full)
                .ToDictionary(disk => disk.MountPath, disk => disk.RoomBytes),
        };

    private NodeCondition WithMirrorFacts(StorageNode storage, NodeStatus status) =>
        MirrorFindings.Apply(view.Node.Local.Set, storage, ClusterConditions.Of(status, storage.Replication));

    /// <summary>A full disk reports no free bytes, so it judges the room for a metadata replica itself.</summary>
    private NodeCondition WithFreeSpace(StorageNode storage, NodeCondition node) =>
        view.Node.Local.Set?.Find(storage.Id) is not { } own ? node : node with
        {
            FreeBytes = node.FreeBytes ?? own.UnusedDiskFreeBytes,
            SparedBytes = own.SparedBytes,
            HasSparedRoom = own.SparedBytes > 0 && node.FreeBytes is not null && storage.Disks is [var disk]
                && MemberPlanner.IsSpared(own.SparedBytes, disk.FreeBytes, disk.TotalBytes),
        };

    private NodeCondition WithSetFacts(StorageNode storage, NodeCondition node)
    {
        var layout = storage.View.Layout;
        if (layout.HardwareLayout.DiskSet is null)
        {
            return node;
        }

        var stores = storage.Replicas.ToDictionary(replica => replica.Partition.Value);
        return node with
        {
            CodeFromBytes = options.Router.CodeFromBytes,
            Replicas = [.. node.Replicas.Select(replica => stores.TryGetValue(replica.Partition, out var store)
                ? WithTierFacts(replica with { Records = store.Records }, store)
                : replica)],
        };

        ReplicaCondition WithTierFacts(ReplicaCondition replica, Server.ReplicaStatus store) => layout.Tiers is null
            ? replica
            : replica with { Empty = store.IsEmpty, HasLists = store.HasLists, SegmentBytes = store.SegmentBytes };
    }

    private IEnumerable<StorageNode> OnePerFileSystem() =>
        view.Node.Local.All.DistinctBy(node => node.Device?.Space).Select(node => node.Storage).OfType<StorageNode>();

    /// <summary>The other ZFS datasets of a pool add their data, but no free space.</summary>
    private IEnumerable<Server.DiskStatus> FurtherDatasets() => view.Node.Local.All
        .DistinctBy(node => (node.Device?.Space, node.Device?.Dataset)).Select(node => node.Storage)
        .OfType<StorageNode>().Except(OnePerFileSystem()).SelectMany(node => node.Disks);

    private IEnumerable<(string, MirrorProgress)> ReadMirrors() =>
        from node in view.Node.Local.All
        from disk in node.Mirrors.Mirrored
        let progress = disk.Upkeep!.Progress
        where progress is not null
        select (disk.Name, progress);

    private static ReplicaTotals TotalsOf(ReplicaSummary[] replicas) => new(
        replicas.Length,
        replicas.Sum(replica => replica.UsedBytes),
        replicas.Sum(replica => replica.CapacityBytes),
        replicas.Where(replica => !replica.Sealed).Sum(r => Math.Max(0, r.CapacityBytes - r.UsedBytes)),
        [.. replicas.Where(r => r.State is ProcessRules.Down or ProcessRules.CatchingUp).Select(r => r.Partition)]);

    private static string NameOf(NodeRole role) => JsonNamingPolicy.CamelCase.ConvertName(role.ToString());

    private static string ReadVersion() => typeof(ProcessReporter).Assembly
        .GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion.Split('+')[0] ?? "";

    private BackupAge? ReadBackupAge() =>
        view.Metrics.Observe("ambry.backup.age") is [var age, ..]
        && view.Metrics.Observe("ambry.backup.interval") is [{ Value: > 0 } interval, ..]
            ? new BackupAge(age.Value, interval.Value)
            : null;

    private static ReplicaSummary ToSummary(ReplicaStatus replica) => new(
        replica.Partition,
        replica.MountPath,
        ProcessRules.StateOf(replica),
        replica.Sealed,
        replica.UsedBytes,
        replica.CapacityBytes,
        replica.Peers.Select(peer => peer.LagBytes).DefaultIfEmpty().Max(),
        replica.Gaps.Count,
        replica.Fault is null ? null : Findings.Clip(replica.Fault));

    private ProcessFacts ReadFacts(NodeStatus status)
    {
        INodeComponents node = view.Node;
        DateTimeOffset now = view.Time.GetUtcNow();

        // `ambry dev` keeps its metadata on its one disk, which has its own finding.
        bool hasOwnFolder = options.Plan.HasOwnMap
            && node.MetadataStore.Place is MetadataPlace.Local or MetadataPlace.Member;
        if (SingleFolder is { } single && status.Disks is [var disk])
        {
            status = status with { Disks = [disk with { MountPath = single }] };
        }

        return new ProcessFacts(now, status with { Fault = node.Fault, Warnings = node.Warnings })
        {
            IsInSet = options.Plan.HasSet,
            DiskSetWarnings = node.DiskSetWarnings,
            KeepsAcceptingLosses = node.Local.KeepsAcceptingLosses,
            SharedDevices = [.. SharedDevices.Describe(node.Local.All)],
            Workers = node.Workers.ToReports(),
            Jobs = [.. node.Jobs.All.Select(j => (j.Record.Claim, JobHandlers.ToReport(j) with { Findings = [] }))],
            CertificateEnds =
            [
                .. view.Metrics.Observe("ambry.listeners.certificate.end"),
                .. view.Metrics.SeriesOf("ambry_network_certificate_end_seconds").Select(s => ("peer", (long)s.Sum())),
            ],
            UnreadableSecrets = view.Metrics.Observe("ambry.secrets.unreadable").Find(g => g.Tag == "false").Value,
            CorruptionAt = _corruption.At,
            RecordsDroppedAt = _droppedRecords.At,
            FlushFailedAt = _failedFlushes.At,
            MetadataFreeShare = hasOwnFolder ? (double)folder.FreeBytes / folder.TotalBytes : 1,
            Recent = _rings?.ToReport(now, TimeSpan.FromMinutes(5)).Points ?? [],
        };
    }

    private sealed record Rise(long Count, DateTimeOffset? At)
    {
        public Rise To(long count, DateTimeOffset now) => count > Count ? new Rise(count, now) : this;
    }
}
