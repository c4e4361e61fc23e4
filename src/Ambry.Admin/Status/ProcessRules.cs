using Ambry.Admin.Api;
using Ambry.Admin.Jobs;
using Ambry.Admin.Losses;
using Ambry.Admin.Undo;
using Ambry.ClusterMap;
using Ambry.ClusterMap.Status;
using static Ambry.Admin.Status.Findings;

namespace Ambry.Admin.Status;

/// <summary>The findings of one process, with the thresholds of tools/monitoring/alerts.yml. Pure.</summary>
internal static class ProcessRules
{
    public const string Serving = "serving";
    public const string CatchingUp = "catching up";
    public const string Down = "down";
    public const string SpacePage = "space.md#the-disk-is-full";
    public const string SpaceRemedy =
        "Add space, or delete objects. `ambryctl undo erase --all` frees their space at once, but ends all undo.";

    private const double FreeShareMin = 0.1;
    private const int LagSecondsMax = 900;
    private const int CertificateDaysMin = 14;
    private const double ErrorShareMax = 0.05;

    /// <summary>A few retried requests on an idle server are no outage.</summary>
    private const int ErrorsMin = 10;

    public static string StateOf(ReplicaStatus replica) => replica switch
    {
        { Fault: not null } => Down,
        { State: ReplicaState.Standby or ReplicaState.Leader } => Serving,
        { State: ReplicaState.Bootstrap } => CatchingUp,
        { State: ReplicaState.Inactive } => "leaving",
        _ => Down,
    };

    public static IEnumerable<StatusFinding> Check(ProcessFacts facts) =>
    [
        .. CheckCounters(facts),
        .. CheckFlags(facts),
        .. CheckCertificates(facts),
        .. CheckNode(facts.Status, facts.IsInSet),
        .. CheckJobs(facts),
        .. facts.Workers.Where(worker => worker.IsFailing).Select(worker => Attention(
            "worker",
            $"The last run of the worker '{worker.Name}' failed: {worker.LastError}",
            "Remove the cause; the worker tries again by itself. `ambryctl workers` shows its runs.",
            "jobs.md#workers")),
        .. facts.DiskSetWarnings.Select(warning => Attention(
            "diskSet",
            $"The server warns that {warning}",
            "Mount a missing disk, or an empty one in its place. Shared files must be equal on all disks.",
            "disk-sets.md#replace-a-disk")),
        .. facts.SharedDevices.Select(line => Attention(
            "sharedDevice",
            line,
            "Mount a disk of its own at each folder, one after another. The server refills it.",
            "disk-sets.md#replace-a-disk")),
        .. facts.Status.Warnings.Except(facts.DiskSetWarnings).Select(warning => Attention(
            "warning",
            $"The node warns that {warning}",
            "Give every process the cluster secret, and require it.",
            "peer-authentication.md")),
    ];

    /// <summary>The findings about one data node's disks and replicas.</summary>
    /// <param name="isInSet">The operator of a set has made no partitions, so its findings name the disk.</param>
    public static IEnumerable<StatusFinding> CheckNode(NodeStatus status, bool isInSet) =>
    [
        .. status.Disks.Select(CheckDisk).OfType<StatusFinding>(),
        .. CheckReplicas(status.Replicas, [.. status.Disks.Where(disk => disk.State == "full")], isInSet),
        .. CheckPeers(status.Replicas, isInSet),
    ];

    private static StatusFinding? CheckDisk(DiskStatus disk) => disk.State switch
    {
        "failed" or "readOnly" => Attention(
            "disk",
            $"The disk {disk.MountPath} {(disk.State == "failed" ? "has failed" : "refuses writes")}",
            "Check `dmesg` and the mount; a repaired disk is back within seconds. For a new disk, run "
                + "`ambryctl disk replace`.",
            "disks.md#replace-a-disk"),
        _ when (disk.State == "full" || disk.HasOnlyReserve) is var isFull
            && (isFull || disk.FreeBytes < disk.CapacityBytes * FreeShareMin) => Attention(
            "diskSpace",
            $"The disk {disk.MountPath} {(isFull ? "is full" : "has less than 10% free")}",
            disk.IsHeldBySnapshots ? VolumeRules.SnapshotRemedy : SpaceRemedy,
            disk.IsHeldBySnapshots ? VolumeRules.SnapshotPage : SpacePage),
        _ => null,
    };

    private static IEnumerable<StatusFinding> CheckReplicas(
        IReadOnlyList<ReplicaStatus> replicas, DiskStatus[] full, bool isInSet)
    {
        ILookup<string, ReplicaStatus> byState = replicas.ToLookup(StateOf);
        if (byState[Down].FirstOrDefault() is { } down)
        {
            yield return Attention(
                "replicaDown",
                (isInSet
                    ? $"The disk {down.MountPath} does not serve some of its data"
                    : $"The node does not serve {PartitionsOf(byState[Down])}") + $": {down.Fault ?? "out of service"}",
                "Check the disk and the node's log. `ambryctl cluster enable` starts a replica that was disabled.",
                "troubleshooting.md#the-server-is-not-ready");
        }

        if (full.FirstOrDefault(disk => byState[CatchingUp].Any(one => one.MountPath == disk.MountPath)) is { } small)
        {
            yield return Attention(
                "replicaCatchingUp",
                $"The disk {small.MountPath} is too small to finish copying "
                    + (isInSet ? "its data" : PartitionsOf(byState[CatchingUp])),
                "Waiting does not help. Replace it with a larger one, add disks, or delete objects.",
                "disk-sets.md#replace-a-disk");
        }
        else if (isInSet && byState[CatchingUp].FirstOrDefault() is { } filling)
        {
            yield return Attention(
                "replicaCatchingUp",
                $"The disk {filling.MountPath} is still copying its data from the other disks",
                "Keep all disks and machines running until it has finished. The status shows how much is left.",
                "disk-sets.md#replace-a-disk");
        }
        else if (byState.Contains(CatchingUp))
        {
            yield return Attention(
                "replicaCatchingUp",
                $"The node is still copying {PartitionsOf(byState[CatchingUp])} from its peers",
                "Keep the peers running until it has finished. `ambryctl cluster show` has the progress.",
                "troubleshooting.md#a-cluster-change-is-stuck");
        }

        if (replicas.Where(replica => replica.Gaps.Count > 0).ToList() is [_, ..] incomplete)
        {
            yield return Failing(
                "gaps",
                isInSet
                    ? $"The disk {incomplete[0].MountPath} lacks content of objects that no other disk has supplied"
                    : $"The node lacks blobs of {PartitionsOf(incomplete)} that no peer has supplied",
                "`ambryctl cluster show` lists them. Bring back a disk that has them. If none is left, run `ambryctl "
                    + "cluster give-up BLOB` for each, or `ambryctl undo erase` if you have dropped their keys.",
                "troubleshooting.md#a-cluster-change-is-stuck");
        }
    }

    private static IEnumerable<StatusFinding> CheckPeers(
        IReadOnlyList<ReplicaStatus> replicas, bool isInSet) => replicas
        .SelectMany(replica => replica.Peers, (replica, lag) => (Replica: replica, Lag: lag))
        .Where(pair => pair.Lag.Problem is not null || pair.Lag.LagSeconds > LagSecondsMax)
        .GroupBy(pair => pair.Lag.Peer)
        .Select(peer => BehindPeer(peer.First().Lag, [.. peer.Select(pair => pair.Replica)], isInSet) with
        {
            Peer = peer.Key,
        });

    private static StatusFinding BehindPeer(PeerLagStatus lag, ReplicaStatus[] replicas, bool isInSet) => Attention(
        "replication",
        (isInSet ? $"The copying to the disk {replicas[0].MountPath}" : $"Replication of {PartitionsOf(replicas)}")
            + $" from {lag.Peer} "
            + (lag.Problem is null ? "has been behind for more than 15 minutes" : $"is blocked: {lag.Problem}"),
        "Check the disks of both nodes and the network between them. `ambryctl cluster show` has the lag.",
        "troubleshooting.md#a-cluster-change-is-stuck");

    /// <summary>
    /// Only a finished run replaces a result. Lost objects matter for longer than a failure. The keys that undo has
    /// left out are no fault of the store.
    /// </summary>
    private static IEnumerable<StatusFinding> CheckJobs(ProcessFacts facts) => facts.Jobs
        .Where(entry => entry.Job.State is not (JobReport.Running or "cancelled"))
        .Where(entry => entry.Job is not { Kind: RestoreJob.Kind or EraseJob.Kind or DropJob.Kind, State: "found" })
        .Where(entry => !FullBackupJobs.IsRecorded(entry.Job))
        .GroupBy(entry => (entry.Job.Kind, entry.Claim), entry => entry.Job)
        .SelectMany(runs => runs.Take(1).Union(runs.Where(job => job.IsClean || job.State == "found").Take(1)))
        .Where(job => !job.IsClean && job.Line != ConsistencyJobs.NoBucket
            && facts.Now - job.EndedAt < TimeSpan.FromDays(job is { Kind: "verify", State: "found" } ? 7 : 1))
        .Select(job => Attention(
            "job",
            $"The job '{job.Kind}' {(job.State == "found" ? "found problems" : "did not finish")}: {job.Line}",
            $"Read its result with `ambryctl mapping job {job.Id}`, remove the cause and run it again.",
            "jobs.md#jobs"));

    private static IEnumerable<StatusFinding> CheckFlags(ProcessFacts facts)
    {
        if (facts.KeepsAcceptingLosses)
        {
            yield return Attention(
                "acceptLoss",
                "The last two starts had --accept-loss, so a missing or outdated part would not stop the next one",
                "Remove the flag from the command line, and restart.",
                "missing-parts.md#recover");
        }
    }

    private static IEnumerable<StatusFinding> CheckCertificates(ProcessFacts facts)
    {
        const string Remedy = "Replace its files; no restart is needed.";
        foreach ((string listener, long seconds) in facts.CertificateEnds.Distinct())
        {
            var end = DateTimeOffset.FromUnixTimeSeconds(seconds);
            string page = listener == "peer" ? "peer-authentication.md" : "clients.md#tls";
            if (end <= facts.Now)
            {
                yield return Failing("certificate", $"The {listener} certificate expired at {end:u}", Remedy, page);
            }
            else if (end < facts.Now.AddDays(CertificateDaysMin))
            {
                yield return Attention("certificate", $"The {listener} certificate expires at {end:u}", Remedy, page);
            }
        }
    }

    private static IEnumerable<StatusFinding> CheckCounters(ProcessFacts facts)
    {
        (long errors, long requests) = (facts.Recent.Sum(p => p.ServerErrors), facts.Recent.Sum(p => p.Requests));
        if (errors >= ErrorsMin && errors > requests * ErrorShareMax)
        {
            yield return Failing(
                "serverErrors",
                $"{errors} of {requests} S3 requests failed with a server error in the last five minutes",
                "Read the gateway's log; 503 can also mean overload.",
                "troubleshooting.md#clients-get-errors");
        }

        if (facts.UnreadableSecrets > 0)
        {
            yield return Failing(
                "secrets",
                $"The key ring does not open {facts.UnreadableSecrets} of the stored access keys and master keys",
                "Append the missing key to the ring.",
                "missing-parts.md#recover");
        }

        if (facts.Now - facts.CorruptionAt < TimeSpan.FromDays(1))
        {
            yield return Attention(
                "corruption",
                $"Stored data failed its checksum or could not be read at {facts.CorruptionAt:u}",
                "The log names the disk; check that device. `ambryctl verify cluster --content --admin HOST:PORT` "
                    + "reads all content of several disks, and `ambryctl verify FOLDER` that of a single one.",
                "troubleshooting.md#disk-space-and-damage");
        }

        if (facts.Now - facts.RecordsDroppedAt < TimeSpan.FromHours(1))
        {
            yield return Attention(
                "accessLog",
                $"The access log dropped records at {facts.RecordsDroppedAt:u}",
                "The log has the cause. Check the space, speed and permissions of `dataDir`.",
                "troubleshooting.md#disk-space-and-damage");
        }

        bool cannotFlush = facts.Now - facts.FlushFailedAt < TimeSpan.FromMinutes(5);
        if (cannotFlush || facts.MetadataFreeShare < FreeShareMin)
        {
            yield return Attention(
                "metadataDisk",
                cannotFlush ? "Metadata could not be flushed to its disk" : "The metadata disk has less than 10% free",
                "Free space in `dataDir`, and look for a damaged file in the log.",
                "troubleshooting.md#disk-space-and-damage");
        }
    }

    private static string PartitionsOf(IEnumerable<ReplicaStatus> replicas) =>
        Name("partition", replicas.Select(replica => replica.Partition));
}
