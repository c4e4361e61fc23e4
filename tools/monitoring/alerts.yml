# Conditions that need an operator. docs/alerts.md is generated from the rules and their "Action" comments, whose links
# start in the folder docs.
groups:
  - name: ambry
    rules:
      - alert: AmbryProcessDown
        # Action: Start the process. If it runs, check the network and the token of the scrape job.
        expr: up{job=~"ambry.*"} == 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} does not answer scrapes."

      - alert: AmbryNotReady
        # Action: Run `ambryctl health` against that process: it prints the reason. See [the
        # causes](operations/troubleshooting.md#the-server-is-not-ready).
        expr: max by (job, instance) (ambry_unready{cause!="writes"}) == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is not ready."

      - alert: AmbryUploadsRefused
        # Action: Reads still work. Run `ambryctl status`, and bring back the disks or machines that it names, or [free
        # space](operations/space.md#the-disk-is-full). A cluster with its own map may also need more partitions.
        expr: ambry_unready{cause="writes"} == 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} refuses uploads."

      - alert: AmbryShardWithoutLeader
        # Action: Requests for some or all objects fail, because most copies of their metadata are away. Bring back the
        # disks or machines that `ambryctl status` names. If they are lost for good, [recover](operations/recover.md).
        expr: min by (job) (ambry_metadata_shards_leaderless) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Metadata shards of {{ $labels.job }} have no leader."

      - alert: AmbryMetadataReplicaBehind
        # Action: Check the disk, the network and the log of that process. `ambryctl mapping status` shows [the
        # replica's progress](operations/metadata.md#status).
        expr: ambry_metadata_replication_lag > 10000
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "The metadata replica {{ $labels.instance }} is more than 10,000 log entries behind."

      - alert: AmbryMetadataFlushFailing
        # Action: Free space in the data folder. If there is space, the log names a damaged file.
        expr: increase(ambry_metadata_fold_put_off_total[10m]) > 0
        for: 15m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} cannot flush metadata to its disk."

      - alert: AmbrySecretsUnreadable
        # Action: The access keys and master keys that the missing key has sealed do not work. [Add that key to the
        # ring](operations/missing-parts.md#recover).
        expr: ambry_secrets_unreadable{accepted="false"} > 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "The key ring of {{ $labels.instance }} does not open all access keys and master keys."

      - alert: AmbryMetadataBackupOld
        # Action: `ambryctl mapping backups list` prints the last failure. Remove its cause, and run `ambryctl mapping
        # backups take`.
        expr: min by (job) (ambry_backup_age_seconds) > 2 * max by (job) (ambry_backup_interval_seconds)
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "The newest metadata backup of {{ $labels.job }} is more than two intervals old."

      - alert: AmbryFullBackupOld
        # Action: A restore would lack all changes since the last good run. `ambryctl backup list` names the last
        # failure. Remove its cause, and [run the backup](operations/backup.md).
        expr: |
          min by (job, backup) (ambry_full_backup_age_seconds)
          > 2 * max by (job, backup) (ambry_full_backup_interval_seconds > 0)
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: "The backup {{ $labels.backup }} of {{ $labels.job }} has had no good run for two intervals."

      - alert: AmbryFullBackupProblem
        # Action: `ambryctl backup list` names the last failure and the damaged runs. Check that the target is mounted,
        # has space and accepts the keys.
        expr: max by (job, backup) (ambry_full_backup_problems) > 0
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "The backup {{ $labels.backup }} of {{ $labels.job }} needs attention."

      - alert: AmbryDiskUnhealthy
        # Action: Mount, free or replace the disk. See [the states of a disk](operations/disks.md#disk-states).
        expr: ambry_server_disk_state{state!="Healthy"} == 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "Disk {{ $labels.mount }} of {{ $labels.instance }} is {{ $labels.state }}."

      # A gateway that is cut off sees every disk as lost, so the best view counts.
      - alert: AmbryToleranceReduced
        # Action: [`ambryctl status`](operations/status.md#fault-tolerance) names the missing disks, and shows how much
        # is left to copy. Stop no other machine until the alert has ended.
        expr: max by (job, domain) (ambry_tolerance) < max by (job, domain) (ambry_tolerance_planned)
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} survives fewer {{ $labels.domain }} failures than its layout allows."

      - alert: AmbryNoDiskMayFail
        # Action: Bring back or replace the missing disks, and stop no other. A store that has one copy on purpose does
        # not raise this alert.
        expr: |
          max by (job) (ambry_tolerance{domain="disk"}) < 1
          and (max by (job) (ambry_tolerance_planned{domain="disk"}) > 0 or max by (job) (ambry_disk_set) == 1)
        for: 30m
        labels:
          severity: critical
        annotations:
          summary: "The next disk failure makes a part of {{ $labels.job }} unavailable."

      - alert: AmbryDiskAlmostFull
        # Action: Add disks, or delete objects. Deleted objects [keep their space for a while](operations/space.md);
        # `ambryctl compact` frees the space that is due.
        expr: ambry_server_disk_free_bytes / ambry_server_disk_size_bytes < 0.1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "Disk {{ $labels.mount }} of {{ $labels.instance }} has less than 10% free."

      - alert: AmbryPartitionsAlmostFull
        # Action: Run `ambryctl cluster add-partitions`. A disk set and a cluster from URLs add partitions by
        # themselves, and do not raise this alert.
        expr: |
          sum by (job) (
            (ambry_server_partition_capacity_bytes - ambry_server_partition_used_bytes)
            * (1 - ambry_server_partition_sealed)
          ) / sum by (job) (ambry_server_partition_capacity_bytes) < 0.15
          unless on (job) ambry_disk_set == 1
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "Less than 15% of the partition capacity of {{ $labels.job }} is free and unsealed."

      - alert: AmbryReplicationBehind
        # Action: `ambryctl cluster show` names the peer and the cause. Check the disks of both nodes, and the network
        # between them.
        expr: ambry_replication_lag_time_seconds > 900
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "A replica on {{ $labels.instance }} has been behind a peer for more than 15 minutes."

      - alert: AmbryBlobsUnderReplicated
        # Action: Some objects have fewer copies than planned. [`ambryctl
        # audit`](operations/verify.md#replication-audit) names the blobs and their disks.
        expr: max by (job) (ambry_audit_oldest_age_seconds{state!="copying"}) > 900
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} has a blob older than 15 minutes with a missing, damaged or unknown copy."

      - alert: AmbryBlobsMissing
        # Action: `ambryctl cluster show` lists the blobs. Bring back a disk that has them, and reuse no former disk
        # until then.
        expr: sum by (job, instance) (ambry_server_partition_gaps) > 0
        for: 30m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} lacks blobs that no peer can supply."

      - alert: AmbryKeysLost
        # Action: [`ambryctl mapping lost`](operations/verify.md#lost-keys) lists the objects. Bring back a former disk,
        # or restore the objects from a backup.
        expr: max by (job) (ambry_keys_lost) > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.job }} has keys whose content is lost."

      - alert: AmbryDataCorrupt
        # Action: Check the device, and then run `ambryctl verify cluster --content`. See
        # [damage](operations/troubleshooting.md#disk-space-and-damage).
        expr: |
          increase(ambry_store_corrupt_blobs_total[1h]) > 0
          or increase(ambry_store_scrub_errors_total[1h]) > 0
          or increase(ambry_store_quarantines_total[1h]) > 0
        labels:
          severity: warning
        annotations:
          summary: "Corrupt data was found on disk {{ $labels.mount }} of {{ $labels.instance }}."

      - alert: AmbryServerErrors
        # Action: Run `ambryctl status`, and read the log of that process. A 503 can also mean overload. See [the errors
        # of clients](operations/troubleshooting.md#clients-get-errors).
        expr: |
          sum by (job, instance) (rate(ambry_gateway_request_duration_seconds_count{status=~"5..",status!="501"}[5m]))
          / sum by (job, instance) (rate(ambry_gateway_request_duration_seconds_count[5m])) > 0.05
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} fails more than 5% of S3 requests."

      - alert: AmbrySlowRequests
        # Action: These requests need only the metadata store, so check the disks and processors of its replicas.
        expr: |
          histogram_quantile(0.9, sum by (job, instance, le) (
            rate(ambry_gateway_request_duration_seconds_bucket{operation=~"HeadObject|DeleteObject"}[5m])
          )) > 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} takes more than a second for one in ten HEAD and DELETE requests."

      - alert: AmbryCertificateExpiring
        # Action: Replace the certificate's files; no restart is needed. The label `listener` names the certificate.
        # Without that label, it is the one of `peerTls`.
        expr: |
          (ambry_listeners_certificate_end_seconds or ambry_network_certificate_end_seconds) - time() < 14 * 86400
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "A certificate of {{ $labels.instance }} expires within 14 days."

      # A worker may idle between its attempts, so the rule looks for failures in every quarter of an hour.
      - alert: AmbryWorkerFailing
        # Action: [`ambryctl workers`](operations/jobs.md#workers) shows the worker's last error. Remove the cause; the
        # worker tries again by itself.
        expr: increase(ambry_worker_failures_total[15m]) > 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "The worker '{{ $labels.worker }}' of {{ $labels.instance }} keeps failing."

      - alert: AmbryTargetLags
        # Action: [`ambryctl target list`](operations/targets.md) shows the target's fault.
        expr: max by (job, target) (ambry_feed_lag_seconds) > 900
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The target '{{ $labels.target }}' of {{ $labels.job }} is more than 15 minutes behind."

      - alert: AmbryTargetNearOverrun
        # Action: The target loses changes once the feed is full. Bring the target back, or raise
        # [`feed.bytesMax`](change-feed.md#retention).
        expr: max by (job, target) (ambry_feed_backlog_fill) > 0.5
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The backlog of the target '{{ $labels.target }}' of {{ $labels.job }} fills half the change feed."

      - alert: AmbryTargetRejects
        # Action: [`ambryctl target items`](operations/failed-items.md) names each rejected item with its cause.
        expr: sum by (job, target) (increase(ambry_feed_deliveries_total{outcome="rejected"}[1h])) > 0
        labels:
          severity: warning
        annotations:
          summary: "The target '{{ $labels.target }}' of {{ $labels.job }} has rejected events or versions."

      - alert: AmbryTargetItemsSetAside
        # Action: Remove the cause and [retry the items, or skip them](operations/failed-items.md).
        expr: max by (job, target) (ambry_feed_set_aside) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "The target '{{ $labels.target }}' of {{ $labels.job }} lacks items that were set aside."

      - alert: AmbryReplicationRulesDenied
        # Action: `ambryctl status` names the rules. [Confirm or remove each
        # rule](operations/delegated-work.md#stored-rules).
        expr: max by (job) (ambry_feed_denied_rules) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "Replication rules of {{ $labels.job }} run although their authors may lack the rights."

      - alert: AmbryScannerUnavailable
        # Action: Start the scanner, or check its address. [`ambryctl scan status`](upload-checks.md) shows the fault.
        # Until then, the scanner's buckets refuse uploads or accept them unchecked.
        expr: sum by (job, scanner) (increase(ambry_gateway_scans_total{outcome="Unavailable"}[5m])) > 0
        labels:
          severity: warning
        annotations:
          summary: "The scanner '{{ $labels.scanner }}' of {{ $labels.job }} gave no verdict on an upload."

      - alert: AmbryScannerBroken
        # Action: The scanner would also pass malware. [Check the scanner's engine and
        # signatures](upload-checks.md#tests).
        expr: max by (job, scanner) (ambry_gateway_scanner_broken) > 0
        labels:
          severity: warning
        annotations:
          summary: "The scanner '{{ $labels.scanner }}' of {{ $labels.job }} passes the EICAR test file."

      - alert: AmbrySiteChangesAtRisk
        # Action: The loss of this site would lose those changes. [Find out why the other sites do not pull
        # them](operations/site-recovery.md#a-peer-is-not-followed).
        expr: max by (job) (ambry_site_at_risk_age_seconds) > 900
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.job }} has changes from more than 15 minutes ago that no other site has."

      - alert: AmbrySiteBytesAtRisk
        # Action: [Check the other sites](operations/site-recovery.md#a-peer-is-not-followed), and the capacity of the
        # link.
        expr: max by (job) (ambry_site_at_risk_size_bytes) > 10 * 2^30
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} has more than 10 GiB that no other site has."

      - alert: AmbrySiteNotFollowed
        # Action: [Check that site and the link](operations/site-recovery.md#a-peer-is-not-followed), or [replace a lost
        # site](operations/site-recovery.md#a-lost-site).
        expr: max by (job, peer) (ambry_site_faulty) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} cannot follow the site '{{ $labels.peer }}'."

      - alert: AmbrySiteVersionsFail
        # Action: `ambryctl site status` names the versions. [Remove the cause, or give the versions
        # up](operations/site-recovery.md#failed-versions).
        expr: max by (job, peer) (ambry_site_failed) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} cannot merge versions of the site '{{ $labels.peer }}'."

      - alert: AmbrySiteCopyIncomplete
        # Action: A first copy or another comparison still runs. Wait, and [do not rely on that copy
        # yet](operations/site-recovery.md#the-first-copy).
        expr: max by (job, peer) (ambry_site_comparing) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} has not finished its comparison with the site '{{ $labels.peer }}'."

      - alert: AmbrySitesDiffer
        # Action: Versions were given up, or a bucket or setting cannot be copied. `ambryctl site status` names them.
        # [Remove the cause and retry](operations/site-recovery.md#failed-versions).
        expr: max by (job, peer) (ambry_site_skipped > 0 or ambry_site_notes > 0)
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} lacks versions, buckets or settings of the site '{{ $labels.peer }}'."

      - alert: AmbrySiteClockSkew
        # Action: [Correct the wrong clock](operations/site-recovery.md#a-wrong-clock). Until then, the earlier of two
        # concurrent writes may win.
        expr: max by (job, peer) (abs(ambry_site_clock_skew_seconds)) > 10
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The clocks of {{ $labels.job }} and the site '{{ $labels.peer }}' differ."

      - alert: AmbrySiteRestoring
        # Action: [A restored site needs every other site, and a primary](operations/site-recovery.md#a-restored-site).
        # Bring them back, or remove a site that is lost.
        expr: max by (job) (ambry_site_restoring) > 0
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: "The restored site {{ $labels.job }} still refuses writes."

      - alert: AmbryImportHasProblems
        # Action: Keep the import's source, and [read the report](operations/import.md#the-report).
        expr: max by (job) (ambry_import_problems) > 0
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "An import into {{ $labels.job }} has problems."
