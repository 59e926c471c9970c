# For `promtool test rules`: a sample a minute, and all that fires after twenty.
rule_files: [../../../../dist/share/alerts.yml]
tests:
  - name: one member is gone, another only restarts
    interval: 1m
    input_series:
      - {series: 'up{job="etcd", instance="a"}', values: 0x30}
      - {series: 'up{job="etcd", instance="b"}', values: 1x18 0 0 1}
      - {series: 'etcd_server_has_leader{job="etcd", instance="c"}', values: 1x30}
      - {series: 'up{job="other", instance="d"}', values: 0x30}
    promql_expr_test:
      - expr: &firing count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="EtcdMemberDown", instance="a"}', value: 1}

  - name: nobody leads
    interval: 1m
    input_series:
      - {series: 'up{job="etcd", instance="a"}', values: 1x30}
      - {series: 'etcd_server_has_leader{job="etcd", instance="a"}', values: 0x30}
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="EtcdClusterLeaderless"}', value: 1}

  - name: nobody is left to say so
    interval: 1m
    input_series:
      - {series: 'up{job="etcd", instance="a"}', values: 0x30}
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="EtcdClusterLeaderless"}', value: 1}
          - {labels: '{alertname="EtcdMemberDown", instance="a"}', value: 1}

  - name: one member has lost the others
    interval: 1m
    input_series:
      - {series: 'etcd_server_has_leader{job="etcd", instance="a"}', values: 0x30}
      - {series: 'etcd_server_has_leader{job="etcd", instance="b"}', values: 1x30}
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="EtcdMemberCutOff", instance="a"}', value: 1}

  - name: one link stays cut, and another fails for two minutes
    interval: 1m
    input_series:
      - {series: 'kvorum_peer_link_up{job="etcd", instance="a", Local="a", Remote="b"}', values: 0x30}
      - {series: 'kvorum_peer_link_up{job="etcd", instance="b", Local="b", Remote="a"}', values: 0x30}
      - {series: 'kvorum_peer_link_up{job="etcd", instance="a", Local="a", Remote="c"}', values: 1x30}
      - {series: 'kvorum_peer_link_up{job="etcd", instance="c", Local="c", Remote="a"}', values: 1x30}
      - {series: 'kvorum_peer_link_up{job="etcd", instance="b", Local="b", Remote="c"}', values: 1x30}
      - {series: 'kvorum_peer_link_up{job="etcd", instance="c", Local="c", Remote="b"}', values: 1x30}
      - {series: 'kvorum_peer_link_up{job="etcd", instance="c", Local="c", Remote="d"}', values: 1x18 0 0 1}
      - {series: 'kvorum_peer_link_up{job="etcd", instance="a", Local="a", Remote="d"}', values: 1x30}
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="KvorumLinkCut", instance="a"}', value: 1}
          - {labels: '{alertname="KvorumLinkCut", instance="b"}', value: 1}

  - name: the links of a member that is down or alone are not cut
    interval: 1m
    input_series:
      - {series: 'kvorum_peer_link_up{job="etcd", instance="a", Local="a", Remote="b"}', values: 0x30}
      - {series: 'kvorum_peer_link_up{job="etcd", instance="a", Local="a", Remote="c"}', values: 0x30}
      - {series: 'kvorum_peer_link_up{job="etcd", instance="b", Local="b", Remote="a"}', values: 0x30}
      - {series: 'kvorum_peer_link_up{job="etcd", instance="c", Local="c", Remote="a"}', values: 0x30}
      - {series: 'kvorum_peer_link_up{job="etcd", instance="b", Local="b", Remote="c"}', values: 1x30}
      - {series: 'kvorum_peer_link_up{job="etcd", instance="c", Local="c", Remote="b"}', values: 1x30}
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples: []

  - name: an election every minute
    interval: 1m
    input_series:
      - {series: 'etcd_server_leader_changes_seen_total{job="etcd", instance="a"}', values: 0+1x30}
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="EtcdLeaderUnsteady"}', value: 1}

  - name: three elections
    interval: 1m
    input_series:
      - {series: 'etcd_server_leader_changes_seen_total{job="etcd", instance="a"}', values: 1x15 2 3 4x10}
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples: []

  - name: a slow network
    interval: 1m
    input_series:
      - {series: 'etcd_network_peer_round_trip_time_seconds_bucket{job="etcd", instance="a", le="0.1024"}', values: 0+90x30}
      - {series: 'etcd_network_peer_round_trip_time_seconds_bucket{job="etcd", instance="a", le="0.4096"}', values: 0+100x30}
      - {series: 'etcd_network_peer_round_trip_time_seconds_bucket{job="etcd", instance="a", le="+Inf"}', values: 0+100x30}
      - {series: 'etcd_network_peer_round_trip_time_seconds_bucket{job="etcd", instance="b", le="0.1024"}', values: 0+100x30}
      - {series: 'etcd_network_peer_round_trip_time_seconds_bucket{job="etcd", instance="b", le="+Inf"}', values: 0+100x30}
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="EtcdPeersSlow", instance="a"}', value: 1}

  - name: an alarm
    interval: 1m
    input_series:
      - {series: 'etcd_debugging_server_alarms{job="etcd", instance="a", alarm_type="CORRUPT"}', values: 1x30}
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="EtcdAlarmRaised"}', value: 1}

  - name: a db fills up
    interval: 1m
    input_series:
      - {series: 'etcd_mvcc_db_total_size_in_bytes{job="etcd", instance="a"}', values: 81x30}
      - {series: 'etcd_server_quota_backend_bytes{job="etcd", instance="a"}', values: 100x30}
      - {series: 'etcd_mvcc_db_total_size_in_bytes{job="etcd", instance="b"}', values: 79x30}
      - {series: 'etcd_server_quota_backend_bytes{job="etcd", instance="b"}', values: 100x30}
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="EtcdQuotaNear", instance="a"}', value: 1}

  - name: a slow disk
    interval: 1m
    input_series:
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="etcd", instance="a", le="0.128"}', values: 0+90x30}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="etcd", instance="a", le="0.512"}', values: 0+100x30}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="etcd", instance="a", le="+Inf"}', values: 0+100x30}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="etcd", instance="b", le="0.128"}', values: 0+100x30}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="etcd", instance="b", le="+Inf"}', values: 0+100x30}
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="EtcdLogSyncsSlow", instance="a"}', value: 1}

  - name: one member fails its clients, another has careless ones
    interval: 1m
    input_series:
      - {series: 'grpc_server_handled_total{job="etcd", instance="a", grpc_type="unary", grpc_code="OK"}', values: 0+90x30}
      - {series: 'grpc_server_handled_total{job="etcd", instance="a", grpc_type="unary", grpc_code="Unavailable"}', values: 0+10x30}
      - {series: 'grpc_server_handled_total{job="etcd", instance="b", grpc_type="unary", grpc_code="NotFound"}', values: 0+10x30}
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="EtcdRequestsFailing", instance="a"}', value: 1}

  - name: many connections
    interval: 1m
    input_series:
      - {series: 'process_open_fds{job="etcd", instance="a"}', values: 81x30}
      - {series: 'process_max_fds{job="etcd", instance="a"}', values: 100x30}
      - {series: 'process_open_fds{job="etcd", instance="b"}', values: 79x30}
      - {series: 'process_max_fds{job="etcd", instance="b"}', values: 100x30}
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="EtcdFileDescriptorsShort", instance="a"}', value: 1}

  - name: one member is short of memory, another once was
    interval: 1m
    input_series:
      - {series: 'kvorum_memory_budget_refusals_total{job="etcd", instance="a"}', values: 0x15 1x15}
      - {series: 'kvorum_memory_budget_refusals_total{job="etcd", instance="b"}', values: 0 9x30}
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="KvorumMemoryShort", instance="a"}', value: 1}
