# Alerts for Prometheus's rule_files. A job with "etcd" in its name is one cluster, and its targets are the members.
# The alerts whose names begin with Etcd also work for members that run etcd.
groups:
  - name: etcd-consensus
    rules:
      - alert: EtcdMemberDown
        expr: up{job=~".*etcd.*"} == 0
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not answer. Start it, or remove it and add another."
      - alert: EtcdClusterLeaderless
        # Counting who is up would count learners, and members that cannot reach each other.
        expr: count by (job) (up{job=~".*etcd.*"}) unless on (job) etcd_server_has_leader == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No member of {{ $labels.job }} has a leader: nothing is written. Run `etcdctl doctor`."
      - alert: EtcdMemberCutOff
        expr: etcd_server_has_leader{job=~".*etcd.*"} == 0 and on (job) etcd_server_has_leader == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has no leader while others have. Check its network and peer certificates."
      - alert: KvorumLinkCut
        # Both ends have another link that works, so neither is down or cut off from all members.
        expr: >-
          kvorum_peer_link_up{job=~".*etcd.*"} == 0
          and on (job, Remote) kvorum_peer_link_up == 1
          and on (job, Local) kvorum_peer_link_up == 1
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot reach member {{ $labels.Remote }}, which runs. Run `etcdctl doctor`."
      - alert: EtcdLeaderUnsteady
        # A rolling restart of three members may cost three elections.
        expr: max by (job) (increase(etcd_server_leader_changes_seen_total{job=~".*etcd.*"}[15m])) > 4
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} keeps electing: disks or network are too slow for --election-timeout."
      - alert: EtcdPeersSlow
        expr: histogram_quantile(0.99, rate(etcd_network_peer_round_trip_time_seconds_bucket{job=~".*etcd.*"}[5m])) > 0.2
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Round trips from {{ $labels.instance }} to member {{ $labels.To }} take over 200 ms."

  - name: etcd-storage
    rules:
      - alert: EtcdAlarmRaised
        expr: max by (job, alarm_type) (etcd_debugging_server_alarms{job=~".*etcd.*"}) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }} refuses writes until the alarm {{ $labels.alarm_type }} is disarmed."
      - alert: EtcdQuotaNear
        expr: etcd_mvcc_db_total_size_in_bytes{job=~".*etcd.*"} / etcd_server_quota_backend_bytes > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The db of {{ $labels.instance }} is over 80% of its quota. Compact and defragment, or raise it."
      - alert: EtcdLogSyncsSlow
        expr: histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket{job=~".*etcd.*"}[5m])) > 0.25
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Syncs of the log on {{ $labels.instance }} take over 250 ms, and writes wait for them."

  - name: etcd-requests
    rules:
      - alert: EtcdRequestsFailing
        # Not the codes that a client brings on itself, nor streams, which end as Unavailable at every restart.
        expr: >-
          sum by (job, instance) (rate(grpc_server_handled_total{job=~".*etcd.*", grpc_type="unary",
            grpc_code=~"Unavailable|DeadlineExceeded|ResourceExhausted|Internal|DataLoss"}[5m]))
          / sum by (job, instance) (rate(grpc_server_handled_total{job=~".*etcd.*", grpc_type="unary"}[5m])) > 0.05
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} fails over 5% of its requests."
      - alert: EtcdFileDescriptorsShort
        expr: process_open_fds{job=~".*etcd.*"} / process_max_fds > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} will soon take no more connections. Raise LimitNOFILE."
      - alert: KvorumMemoryShort
        expr: increase(kvorum_memory_budget_refusals_total{job=~".*etcd.*"}[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} refuses requests for lack of memory. Raise its memory limit."
      - alert: KvorumClientsDelayed
        # A bulk load waits, too, but not for long. One burst or one election leaves the rates before `for` has passed.
        expr: >-
          (rate(kvorum_admission_refused_total{job=~".*etcd.*"}[5m]) > 0
            or rate(kvorum_admission_delay_seconds_total{job=~".*etcd.*"}[5m])
              / rate(kvorum_admission_delayed_total[5m]) > 0.5)
          and on (job, instance) min_over_time(etcd_server_has_leader[5m]) == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ $labels.instance }} keeps delaying or refusing a client for {{ $labels.resource }}. Run `etcdctl top`.

  # These rules read the time of a step, because a counter starts again when its member restarts. max_over_time keeps
  # that time across the restart. A member repeats a step that describes a lasting condition every minute.
  - name: kvorum-healing
    rules:
      - alert: KvorumMemberDamaged
        expr: kvorum_member_damaged{job=~".*etcd.*"} == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has damaged data and serves no clients. Replace its data."
      - alert: KvorumHashMismatch
        expr: >-
          time() - max_over_time(kvorum_healing_last_step_timestamp_seconds{job=~".*etcd.*",
            step="hash_mismatch"}[15m]) < 15 * 60
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} found that members hold different data. Its log names the keys."
      - alert: KvorumDataDeleted
        expr: >-
          time() - max_over_time(kvorum_healing_last_step_timestamp_seconds{job=~".*etcd.*",
            step="data_deleted"}[3m]) < 3 * 60
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} runs on deleted files. Save a snapshot before you stop it."
      - alert: KvorumMemberWaiting
        expr: >-
          time() - max_over_time(kvorum_healing_last_step_timestamp_seconds{job=~".*etcd.*",
            step="waiting"}[3m]) < 3 * 60
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot enter its cluster. Its log says what to do."
      - alert: KvorumDamageFound
        expr: >-
          time() - max_over_time(kvorum_healing_last_step_timestamp_seconds{job=~".*etcd.*",
            step="damage_found"}[60m]) < 60 * 60
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} found damage in its data. Check its disk and memory."
      - alert: KvorumMemberReplaced
        expr: >-
          time() - max_over_time(kvorum_healing_last_step_timestamp_seconds{job=~".*etcd.*",
            step=~"member_removed|set_aside"}[60m]) < 60 * 60
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} took part in replacing a member ({{ $labels.step }}). Find the cause."
      - alert: KvorumDataSetAside
        expr: kvorum_set_aside_directories{job=~".*etcd.*"} > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} keeps old data in set-aside/. Delete it when you no longer need it."
      - alert: KvorumClusterFounded
        expr: >-
          time() - max_over_time(kvorum_healing_last_step_timestamp_seconds{job=~".*etcd.*",
            step="founded"}[60m]) < 60 * 60
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} founded an empty cluster. If that is unexpected, restore a backup."
      - alert: KvorumClusterRestored
        expr: >-
          time() - max_over_time(kvorum_healing_last_step_timestamp_seconds{job=~".*etcd.*",
            step="restored"}[60m]) < 60 * 60
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} restored the backup, because all members were empty. Find the cause."
      - alert: KvorumClusterCommand
        expr: >-
          time() - max_over_time(kvorum_healing_last_step_timestamp_seconds{job=~".*etcd.*",
            step=~"pledged|successor_founded|command_followed|fenced"}[60m]) < 60 * 60
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} took part in `etcdctl cluster` ({{ $labels.step }}). Check who has run it."
      - alert: KvorumClusterCommandFailed
        expr: >-
          time() - max_over_time(kvorum_healing_last_step_timestamp_seconds{job=~".*etcd.*",
            step="plan_ended"}[60m]) < 60 * 60
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} gave up a restore or a recovery. Its log says why."
      - alert: KvorumSpaceBlocked
        expr: >-
          time() - max_over_time(kvorum_healing_last_step_timestamp_seconds{job=~".*etcd.*",
            step="space_blocked"}[5m]) < 5 * 60
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot defragment or clear NOSPACE. Its log says what to do."
      - alert: KvorumAlarmCleared
        expr: >-
          time() - max_over_time(kvorum_healing_last_step_timestamp_seconds{job=~".*etcd.*",
            step="alarm_cleared"}[60m]) < 60 * 60
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} refused writes until it cleared an alarm. Find the cause."
      - alert: KvorumLeaderDiskSlow
        expr: >-
          time() - max_over_time(kvorum_healing_last_step_timestamp_seconds{job=~".*etcd.*",
            step="slow_leader"}[60m]) < 60 * 60
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} gave leadership away because its disk is slow. Its log names the disk."
      - alert: KvorumSelfHealingOff
        expr: >-
          time() - max_over_time(kvorum_healing_last_step_timestamp_seconds{job=~".*etcd.*",
            step="disabled"}[3m]) < 3 * 60
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Self-healing is off on {{ $labels.instance }}. Its log names the member that lacks it."
      - alert: KvorumMemberJoined
        expr: >-
          time() - max_over_time(kvorum_healing_last_step_timestamp_seconds{job=~".*etcd.*",
            step=~"joined|promoted"}[15m]) < 15 * 60
        labels: {severity: info}
        annotations:
          summary: "A new member is entering {{ $labels.job }} ({{ $labels.step }})."
      - alert: KvorumChecksumsRebuilt
        expr: >-
          time() - max_over_time(kvorum_healing_last_step_timestamp_seconds{job=~".*etcd.*",
            step="checksums_rebuilt"}[15m]) < 15 * 60
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.instance }} rebuilt its checksums. They do not show earlier damage."
      - alert: KvorumCompactedAtQuota
        expr: >-
          time() - max_over_time(kvorum_healing_last_step_timestamp_seconds{job=~".*etcd.*",
            step="compacted"}[15m]) < 15 * 60
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.job }} was full, and compacted its history."
      - alert: KvorumDefragmented
        expr: >-
          time() - max_over_time(kvorum_healing_last_step_timestamp_seconds{job=~".*etcd.*",
            step="defragmented"}[15m]) < 15 * 60
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.instance }} defragmented its database."

  # Only members with TLS or --auth-identity-file have this metric.
  - name: kvorum-security
    rules:
      - alert: KvorumReloadFailed
        expr: kvorum_reload_failed{job=~".*etcd.*"} == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot reload {{ $labels.setting }}, and keeps the old content. Run etcdctl doctor."

  # Only members with --quota-file have these metrics.
  - name: kvorum-quotas
    rules:
      - alert: KvorumPrefixQuotaNear
        expr: >-
          max by (job, prefix) (
            kvorum_quota_used_bytes{job=~".*etcd.*"} / kvorum_quota_limit_bytes > 0.8
            or kvorum_quota_used_keys{job=~".*etcd.*"} / kvorum_quota_limit_keys > 0.8)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            The prefix "{{ $labels.prefix }}" of {{ $labels.job }} takes {{ $value | humanizePercentage }} of its quota.
      - alert: KvorumPrefixQuotaRefusing
        expr: sum by (job, prefix) (increase(kvorum_quota_refusals_total{job=~".*etcd.*"}[5m])) > 0
        labels: {severity: warning}
        annotations:
          summary: 'The quota of "{{ $labels.prefix }}" in {{ $labels.job }} refuses writes. Run `etcdctl du`.'
      - alert: KvorumQuotaFileInvalid
        expr: kvorum_quota_file_invalid{job=~".*etcd.*"} == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot reload its quota file, and would not start again. Read its log."

  # Only members with --backup-url have these metrics.
  - name: kvorum-backup
    rules:
      - alert: KvorumBackupLagging
        # The leader's value counts, if there is one. The value of a follower also grows while it is disconnected.
        expr: >-
          (max by (job) (kvorum_backup_lag_seconds{job=~".*etcd.*"} and on (job, instance) etcd_server_is_leader == 1)
            or max by (job) (kvorum_backup_lag_seconds{job=~".*etcd.*"})) > 60
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "The backup of {{ $labels.job }} is {{ $value | humanizeDuration }} behind. Read the leader's log."
      - alert: KvorumBackupNotRestored
        expr: max by (job) (kvorum_backup_not_restored{job=~".*etcd.*"}) == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }} began empty, but its backup holds earlier data. Restore that, or delete it."
      - alert: KvorumBackupSnapshotOld
        expr: >-
          time() - max by (job) (kvorum_backup_last_snapshot_timestamp_seconds{job=~".*etcd.*"})
            > 2 * max by (job) (kvorum_backup_snapshot_interval_seconds)
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "The backup of {{ $labels.job }} has no recent snapshot. Read the leader's log."
      - alert: KvorumBackupFailing
        expr: sum by (job) (increase(kvorum_backup_failures_total{job=~".*etcd.*"}[10m])) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Operations on the backup store of {{ $labels.job }} keep failing. Read the members' logs."
      - alert: KvorumBackupGap
        # increase() misses a gap that a member records between its start and the first scrape.
        expr: >-
          count by (job) (increase(kvorum_backup_gaps_total{job=~".*etcd.*"}[60m]) > 0
            or (kvorum_backup_gaps_total{job=~".*etcd.*"} > 0
              and on (job, instance) time() - process_start_time_seconds < 60 * 60))
        labels: {severity: warning}
        annotations:
          summary: "The backup of {{ $labels.job }} has a gap. `etcdutl backup list` shows what can be restored."
