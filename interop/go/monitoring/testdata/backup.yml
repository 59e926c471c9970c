# For `promtool test rules`.
rule_files: [../../../../dist/share/alerts.yml]
tests:
  - name: a cluster without a backup has no alert
    interval: 1m
    input_series:
      - series: 'etcd_server_is_leader{job="etcd", instance="a"}'
        values: '1x60'
      - series: 'process_start_time_seconds{job="etcd", instance="a"}'
        values: '0x60'
    promql_expr_test:
      - expr: &firing count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 50m
        exp_samples: []

  - name: a disconnected follower and one failure are no alert
    interval: 1m
    input_series:
      - series: 'etcd_server_is_leader{job="etcd", instance="a"}'
        values: '1x60'
      - series: 'etcd_server_is_leader{job="etcd", instance="b"}'
        values: '0x60'
      - series: 'kvorum_backup_lag_seconds{job="etcd", instance="a"}'
        values: '2x60'
      - series: 'kvorum_backup_lag_seconds{job="etcd", instance="b"}'
        values: '0+60x60'
      - series: 'kvorum_backup_last_snapshot_timestamp_seconds{job="etcd", instance="a"}'
        values: '0+60x60'
      - series: 'kvorum_backup_last_snapshot_timestamp_seconds{job="etcd", instance="b"}'
        values: '0x60'
      - series: 'kvorum_backup_snapshot_interval_seconds{job="etcd", instance="a"}'
        values: '60x60'
      - series: 'kvorum_backup_failures_total{job="etcd", instance="a"}'
        values: '0 1x59'
      - series: 'kvorum_backup_gaps_total{job="etcd", instance="a"}'
        values: '0x60'
      - series: 'process_start_time_seconds{job="etcd", instance="a"}'
        values: '0x60'
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 17m
        exp_samples: []
      - expr: *firing
        eval_time: 50m
        exp_samples: []

  - name: an outage is one alert, also with a new leader and a restarting follower
    interval: 1m
    input_series:
      - series: 'etcd_server_is_leader{job="etcd", instance="a"}'
        values: '1x4 0x30'
      - series: 'etcd_server_is_leader{job="etcd", instance="b"}'
        values: '0x4 1x30'
      - series: 'kvorum_backup_lag_seconds{job="etcd", instance="a"}'
        values: '0+60x20 2x10'
      - series: 'kvorum_backup_lag_seconds{job="etcd", instance="b"}'
        values: '0+60x20 2x10'
      - series: 'kvorum_backup_lag_seconds{job="etcd", instance="c"}'
        values: '5x30'
    promql_expr_test:
      - expr: *firing
        eval_time: 6m
        exp_samples: []
      - expr: *firing
        eval_time: 8m
        exp_samples: [{labels: '{alertname="KvorumBackupLagging"}', value: 1}]
      - expr: *firing
        eval_time: 22m
        exp_samples: []

  - name: the followers report a leader without a backup
    interval: 1m
    input_series:
      - series: 'etcd_server_is_leader{job="etcd", instance="a"}'
        values: '1x10'
      - series: 'kvorum_backup_lag_seconds{job="etcd", instance="b"}'
        values: '0+60x10'
      - series: 'kvorum_backup_lag_seconds{job="etcd", instance="c"}'
        values: '0+60x10'
    promql_expr_test:
      - expr: *firing
        eval_time: 8m
        exp_samples: [{labels: '{alertname="KvorumBackupLagging"}', value: 1}]

  - name: a snapshot is old after two intervals
    interval: 1m
    input_series:
      - series: 'kvorum_backup_last_snapshot_timestamp_seconds{job="etcd", instance="a"}'
        values: '60x160 9600x10'
      - series: 'kvorum_backup_last_snapshot_timestamp_seconds{job="etcd", instance="b"}'
        values: '60x160 9600x10'
      - series: 'kvorum_backup_snapshot_interval_seconds{job="etcd", instance="a"}'
        values: '3600x170'
      - series: 'kvorum_backup_snapshot_interval_seconds{job="etcd", instance="b"}'
        values: '3600x170'
    promql_expr_test:
      - expr: *firing
        eval_time: 145m
        exp_samples: []
      - expr: *firing
        eval_time: 155m
        exp_samples: [{labels: '{alertname="KvorumBackupSnapshotOld"}', value: 1}]
      - expr: *firing
        eval_time: 165m
        exp_samples: []

  - name: failures continue under a new leader
    interval: 1m
    input_series:
      - series: 'kvorum_backup_failures_total{job="etcd", instance="a"}'
        values: '0+1x10 10x30'
      - series: 'kvorum_backup_failures_total{job="etcd", instance="b"}'
        values: '0x10 1+1x10 11x20'
    promql_expr_test:
      - expr: *firing
        eval_time: 14m
        exp_samples: []
      - expr: *firing
        eval_time: 18m
        exp_samples: [{labels: '{alertname="KvorumBackupFailing"}', value: 1}]
      - expr: *firing
        eval_time: 35m
        exp_samples: []

  - name: a gap is reported for an hour
    interval: 1m
    input_series:
      - series: 'kvorum_backup_gaps_total{job="etcd", instance="a"}'
        values: '0x99 1x70'
      - series: 'process_start_time_seconds{job="etcd", instance="a"}'
        values: '0x170'
    promql_expr_test:
      - expr: *firing
        eval_time: 99m
        exp_samples: []
      - expr: *firing
        eval_time: 101m
        exp_samples: [{labels: '{alertname="KvorumBackupGap"}', value: 1}]
      - expr: *firing
        eval_time: 155m
        exp_samples: [{labels: '{alertname="KvorumBackupGap"}', value: 1}]
      - expr: *firing
        eval_time: 165m
        exp_samples: []

  - name: a gap before the first scrape is reported
    interval: 1m
    input_series:
      - series: 'kvorum_backup_gaps_total{job="etcd", instance="a"}'
        values: '_x100 1x70'
      - series: 'process_start_time_seconds{job="etcd", instance="a"}'
        values: '_x100 5990x70'
    promql_expr_test:
      - expr: *firing
        eval_time: 101m
        exp_samples: [{labels: '{alertname="KvorumBackupGap"}', value: 1}]
      - expr: *firing
        eval_time: 165m
        exp_samples: []

  - name: an empty cluster beside a backup with data is one alert
    interval: 1m
    input_series:
      - {series: 'kvorum_backup_not_restored{job="etcd", instance="a"}', values: 0x4 1x9 0x9}
      - {series: 'kvorum_backup_not_restored{job="etcd", instance="b"}', values: 0x4 1x9 0x9}
    promql_expr_test:
      - expr: *firing
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="KvorumBackupNotRestored"}', value: 1}
      - expr: *firing
        eval_time: 20m
        exp_samples: []
