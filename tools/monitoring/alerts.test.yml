# Run with `promtool test rules alerts.test.yml`. Each test has series that must alert and similar ones that must not.
rule_files:
  - alerts.yml

tests:
  - interval: 1m
    input_series:
      - series: up{job="ambry",instance="a"}
        values: 0+0x90
      - series: up{job="ambry",instance="b"}
        values: 1 0 0 1+0x90
      - series: up{job="other"}
        values: 0+0x90
    alert_rule_test:
      - { alertname: AmbryProcessDown, eval_time: 4m, exp_alerts: [] }
      - alertname: AmbryProcessDown
        eval_time: 7m
        exp_alerts:
          - exp_labels: { severity: critical, job: ambry, instance: a }
            exp_annotations:
              summary: "a does not answer scrapes."

  - interval: 1m
    input_series:
      - series: ambry_unready{job="ambry",instance="a",cause="starting"}
        values: 1+0x4 0+0x80
      - series: ambry_unready{job="ambry",instance="a",cause="storage"}
        values: 0+0x4 1+0x80
      - series: ambry_unready{job="ambry",instance="b",cause="writes"}
        values: 1+0x90
    alert_rule_test:
      - { alertname: AmbryNotReady, eval_time: 9m, exp_alerts: [] }
      - alertname: AmbryNotReady
        eval_time: 12m
        exp_alerts:
          - exp_labels: { severity: warning, job: ambry, instance: a }
            exp_annotations:
              summary: "a is not ready."

  - interval: 1m
    input_series:
      - series: ambry_unready{job="ambry",instance="a",cause="writes"}
        values: 1+0x90
      - series: ambry_unready{job="ambry",instance="b",cause="writes"}
        values: 0+0x90
    alert_rule_test:
      - { alertname: AmbryUploadsRefused, eval_time: 1m, exp_alerts: [] }
      - alertname: AmbryUploadsRefused
        eval_time: 4m
        exp_alerts:
          - exp_labels: { severity: critical, job: ambry, instance: a, cause: writes }
            exp_annotations:
              summary: "a refuses uploads."

  - interval: 1m
    input_series:
      - series: ambry_metadata_shards_leaderless{job="ambry",instance="a"}
        values: 1+0x90
      - series: ambry_metadata_shards_leaderless{job="ambry",instance="b"}
        values: 2+0x90
      - series: ambry_metadata_shards_leaderless{job="ambry-2",instance="c"}
        values: 4+0x90
      - series: ambry_metadata_shards_leaderless{job="ambry-2",instance="d"}
        values: 0+0x90
    alert_rule_test:
      - { alertname: AmbryShardWithoutLeader, eval_time: 0m, exp_alerts: [] }
      - alertname: AmbryShardWithoutLeader
        eval_time: 3m
        exp_alerts:
          - exp_labels: { severity: critical, job: ambry }
            exp_annotations:
              summary: "Metadata shards of ambry have no leader."

  - interval: 1m
    input_series:
      - series: ambry_metadata_replication_lag{job="ambry",instance="a"}
        values: 20000+0x90
      - series: ambry_metadata_replication_lag{job="ambry",instance="b"}
        values: 50+0x90
    alert_rule_test:
      - { alertname: AmbryMetadataReplicaBehind, eval_time: 14m, exp_alerts: [] }
      - alertname: AmbryMetadataReplicaBehind
        eval_time: 17m
        exp_alerts:
          - exp_labels: { severity: warning, job: ambry, instance: a }
            exp_annotations:
              summary: "The metadata replica a is more than 10,000 log entries behind."

  - interval: 1m
    input_series:
      - series: ambry_metadata_fold_put_off_total{job="ambry",instance="a"}
        values: 0+1x90
      - series: ambry_metadata_fold_put_off_total{job="ambry",instance="b"}
        values: 0 1+0x90
    alert_rule_test:
      - { alertname: AmbryMetadataFlushFailing, eval_time: 14m, exp_alerts: [] }
      - alertname: AmbryMetadataFlushFailing
        eval_time: 17m
        exp_alerts:
          - exp_labels: { severity: critical, job: ambry, instance: a }
            exp_annotations:
              summary: "a cannot flush metadata to its disk."

  # One replica of the job "current" is cut off and sees no backups.
  - interval: 1m
    input_series:
      - series: ambry_backup_age_seconds{job="failing",instance="a"}
        values: 43000+60x90
      - series: ambry_backup_interval_seconds{job="failing",instance="a"}
        values: 21600+0x90
      - series: ambry_backup_age_seconds{job="current",instance="b"}
        values: 43000+60x90
      - series: ambry_backup_age_seconds{job="current",instance="c"}
        values: 21000+60x90
      - series: ambry_backup_interval_seconds{job="current",instance="c"}
        values: 21600+0x90
    alert_rule_test:
      - { alertname: AmbryMetadataBackupOld, eval_time: 62m, exp_alerts: [] }
      - alertname: AmbryMetadataBackupOld
        eval_time: 66m
        exp_alerts:
          - exp_labels: { severity: warning, job: failing }
            exp_annotations:
              summary: "The newest metadata backup of failing is more than two intervals old."

  - interval: 1m
    input_series:
      - series: ambry_secrets_unreadable{job="ambry",instance="a",accepted="false"}
        values: 2+0x90
      - series: ambry_secrets_unreadable{job="ambry",instance="b",accepted="false"}
        values: 0+0x90
      - series: ambry_secrets_unreadable{job="ambry",instance="b",accepted="true"}
        values: 2+0x90
    alert_rule_test:
      - { alertname: AmbrySecretsUnreadable, eval_time: 1m, exp_alerts: [] }
      - alertname: AmbrySecretsUnreadable
        eval_time: 4m
        exp_alerts:
          - exp_labels: { severity: critical, job: ambry, instance: a, accepted: "false" }
            exp_annotations:
              summary: "The key ring of a does not open all access keys and master keys."

  - interval: 1m
    input_series:
      - series: ambry_server_disk_state{job="ambry",instance="a",mount="d0",state="Failed"}
        values: 1+0x90
      - series: ambry_server_disk_state{job="ambry",instance="b",mount="d0",state="Healthy"}
        values: 1+0x90
      - series: ambry_server_disk_state{job="ambry",instance="b",mount="d0",state="Failed"}
        values: 0+0x90
    alert_rule_test:
      - { alertname: AmbryDiskUnhealthy, eval_time: 1m, exp_alerts: [] }
      - alertname: AmbryDiskUnhealthy
        eval_time: 4m
        exp_alerts:
          - exp_labels: { severity: critical, job: ambry, instance: a, mount: d0, state: Failed }
            exp_annotations:
              summary: "Disk d0 of a is Failed."

  - interval: 1m
    input_series:
      - series: ambry_server_disk_free_bytes{job="ambry",instance="a",mount="d0"}
        values: 9+0x90
      - series: ambry_server_disk_size_bytes{job="ambry",instance="a",mount="d0"}
        values: 100+0x90
      - series: ambry_server_disk_free_bytes{job="ambry",instance="b",mount="d0"}
        values: 11+0x90
      - series: ambry_server_disk_size_bytes{job="ambry",instance="b",mount="d0"}
        values: 100+0x90
    alert_rule_test:
      - { alertname: AmbryDiskAlmostFull, eval_time: 14m, exp_alerts: [] }
      - alertname: AmbryDiskAlmostFull
        eval_time: 17m
        exp_alerts:
          - exp_labels: { severity: warning, job: ambry, instance: a, mount: d0 }
            exp_annotations:
              summary: "Disk d0 of a has less than 10% free."

  - interval: 1m
    input_series:
      - series: ambry_server_partition_capacity_bytes{job="ambry",instance="a",partition="0"}
        values: 100+0x90
      - series: ambry_server_partition_used_bytes{job="ambry",instance="a",partition="0"}
        values: 80+0x90
      - series: ambry_server_partition_sealed{job="ambry",instance="a",partition="0"}
        values: 0+0x90
      - series: ambry_server_partition_capacity_bytes{job="ambry",instance="a",partition="1"}
        values: 100+0x90
      - series: ambry_server_partition_used_bytes{job="ambry",instance="a",partition="1"}
        values: 10+0x90
      - series: ambry_server_partition_sealed{job="ambry",instance="a",partition="1"}
        values: 1+0x90
      - series: ambry_server_partition_capacity_bytes{job="ambry-2",instance="c",partition="0"}
        values: 100+0x90
      - series: ambry_server_partition_used_bytes{job="ambry-2",instance="c",partition="0"}
        values: 80+0x90
      - series: ambry_server_partition_sealed{job="ambry-2",instance="c",partition="0"}
        values: 0+0x90
    alert_rule_test:
      - { alertname: AmbryPartitionsAlmostFull, eval_time: 29m, exp_alerts: [] }
      - alertname: AmbryPartitionsAlmostFull
        eval_time: 32m
        exp_alerts:
          - exp_labels: { severity: warning, job: ambry }
            exp_annotations:
              summary: "Less than 15% of the partition capacity of ambry is free and unsealed."

  - interval: 1m
    input_series:
      - series: ambry_replication_lag_time_seconds{job="ambry",instance="a"}
        values: 901+60x90
      - series: ambry_replication_lag_time_seconds{job="ambry",instance="b"}
        values: 5+0x90
    alert_rule_test:
      - { alertname: AmbryReplicationBehind, eval_time: 14m, exp_alerts: [] }
      - alertname: AmbryReplicationBehind
        eval_time: 17m
        exp_alerts:
          - exp_labels: { severity: warning, job: ambry, instance: a }
            exp_annotations:
              summary: "A replica on a has been behind a peer for more than 15 minutes."

  - interval: 1m
    input_series:
      - series: ambry_server_partition_gaps{job="ambry",instance="a",partition="3"}
        values: 2+0x90
      - series: ambry_server_partition_gaps{job="ambry",instance="b",partition="3"}
        values: 1+0x9 0+0x80
    alert_rule_test:
      - { alertname: AmbryBlobsMissing, eval_time: 29m, exp_alerts: [] }
      - alertname: AmbryBlobsMissing
        eval_time: 32m
        exp_alerts:
          - exp_labels: { severity: critical, job: ambry, instance: a }
            exp_annotations:
              summary: "a lacks blobs that no peer can supply."

  - interval: 1m
    input_series:
      - series: ambry_store_scrub_errors_total{job="ambry",instance="a",mount="d0"}
        values: 0 1+0x90
      - series: ambry_store_corrupt_blobs_total{job="ambry",instance="a",mount="d0"}
        values: 0 2+0x90
      - series: ambry_store_quarantines_total{job="ambry",instance="b",mount="d0"}
        values: 3+0x90
    alert_rule_test:
      - { alertname: AmbryDataCorrupt, eval_time: 0m, exp_alerts: [] }
      - alertname: AmbryDataCorrupt
        eval_time: 2m
        exp_alerts:
          - exp_labels: { severity: warning, job: ambry, instance: a, mount: d0 }
            exp_annotations:
              summary: "Corrupt data was found on disk d0 of a."

  - interval: 1m
    input_series:
      - series: ambry_gateway_request_duration_seconds_count{job="ambry",instance="a",status="200"}
        values: 0+90x90
      - series: ambry_gateway_request_duration_seconds_count{job="ambry",instance="a",status="503"}
        values: 0+10x90
      - series: ambry_gateway_request_duration_seconds_count{job="ambry",instance="b",status="404"}
        values: 0+50x90
      - series: ambry_gateway_request_duration_seconds_count{job="ambry",instance="b",status="501"}
        values: 0+50x90
      - series: ambry_gateway_request_duration_seconds_count{job="ambry",instance="b",status="500"}
        values: 0+1x90
    alert_rule_test:
      - { alertname: AmbryServerErrors, eval_time: 9m, exp_alerts: [] }
      - alertname: AmbryServerErrors
        eval_time: 12m
        exp_alerts:
          - exp_labels: { severity: critical, job: ambry, instance: a }
            exp_annotations:
              summary: "a fails more than 5% of S3 requests."

  - interval: 1m
    input_series:
      - series: ambry_gateway_request_duration_seconds_bucket{job="ambry",instance="a",operation="HeadObject",le="1"}
        values: 0+5x90
      - series: ambry_gateway_request_duration_seconds_bucket{job="ambry",instance="a",operation="HeadObject",le="5"}
        values: 0+10x90
      - series: ambry_gateway_request_duration_seconds_bucket{job="ambry",instance="a",operation="HeadObject",le="+Inf"}
        values: 0+10x90
      - series: ambry_gateway_request_duration_seconds_bucket{job="ambry",instance="b",operation="PutObject",le="1"}
        values: 0+5x90
      - series: ambry_gateway_request_duration_seconds_bucket{job="ambry",instance="b",operation="PutObject",le="5"}
        values: 0+10x90
      - series: ambry_gateway_request_duration_seconds_bucket{job="ambry",instance="b",operation="PutObject",le="+Inf"}
        values: 0+10x90
    alert_rule_test:
      - { alertname: AmbrySlowRequests, eval_time: 14m, exp_alerts: [] }
      - alertname: AmbrySlowRequests
        eval_time: 17m
        exp_alerts:
          - exp_labels: { severity: warning, job: ambry, instance: a }
            exp_annotations:
              summary: "a takes more than a second for one in ten HEAD and DELETE requests."

  - interval: 1m
    input_series:
      - series: ambry_network_certificate_end_seconds{job="ambry",instance="a"}
        values: 1123200+0x90
      - series: ambry_listeners_certificate_end_seconds{job="ambry",instance="a",listener="s3"}
        values: 1296000+0x90
    alert_rule_test:
      - { alertname: AmbryCertificateExpiring, eval_time: 9m, exp_alerts: [] }
      - alertname: AmbryCertificateExpiring
        eval_time: 12m
        exp_alerts:
          - exp_labels: { severity: warning, job: ambry, instance: a }
            exp_annotations:
              summary: "A certificate of a expires within 14 days."

  # One worker fails every ten minutes. The other fails for five minutes and recovers.
  - interval: 1m
    input_series:
      - series: ambry_worker_failures_total{job="ambry",instance="a",worker="compaction /d0"}
        values: 0x4 1x9 2x9 3x9 4x9 5x9
      - series: ambry_worker_failures_total{job="ambry",instance="a",worker="reclaim"}
        values: 0+60x5 300x50
    alert_rule_test:
      - { alertname: AmbryWorkerFailing, eval_time: 33m, exp_alerts: [] }
      - alertname: AmbryWorkerFailing
        eval_time: 40m
        exp_alerts:
          - exp_labels: { severity: warning, job: ambry, instance: a, worker: compaction /d0 }
            exp_annotations:
              summary: "The worker 'compaction /d0' of a keeps failing."

  - interval: 1m
    input_series:
      - series: ambry_tolerance{job="ambry",instance="a",domain="disk"}
        values: 1+0x19 0+0x70
      - series: ambry_tolerance_planned{job="ambry",instance="a",domain="disk"}
        values: 2+0x90
      - series: ambry_tolerance{job="ambry-single",instance="b",domain="disk"}
        values: 0+0x90
      - series: ambry_tolerance_planned{job="ambry-single",instance="b",domain="disk"}
        values: 0+0x90
      - series: ambry_disk_set{job="ambry-single",instance="b"}
        values: 0+0x90
      - series: ambry_tolerance{job="ambry-grown",instance="c",domain="disk"}
        values: 0+0x40 1+0x50
      - series: ambry_tolerance_planned{job="ambry-grown",instance="c",domain="disk"}
        values: 0+0x40 1+0x50
      - series: ambry_disk_set{job="ambry-grown",instance="c"}
        values: 1+0x90
      - series: ambry_tolerance{job="ambry-cut",instance="d",domain="disk"}
        values: -1+0x90
      - series: ambry_tolerance{job="ambry-cut",instance="e",domain="disk"}
        values: 1+0x90
      - series: ambry_tolerance_planned{job="ambry-cut",instance="e",domain="disk"}
        values: 1+0x90
    alert_rule_test:
      - { alertname: AmbryToleranceReduced, eval_time: 14m, exp_alerts: [] }
      - alertname: AmbryToleranceReduced
        eval_time: 17m
        exp_alerts:
          - exp_labels: { severity: warning, job: ambry, domain: disk }
            exp_annotations:
              summary: "ambry survives fewer disk failures than its layout allows."
      - alertname: AmbryNoDiskMayFail
        eval_time: 35m
        exp_alerts:
          - exp_labels: { severity: critical, job: ambry-grown }
            exp_annotations:
              summary: "The next disk failure makes a part of ambry-grown unavailable."
      - alertname: AmbryNoDiskMayFail
        eval_time: 55m
        exp_alerts:
          - exp_labels: { severity: critical, job: ambry }
            exp_annotations:
              summary: "The next disk failure makes a part of ambry unavailable."

  - interval: 1m
    input_series:
      - series: ambry_server_partition_capacity_bytes{job="ambry",instance="a"}
        values: 100+0x90
      - series: ambry_server_partition_used_bytes{job="ambry",instance="a"}
        values: 90+0x90
      - series: ambry_server_partition_sealed{job="ambry",instance="a"}
        values: 0+0x90
      - series: ambry_disk_set{job="ambry",instance="a"}
        values: 1+0x90
    alert_rule_test:
      - { alertname: AmbryPartitionsAlmostFull, eval_time: 60m, exp_alerts: [] }

  - interval: 1m
    input_series:
      - series: ambry_feed_lag_seconds{job="ambry",instance="a",target="hook"}
        values: 0+60x60
      - series: ambry_feed_denied_rules{job="ambry",instance="a"}
        values: 0+0x30 1+0x30
      - series: ambry_feed_set_aside{job="ambry",instance="a",target="hook"}
        values: 0+0x30 1+0x30
      - series: ambry_feed_backlog_fill{job="ambry",instance="a",target="hook"}
        values: 0+0.01x60
      - series: ambry_feed_deliveries_total{job="ambry",instance="a",target="hook",outcome="rejected"}
        values: 0+0x30 1+0x30
    alert_rule_test:
      - { alertname: AmbryTargetLags, eval_time: 15m, exp_alerts: [] }
      - { alertname: AmbryTargetNearOverrun, eval_time: 45m, exp_alerts: [] }
      - { alertname: AmbryTargetRejects, eval_time: 25m, exp_alerts: [] }
      - alertname: AmbryTargetLags
        eval_time: 25m
        exp_alerts:
          - exp_labels: { severity: warning, job: ambry, target: hook }
            exp_annotations:
              summary: "The target 'hook' of ambry is more than 15 minutes behind."
      - alertname: AmbryTargetNearOverrun
        eval_time: 55m
        exp_alerts:
          - exp_labels: { severity: critical, job: ambry, target: hook }
            exp_annotations:
              summary: "The backlog of the target 'hook' of ambry fills half the change feed."
      - alertname: AmbryTargetRejects
        eval_time: 35m
        exp_alerts:
          - exp_labels: { severity: warning, job: ambry, target: hook }
            exp_annotations:
              summary: "The target 'hook' of ambry has rejected events or versions."
      - { alertname: AmbryReplicationRulesDenied, eval_time: 40m, exp_alerts: [] }
      - alertname: AmbryReplicationRulesDenied
        eval_time: 50m
        exp_alerts:
          - exp_labels: { severity: warning, job: ambry }
            exp_annotations:
              summary: "Replication rules of ambry run although their authors may lack the rights."
      - { alertname: AmbryTargetItemsSetAside, eval_time: 40m, exp_alerts: [] }
      - alertname: AmbryTargetItemsSetAside
        eval_time: 50m
        exp_alerts:
          - exp_labels: { severity: warning, job: ambry, target: hook }
            exp_annotations:
              summary: "The target 'hook' of ambry lacks items that were set aside."

  - interval: 1m
    input_series:
      - series: ambry_site_at_risk_age_seconds{job="ambry",instance="a"}
        values: 0+60x30
      - series: ambry_site_faulty{job="ambry",instance="a",peer="west"}
        values: 1+0x30
      - series: ambry_site_failed{job="ambry",instance="a",peer="west"}
        values: 2+0x30
      - series: ambry_site_comparing{job="ambry",instance="a",peer="west"}
        values: 1+0x30
      - series: ambry_site_skipped{job="ambry",instance="a",peer="west"}
        values: 3+0x30
      - series: ambry_site_clock_skew_seconds{job="ambry",instance="a",peer="west"}
        values: -60+0x30
      - series: ambry_site_restoring{job="ambry",instance="a"}
        values: 1+0x30
    alert_rule_test:
      - { alertname: AmbrySiteChangesAtRisk, eval_time: 15m, exp_alerts: [] }
      - { alertname: AmbrySiteNotFollowed, eval_time: 4m, exp_alerts: [] }
      - { alertname: AmbrySiteVersionsFail, eval_time: 9m, exp_alerts: [] }
      - { alertname: AmbrySiteRestoring, eval_time: 9m, exp_alerts: [] }
      - alertname: AmbrySiteChangesAtRisk
        eval_time: 20m
        exp_alerts:
          - exp_labels: { severity: critical, job: ambry }
            exp_annotations:
              summary: "ambry has changes from more than 15 minutes ago that no other site has."
      - alertname: AmbrySiteNotFollowed
        eval_time: 20m
        exp_alerts:
          - exp_labels: { severity: warning, job: ambry, peer: west }
            exp_annotations:
              summary: "ambry cannot follow the site 'west'."
      - alertname: AmbrySiteVersionsFail
        eval_time: 20m
        exp_alerts:
          - exp_labels: { severity: warning, job: ambry, peer: west }
            exp_annotations:
              summary: "ambry cannot merge versions of the site 'west'."
      - alertname: AmbrySiteCopyIncomplete
        eval_time: 20m
        exp_alerts:
          - exp_labels: { severity: warning, job: ambry, peer: west }
            exp_annotations:
              summary: "ambry has not finished its comparison with the site 'west'."
      - alertname: AmbrySitesDiffer
        eval_time: 20m
        exp_alerts:
          - exp_labels: { severity: warning, job: ambry, peer: west }
            exp_annotations:
              summary: "ambry lacks versions, buckets or settings of the site 'west'."
      - alertname: AmbrySiteClockSkew
        eval_time: 20m
        exp_alerts:
          - exp_labels: { severity: warning, job: ambry, peer: west }
            exp_annotations:
              summary: "The clocks of ambry and the site 'west' differ."
      - alertname: AmbrySiteRestoring
        eval_time: 20m
        exp_alerts:
          - exp_labels: { severity: critical, job: ambry }
            exp_annotations:
              summary: "The restored site ambry still refuses writes."

  - name: an import alerts if its problems last
    interval: 1m
    input_series:
      - series: ambry_import_problems{job="ambry",instance="a"}
        values: 2+0x70
    alert_rule_test:
      - { alertname: AmbryImportHasProblems, eval_time: 59m, exp_alerts: [] }
      - alertname: AmbryImportHasProblems
        eval_time: 65m
        exp_alerts:
          - exp_labels: { severity: warning, job: ambry }
            exp_annotations:
              summary: "An import into ambry has problems."

  - name: a withheld copy alerts until its repair, and a planned move does not
    interval: 1m
    input_series:
      - series: ambry_audit_oldest_age_seconds{job="ambry",instance="a",state="missing"}
        values: 0+60x25 0x10
      - series: ambry_audit_oldest_age_seconds{job="ambry",instance="b",state="copying"}
        values: 90000+60x35
    alert_rule_test:
      - { alertname: AmbryBlobsUnderReplicated, eval_time: 19m, exp_alerts: [] }
      - alertname: AmbryBlobsUnderReplicated
        eval_time: 22m
        exp_alerts:
          - exp_labels: { severity: warning, job: ambry }
            exp_annotations:
              summary: "ambry has a blob older than 15 minutes with a missing, damaged or unknown copy."
      - { alertname: AmbryBlobsUnderReplicated, eval_time: 27m, exp_alerts: [] }

  - name: the content that only one site has grows past its limit
    interval: 1m
    input_series:
      - series: ambry_site_at_risk_size_bytes{job="ambry",instance="a"}
        values: 0+1073741824x30
    alert_rule_test:
      - { alertname: AmbrySiteBytesAtRisk, eval_time: 15m, exp_alerts: [] }
      - alertname: AmbrySiteBytesAtRisk
        eval_time: 17m
        exp_alerts:
          - exp_labels: { severity: warning, job: ambry }
            exp_annotations:
              summary: "ambry has more than 10 GiB that no other site has."

  - name: a backup of the whole store misses two intervals, and one without a schedule cannot
    interval: 1m
    input_series:
      - series: ambry_full_backup_age_seconds{job="ambry",instance="a",backup="nas"}
        values: 7000+60x90
      - series: ambry_full_backup_interval_seconds{job="ambry",instance="a",backup="nas"}
        values: 3600+0x90
      - series: ambry_full_backup_problems{job="ambry",instance="a",backup="nas"}
        values: 0+0x3 1+0x86
      - series: ambry_full_backup_age_seconds{job="ambry",instance="a",backup="manual"}
        values: 90000+60x90
      - series: ambry_full_backup_interval_seconds{job="ambry",instance="a",backup="manual"}
        values: 0+0x90
    alert_rule_test:
      - { alertname: AmbryFullBackupOld, eval_time: 12m, exp_alerts: [] }
      - alertname: AmbryFullBackupOld
        eval_time: 16m
        exp_alerts:
          - exp_labels: { severity: critical, job: ambry, backup: nas }
            exp_annotations:
              summary: "The backup nas of ambry has had no good run for two intervals."
      - alertname: AmbryFullBackupProblem
        eval_time: 66m
        exp_alerts:
          - exp_labels: { severity: warning, job: ambry, backup: nas }
            exp_annotations:
              summary: "The backup nas of ambry needs attention."

  - name: two gateways report the same lost keys
    interval: 1m
    input_series:
      - series: ambry_keys_lost{job="ambry",instance="a"}
        values: 0+0x4 3+0x4
      - series: ambry_keys_lost{job="ambry",instance="b"}
        values: 0+0x4 3+0x4
    alert_rule_test:
      - { alertname: AmbryKeysLost, eval_time: 4m, exp_alerts: [] }
      - alertname: AmbryKeysLost
        eval_time: 6m
        exp_alerts:
          - exp_labels: { severity: critical, job: ambry }
            exp_annotations:
              summary: "ambry has keys whose content is lost."

  - name: a scanner loses its engine
    interval: 1m
    input_series:
      - series: ambry_gateway_scanner_broken{job="ambry",scanner="av"}
        values: 0+0x9 1+0x9
    alert_rule_test:
      - { alertname: AmbryScannerBroken, eval_time: 5m, exp_alerts: [] }
      - alertname: AmbryScannerBroken
        eval_time: 11m
        exp_alerts:
          - exp_labels: { severity: warning, job: ambry, scanner: av }
            exp_annotations:
              summary: "The scanner 'av' of ambry passes the EICAR test file."

  - name: a scanner misses one upload, and findings are no fault
    interval: 1m
    input_series:
      - series: ambry_gateway_scans_total{job="ambry",scanner="av",outcome="Unavailable",action="accepted"}
        values: 0+0x9 1+0x20
      - series: ambry_gateway_scans_total{job="ambry",scanner="av",outcome="Rejected",action="refused"}
        values: 0+1x30
    alert_rule_test:
      - { alertname: AmbryScannerUnavailable, eval_time: 20m, exp_alerts: [] }
      - alertname: AmbryScannerUnavailable
        eval_time: 11m
        exp_alerts:
          - exp_labels: { severity: warning, job: ambry, scanner: av }
            exp_annotations:
              summary: "The scanner 'av' of ambry gave no verdict on an upload."
