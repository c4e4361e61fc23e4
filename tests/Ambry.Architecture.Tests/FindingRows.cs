namespace Ambry.Architecture.Tests;

/// <summary>The sentences of docs/operations/findings.md, by subject. Links start in that page's folder.</summary>
internal static class FindingRows
{
    private const string AskSite = "[Check that site and the link](site-recovery.md#a-peer-is-not-followed).";

    private static readonly FindingRow[] Disks =
    [
        new("diskSet",
            "A disk of a set is missing or out of service, or the disks have different key rings.",
            "[Mount the disk again, or an empty one in its place](disk-sets.md#replace-a-disk). Make the file `keys` "
            + "equal on all disks."),
        new("nodeUnreachable",
            "A disk, a machine or another node does not answer in time.",
            "Start the machine, mount the disk, or repair the network. [Replace](resize.md#replace-a-node-or-machine) "
            + "a machine that is lost."),
        new("disk",
            "A disk has failed, or refuses writes.",
            "Check `dmesg` and the mount. A repaired disk is back within seconds; otherwise "
            + "[replace it](disks.md#replace-a-disk)."),
        new("degraded",
            "Copies are missing or lack recent writes, and no other finding explains it.",
            "Wait before you stop a machine. If the finding stays, look for a slow or full disk."),
        new("unprotected",
            "The loss of one more disk of a set would lose data.",
            "Bring back the missing disks, and give each folder a disk of its own. After a growth, wait."),
        new("sharedDevice",
            "Several folders of a set are on one device, and would fail together.",
            "[Mount a disk of its own](disk-sets.md#replace-a-disk) at each folder, one after another."),
        new("mirrorDiffers",
            "The devices of a btrfs mirror differ in a file without checksums.",
            "[Replace the device that was absent](disks.md#btrfs), and restart the server."),
        new("notReady",
            "A process is starting, or cannot serve. It is `failing` for the process that you asked.",
            "`ambryctl health` prints [the cause](troubleshooting.md#the-server-is-not-ready)."),
        new("nodeUnknown",
            "A node answers without a report, as earlier releases do, so its disks are not checked.",
            "Finish [the upgrade](upgrade.md)."),
        new("maintenance",
            "An operator has taken a node or a disk out of service.",
            "[End the maintenance](resize.md#maintenance) when the work is done."),
        new("joining",
            "New disks or a new machine wait to be used.",
            "Run [`ambryctl cluster add` or `replace`](resize.md#grow-a-disk-set)."),
        new("changeBlocked",
            "A growth, a retirement or a conversion cannot go on.",
            "[Remove the cause](troubleshooting.md#a-cluster-change-is-stuck) that the finding names. The change then "
            + "continues by itself."),
    ];

    private static readonly FindingRow[] Space =
    [
        new("diskSpace",
            "A disk is full, or has less than 10% free.",
            "[Add space, or delete objects](space.md#the-disk-is-full). If [snapshots](space.md#snapshots) hold the "
            + "space, delete them."),
        new("metadataDisk",
            "The disk of the metadata has less than 10% free, or a flush failed in the last five minutes.",
            "Free space in the data folder, and look for a damaged file in the log."),
        new("partitionSpace",
            "Less than 15% of the capacity of the partitions is free. A disk set has no such finding.",
            "[Add partitions](resize.md#grow), or delete objects and run `ambryctl compact`."),
        new("fastDiskFull",
            "Metadata or other files fill a fast disk, so new data goes to the slow disks.",
            "Remove other programs' files, or use [a larger fast disk](tiers.md#limits)."),
        new("tierLimit",
            "The slow disks are at their limit of cooled partitions, so new data bypasses the fast disks.",
            "Delete old objects. [Flush less often, raise `tier.after`](tiers.md#limits), or use larger fast disks."),
    ];

    private static readonly FindingRow[] Objects =
    [
        new("keysLost",
            "Objects are still listed, but their content is lost.",
            "[`ambryctl mapping lost`](verify.md#lost-keys) lists them. Bring back a former disk, or drop them and "
            + "restore them from a backup. At a site, run `ambryctl site repair` and delete nothing."),
        new("keysUnavailable",
            "The content of objects was not found, and may be on disks that do not answer.",
            "Bring back the disks that the other findings name. The check repeats by itself."),
        new("keysUnchecked",
            "The objects are [being checked](verify.md#the-automatic-check) after a restore or a refill.",
            "Wait for the result, and keep former disks and other copies until then."),
        new("partitionDown",
            "Some objects cannot be read: no copy of their partition serves, or too few of its fragments.",
            "Bring back the disks that the other findings name. If they are gone, [recover](recover.md)."),
        new("lastReplica",
            "Some objects have only one of three or more copies left in service.",
            "Bring back the disks that the other findings name, and stop no other."),
        new("mirrorReadOnly",
            "One half of a mirror has [started alone](mirror.md#one-half-starts-alone), and refuses writes.",
            "Mount the other disk. If it is lost for good, run `ambryctl disk promote`."),
        new("mirrorDiverged",
            "Each half of a mirror has taken writes without the other.",
            "Keep both disks, and [merge their objects](mirror.md#the-halves-have-diverged)."),
        new("mirrorCatchingUp",
            "One half of a mirror is copying what it has missed, so only the other has every write.",
            "Wait, and keep both disks mounted."),
        new("gaps",
            "A disk lacks content that no other disk has supplied.",
            "`ambryctl cluster show` lists the blobs. Bring back a disk that has them, or "
            + "[give them up](troubleshooting.md#a-cluster-change-is-stuck)."),
        new("replicaDown",
            "A disk does not serve some of its data.",
            "Check the disk and the log. `ambryctl cluster enable` starts a replica that an operator has disabled."),
        new("replicaCatchingUp",
            "A disk is still being filled from the others, or is too small to finish.",
            "Keep the other disks running, and wait. [Replace](disk-sets.md#replace-a-disk) a disk that is too small."),
        new("replication",
            "The copying from another disk is blocked, or has been behind for more than 15 minutes.",
            "Check both disks and the network between them. `ambryctl cluster show` has the lag."),
        new("corruption",
            "Stored data has failed its checksum or could not be read in the last day, since the process started.",
            "The log names the disk; check that device. Then read all content with "
            + "[`ambryctl verify cluster --content`](verify.md#compare-replicas), or on a single disk with "
            + "`ambryctl verify FOLDER`."),
        new("formerWrites",
            "Disks that returned after a recovery had taken writes of their own meanwhile.",
            "[Repeat the changes that did not return](copies.md#a-former-majority), and delete the named file."),
    ];

    private static readonly FindingRow[] Metadata =
    [
        new("noLeader",
            "Requests for some or all objects fail, because a shard of the metadata has no leader.",
            "An election takes seconds. If the finding stays, bring back the missing disks or machines. If they are "
            + "gone, [recover](recover.md)."),
        new("metadataReplica",
            "A copy of the metadata is not ready, or is more than 10,000 log entries behind.",
            "Check its disk, network and log. `ambryctl mapping status` has [its progress](metadata.md#status)."),
        new("metadataUnknown",
            "The copies of the metadata did not report their state in time.",
            "Ask again. Then run `ambryctl mapping status` against a process that has a copy."),
        new("twoMembers",
            "A cluster with its own map has exactly two metadata replicas, so the loss of either one stops it.",
            "[Add a third](metadata.md#grow-from-one-replica-to-three)."),
        new("backup",
            "The newest automatic backup of the metadata is more than two intervals old.",
            "`ambryctl mapping backups list` prints the last failure. Remove its cause, and "
            + "[take a backup](backup.md#automatic-backups)."),
        new("fullBackup",
            "A backup of the whole store has had no good run for two intervals, has damaged runs or an unreadable "
            + "state, or has a target that is full, unmounted or refuses it.",
            "`ambryctl backup list` names the cause. Remove it, and [run the backup](backup.md), or repeat a failed "
            + "`verify`."),
    ];

    private static readonly FindingRow[] Security =
    [
        new("secrets",
            "The key ring does not open all stored access keys and master keys.",
            "[Append the missing key to the ring](missing-parts.md#recover)."),
        new("certificate",
            "A certificate expires within 14 days. It is `failing` once the certificate has expired.",
            "[Replace the certificate's files](clients.md#tls). No restart is needed."),
        new("warning",
            "A node serves other nodes without authentication.",
            "[Give every process the cluster secret](peer-authentication.md), and require it."),
        new("acceptLoss",
            "The last two starts had `--accept-loss`, so a missing part would not stop the next start.",
            "Remove the flag from the command line, and restart."),
        new("peopleSuspended",
            "The LDAP directory has [lost many people at once](../ldap.md#people-who-leave), and their keys are "
            + "suspended.",
            "If they have not left, repair the directory or the lookup account's rights. Their keys then resume."),
        new("claimUnknown",
            "A person's OIDC token had [too many groups](../oidc.md#external-users) to name them, so that person's "
            + "keys keep unconfirmed policies.",
            "Let the provider send only the application's groups, and let the person sign in. Or lock the person out."),
        new("rolePolicy",
            "An OIDC client admits nobody, because its role policy does not exist.",
            "Create the policy, or correct [the provider's settings](../oidc.md#settings)."),
        new("openRole",
            "Every customer of a public OIDC provider can assume a role.",
            "[Add a condition on `sub`](../sessions.md#oidc) to the role's trust policy."),
    ];

    private static readonly FindingRow[] Work =
    [
        new("serverErrors",
            "More than 5% of the S3 requests of the last five minutes, and at least ten, had a server error.",
            "Read the server's log. A 503 can also mean [overload](troubleshooting.md#clients-get-errors)."),
        new("accessLog",
            "The access log dropped records in the last hour.",
            "The server's log has the cause. Check the space, speed and permissions of the data folder."),
        new("notChecked",
            "A check of the status failed, or did not end within 10 seconds. Its problems do not show.",
            "Ask again. If the finding stays, look for a slow disk and read the log."),
        new("worker",
            "The last run of a [background worker](jobs.md#workers) failed.",
            "Remove the cause that the finding names. The worker tries again by itself."),
        new("job",
            "The latest run of a [job](jobs.md#jobs) failed, was interrupted or found problems in the last day. The "
            + "problems of a verify stay for seven days.",
            "Read the job's result, remove the cause, and run the job again."),
        new("import",
            "An import or a restore from a backup has problems or is not finished. It is `failing` for objects that "
            + "release 0.4.0 misread and that [the repair](minio-repair.md) could not mend.",
            "Keep the source, and [read the report](import.md#the-report)."),
        new("move",
            "A setting or rule that came from MinIO waits for your decision.",
            "Review `ambryctl import status`, and [confirm the move](minio-settings.md#confirm-the-move)."),
        new("inventory",
            "The last report of an [inventory](../inventory.md) has failed.",
            "Remove the cause, and run `ambryctl inventory run`. The server also tries again within an hour."),
        new("targetItems",
            "A target has not taken some events or versions.",
            "Remove the cause and [retry the items, or skip them](failed-items.md)."),
        new("unsentEvents",
            "A notification rule names only [events that are never sent](targets.md#events-that-are-never-sent).",
            "Remove the rule. The access log has the reads."),
        new("replicationRights",
            "A replication rule keeps running, although its author may lack the rights for it.",
            "[Confirm or remove the rule](delegated-work.md#stored-rules)."),
        new("scannerBroken",
            "A scanner of uploads fails [its test](../upload-checks.md#tests). It is `failing` if the scanner "
            + "therefore counts as unavailable.",
            "Check the scanner's engine, signatures and limits, and run `ambryctl scan status`."),
        new("scannerUnavailable",
            "A scanner does not answer, so its buckets refuse uploads or accept them unchecked.",
            "Start the scanner, or check its address."),
        new("scannerMissing",
            "A bucket names a scanner that this gateway does not have.",
            "[Start every gateway with that scanner](site-recovery.md#a-missing-scanner), or run `ambryctl scan "
            + "disable`."),
    ];

    private static readonly FindingRow[] Sites =
    [
        new("sitePeer",
            "This site cannot follow another one: that site does not answer, this one is full, or it was restored "
            + "from too old a backup.",
            $"{AskSite} If this site is full, [add space](site-recovery.md#a-full-site)."),
        new("siteAtRisk", "No other site has confirmed changes that are more than 15 minutes old.", AskSite),
        new("siteBehind", "This site lacks changes that another site has had for over a minute.", AskSite),
        new("sitePeerBehind",
            "Another site lacks changes of this one.",
            "Run `ambryctl site status` at that site."),
        new("siteFirstCopy",
            "This new site has not yet copied all data of its group.",
            "[Wait](site-recovery.md#the-first-copy). Until then, do not promote it or remove another site."),
        new("siteComparing",
            "A comparison with another site is not complete, so one of the two may lack any version.",
            "Wait, and do not rely on that copy yet."),
        new("siteFailed",
            "This site cannot merge some versions of another site.",
            "[Remove the cause, or give the versions up](site-recovery.md#failed-versions)."),
        new("siteSkipped",
            "This site lacks versions that an operator has given up.",
            "Remove the cause, or delete the versions at the other site. Then run `ambryctl site retry`."),
        new("siteBuckets",
            "Buckets or settings differ between two sites.",
            "Follow [the notes](site-recovery.md#buckets-that-differ) of `ambryctl site status`."),
        new("siteClock",
            "The clocks of two sites differ, so the earlier of two concurrent writes may win.",
            "[Correct the wrong clock](site-recovery.md#a-wrong-clock)."),
        new("siteRestoring",
            "This site was restored or rolled back, and refuses writes.",
            "[Wait until it has compared itself with every other site](site-recovery.md#a-restored-site). Remove a "
            + "site that is lost."),
        new("sitePeerRestoring",
            "Another site was restored or rolled back, and has not caught up.",
            "Run `ambryctl site status` at that site."),
        new("sitePromotion",
            "The primary site was restored, rolled back or removed, so buckets and users cannot be changed.",
            "[Promote another site](site-recovery.md#a-restored-primary)."),
        new("siteRemoved",
            "This site was removed from its group. It refuses writes, and its data is no longer updated.",
            "Send its clients to another site, [copy the changes at risk](site-recovery.md#a-removed-site), and stop "
            + "it."),
    ];

    public static IReadOnlyList<(string Subject, FindingRow[] Rows)> All =>
    [
        ("Disks and machines", Disks), ("Space", Space), ("Objects and their copies", Objects),
        ("Metadata and backups", Metadata), ("Keys and access", Security), ("Requests and background work", Work),
        ("Sites", Sites),
    ];
}

internal sealed record FindingRow(string Kind, string Meaning, string Remedy);
