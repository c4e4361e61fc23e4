# Conditions that need an operator; docs/monitoring.md has the action for each.
groups:
  - name: ambry
    rules:
      - alert: AmbryProcessDown
        expr: up{job=~"ambry.*"} == 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} does not answer scrapes."

      - alert: AmbryNotReady
        expr: max by (job, instance) (ambry_unready{cause!="writes"}) == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is not ready."

      - alert: AmbryUploadsRefused
        expr: ambry_unready{cause="writes"} == 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} refuses uploads."

      - alert: AmbryShardWithoutLeader
        expr: min by (job) (ambry_metadata_shards_leaderless) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Metadata shards of {{ $labels.job }} have no leader."

      - alert: AmbryMetadataReplicaBehind
        expr: ambry_metadata_replication_lag > 10000
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "The metadata replica {{ $labels.instance }} is more than 10,000 log entries behind."

      - alert: AmbryMetadataFlushFailing
        expr: increase(ambry_metadata_fold_put_off_total[10m]) > 0
        for: 15m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} cannot flush metadata to its disk."

      - alert: AmbrySecretsUnreadable
        expr: ambry_secrets_unreadable{accepted="false"} > 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "The key ring of {{ $labels.instance }} does not open all access keys and master keys."

      - alert: AmbryMetadataBackupOld
        expr: min by (job) (ambry_backup_age_seconds) > 2 * max by (job) (ambry_backup_interval_seconds)
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "The newest metadata backup of {{ $labels.job }} is more than two intervals old."

      - alert: AmbryFullBackupOld
        expr: |
          min by (job, backup) (ambry_full_backup_age_seconds)
          > 2 * max by (job, backup) (ambry_full_backup_interval_seconds > 0)
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: "The backup {{ $labels.backup }} of {{ $labels.job }} has had no good run for two intervals."

      - alert: AmbryFullBackupProblem
        expr: max by (job, backup) (ambry_full_backup_problems) > 0
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "The backup {{ $labels.backup }} of {{ $labels.job }} needs attention."

      - alert: AmbryDiskUnhealthy
        expr: ambry_server_disk_state{state!="Healthy"} == 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "Disk {{ $labels.mount }} of {{ $labels.instance }} is {{ $labels.state }}."

      # A gateway that is cut off sees every disk as lost, so the best view counts.
      - alert: AmbryToleranceReduced
        expr: max by (job, domain) (ambry_tolerance) < max by (job, domain) (ambry_tolerance_planned)
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} survives fewer {{ $labels.domain }} failures than its layout allows."

      - alert: AmbryNoDiskMayFail
        expr: |
          max by (job) (ambry_tolerance{domain="disk"}) < 1
          and (max by (job) (ambry_tolerance_planned{domain="disk"}) > 0 or max by (job) (ambry_disk_set) == 1)
        for: 30m
        labels:
          severity: critical
        annotations:
          summary: "The next disk failure makes a part of {{ $labels.job }} unavailable."

      - alert: AmbryDiskAlmostFull
        expr: ambry_server_disk_free_bytes / ambry_server_disk_size_bytes < 0.1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "Disk {{ $labels.mount }} of {{ $labels.instance }} has less than 10% free."

      - alert: AmbryPartitionsAlmostFull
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
        expr: ambry_replication_lag_time_seconds > 900
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "A replica on {{ $labels.instance }} has been behind a peer for more than 15 minutes."

      - alert: AmbryBlobsUnderReplicated
        expr: max by (job) (ambry_audit_oldest_age_seconds{state!="copying"}) > 900
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} has a blob older than 15 minutes with a missing, damaged or unknown copy."

      - alert: AmbryBlobsMissing
        expr: sum by (job, instance) (ambry_server_partition_gaps) > 0
        for: 30m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} lacks blobs that no peer can supply."

      - alert: AmbryKeysLost
        expr: max by (job) (ambry_keys_lost) > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.job }} has keys whose content is lost."

      - alert: AmbryDataCorrupt
        expr: |
          increase(ambry_store_corrupt_blobs_total[1h]) > 0
          or increase(ambry_store_scrub_errors_total[1h]) > 0
          or increase(ambry_store_quarantines_total[1h]) > 0
        labels:
          severity: warning
        annotations:
          summary: "Corrupt data was found on disk {{ $labels.mount }} of {{ $labels.instance }}."

      - alert: AmbryServerErrors
        expr: |
          sum by (job, instance) (rate(ambry_gateway_request_duration_seconds_count{status=~"5..",status!="501"}[5m]))
          / sum by (job, instance) (rate(ambry_gateway_request_duration_seconds_count[5m])) > 0.05
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} fails more than 5% of S3 requests."

      - alert: AmbrySlowRequests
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
        expr: |
          (ambry_listeners_certificate_end_seconds or ambry_network_certificate_end_seconds) - time() < 14 * 86400
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "A certificate of {{ $labels.instance }} expires within 14 days."

      # A worker may idle between its attempts, so the rule looks for failures in every quarter of an hour.
      - alert: AmbryWorkerFailing
        expr: increase(ambry_worker_failures_total[15m]) > 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "The worker '{{ $labels.worker }}' of {{ $labels.instance }} keeps failing."

      - alert: AmbryTargetLags
        expr: max by (job, target) (ambry_feed_lag_seconds) > 900
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The target '{{ $labels.target }}' of {{ $labels.job }} is more than 15 minutes behind."

      - alert: AmbryTargetNearOverrun
        expr: max by (job, target) (ambry_feed_backlog_fill) > 0.5
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The backlog of the target '{{ $labels.target }}' of {{ $labels.job }} fills half the change feed."

      - alert: AmbryTargetRejects
        expr: sum by (job, target) (increase(ambry_feed_deliveries_total{outcome="rejected"}[1h])) > 0
        labels:
          severity: warning
        annotations:
          summary: "The target '{{ $labels.target }}' of {{ $labels.job }} has rejected events or versions."

      - alert: AmbryTargetItemsSetAside
        expr: max by (job, target) (ambry_feed_set_aside) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "The target '{{ $labels.target }}' of {{ $labels.job }} lacks items that were set aside."

      - alert: AmbryReplicationRulesDenied
        expr: max by (job) (ambry_feed_denied_rules) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "Replication rules of {{ $labels.job }} run although their authors may lack the rights."

      - alert: AmbryScannerUnavailable
        expr: sum by (job, scanner) (increase(ambry_gateway_scans_total{outcome="Unavailable"}[5m])) > 0
        labels:
          severity: warning
        annotations:
          summary: "The scanner '{{ $labels.scanner }}' of {{ $labels.job }} gave no verdict on an upload."

      - alert: AmbryScannerBroken
        expr: max by (job, scanner) (ambry_gateway_scanner_broken) > 0
        labels:
          severity: warning
        annotations:
          summary: "The scanner '{{ $labels.scanner }}' of {{ $labels.job }} passes the EICAR test file."

      - alert: AmbrySiteChangesAtRisk
        expr: max by (job) (ambry_site_at_risk_age_seconds) > 900
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.job }} has changes from more than 15 minutes ago that no other site has."

      - alert: AmbrySiteBytesAtRisk
        expr: max by (job) (ambry_site_at_risk_size_bytes) > 10 * 2^30
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} has more than 10 GiB that no other site has."

      - alert: AmbrySiteNotFollowed
        expr: max by (job, peer) (ambry_site_faulty) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} cannot follow the site '{{ $labels.peer }}'."

      - alert: AmbrySiteVersionsFail
        expr: max by (job, peer) (ambry_site_failed) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} cannot merge versions of the site '{{ $labels.peer }}'."

      - alert: AmbrySiteCopyIncomplete
        expr: max by (job, peer) (ambry_site_comparing) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} has not finished its comparison with the site '{{ $labels.peer }}'."

      - alert: AmbrySitesDiffer
        expr: max by (job, peer) (ambry_site_skipped > 0 or ambry_site_notes > 0)
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} lacks versions, buckets or settings of the site '{{ $labels.peer }}'."

      - alert: AmbrySiteClockSkew
        expr: max by (job, peer) (abs(ambry_site_clock_skew_seconds)) > 10
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The clocks of {{ $labels.job }} and the site '{{ $labels.peer }}' differ."

      - alert: AmbrySiteRestoring
        expr: max by (job) (ambry_site_restoring) > 0
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: "The restored site {{ $labels.job }} still refuses writes."

      - alert: AmbryImportHasProblems
        expr: max by (job) (ambry_import_problems) > 0
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "An import into {{ $labels.job }} has problems."
