# Alerts for Prometheus's rule_files. A job with "etcd" in its name is one cluster, and its targets are the members.
# All but the last hold for members of etcd itself, too.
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
          summary: "No member of {{ $labels.job }} has a leader: nothing is written until most of them are back."
      - alert: EtcdMemberCutOff
        expr: etcd_server_has_leader{job=~".*etcd.*"} == 0 and on (job) etcd_server_has_leader == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has no leader while others have. Check its network and peer certificates."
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
          summary: "{{ $labels.instance }} refuses requests for want of memory. Give it more."
