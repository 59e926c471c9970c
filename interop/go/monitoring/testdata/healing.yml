# For `promtool test rules`. The clock starts at 0, which as the time of a step means "never". So the steps come late.
rule_files: [../../../../dist/share/alerts.yml]
tests:
  - name: each step fires its alert, and the alert ends
    interval: 1m
    input_series:
      - series: 'kvorum_healing_last_step_timestamp_seconds{job="etcd", instance="a", step="hash_mismatch"}'
        values: 0x118 7140x80
      - series: 'kvorum_healing_last_step_timestamp_seconds{job="etcd", instance="a", step="waiting"}'
        values: 0x100 6060+60x19 7200x80
      - series: 'kvorum_healing_last_step_timestamp_seconds{job="etcd", instance="a", step="damage_found"}'
        values: 0x118 7140x80
      - series: 'kvorum_healing_last_step_timestamp_seconds{job="etcd", instance="a", step="data_deleted"}'
        values: 0x118 7140x80
      - series: 'kvorum_healing_last_step_timestamp_seconds{job="etcd", instance="a", step="member_removed"}'
        values: 0x118 7140x80
      - series: 'kvorum_healing_last_step_timestamp_seconds{job="etcd", instance="a", step="set_aside"}'
        values: 0x118 7140x80
      - series: 'kvorum_healing_last_step_timestamp_seconds{job="etcd", instance="a", step="founded"}'
        values: 0x118 7140x80
      - series: 'kvorum_healing_last_step_timestamp_seconds{job="etcd", instance="a", step="restored"}'
        values: 0x118 7140x80
      - series: 'kvorum_healing_last_step_timestamp_seconds{job="etcd", instance="a", step="pledged"}'
        values: 0x118 7140x80
      - series: 'kvorum_healing_last_step_timestamp_seconds{job="etcd", instance="a", step="successor_founded"}'
        values: 0x118 7140x80
      - series: 'kvorum_healing_last_step_timestamp_seconds{job="etcd", instance="a", step="command_followed"}'
        values: 0x118 7140x80
      - series: 'kvorum_healing_last_step_timestamp_seconds{job="etcd", instance="a", step="fenced"}'
        values: 0x118 7140x80
      - series: 'kvorum_healing_last_step_timestamp_seconds{job="etcd", instance="a", step="plan_ended"}'
        values: 0x118 7140x80
      - series: 'kvorum_healing_last_step_timestamp_seconds{job="etcd", instance="a", step="space_blocked"}'
        values: 0x118 7140x80
      - series: 'kvorum_healing_last_step_timestamp_seconds{job="etcd", instance="a", step="alarm_cleared"}'
        values: 0x118 7140x80
      - series: 'kvorum_healing_last_step_timestamp_seconds{job="etcd", instance="a", step="slow_leader"}'
        values: 0x118 7140x80
      - series: 'kvorum_healing_last_step_timestamp_seconds{job="etcd", instance="a", step="disabled"}'
        values: 0x100 6060+60x19 7200x80
      - series: 'kvorum_healing_last_step_timestamp_seconds{job="etcd", instance="a", step="joined"}'
        values: 0x118 7140x80
      - series: 'kvorum_healing_last_step_timestamp_seconds{job="etcd", instance="a", step="promoted"}'
        values: 0x118 7140x80
      - series: 'kvorum_healing_last_step_timestamp_seconds{job="etcd", instance="a", step="checksums_rebuilt"}'
        values: 0x118 7140x80
      - series: 'kvorum_healing_last_step_timestamp_seconds{job="etcd", instance="a", step="defragmented"}'
        values: 0x118 7140x80
      - series: 'kvorum_healing_last_step_timestamp_seconds{job="etcd", instance="a", step="compacted"}'
        values: 0x118 7140x80
    promql_expr_test:
      - expr: &firing count by (alertname, step) (ALERTS{alertstate="firing"})
        eval_time: 100m
        exp_samples: []
      - expr: *firing
        eval_time: 120m
        exp_samples:
          - {labels: '{alertname="KvorumHashMismatch", step="hash_mismatch"}', value: 1}
          - {labels: '{alertname="KvorumDataDeleted", step="data_deleted"}', value: 1}
          - {labels: '{alertname="KvorumMemberWaiting", step="waiting"}', value: 1}
          - {labels: '{alertname="KvorumDamageFound", step="damage_found"}', value: 1}
          - {labels: '{alertname="KvorumMemberReplaced", step="member_removed"}', value: 1}
          - {labels: '{alertname="KvorumMemberReplaced", step="set_aside"}', value: 1}
          - {labels: '{alertname="KvorumClusterFounded", step="founded"}', value: 1}
          - {labels: '{alertname="KvorumClusterRestored", step="restored"}', value: 1}
          - {labels: '{alertname="KvorumClusterCommand", step="pledged"}', value: 1}
          - {labels: '{alertname="KvorumClusterCommand", step="successor_founded"}', value: 1}
          - {labels: '{alertname="KvorumClusterCommand", step="command_followed"}', value: 1}
          - {labels: '{alertname="KvorumClusterCommand", step="fenced"}', value: 1}
          - {labels: '{alertname="KvorumClusterCommandFailed", step="plan_ended"}', value: 1}
          - {labels: '{alertname="KvorumSpaceBlocked", step="space_blocked"}', value: 1}
          - {labels: '{alertname="KvorumAlarmCleared", step="alarm_cleared"}', value: 1}
          - {labels: '{alertname="KvorumLeaderDiskSlow", step="slow_leader"}', value: 1}
          - {labels: '{alertname="KvorumSelfHealingOff", step="disabled"}', value: 1}
          - {labels: '{alertname="KvorumMemberJoined", step="joined"}', value: 1}
          - {labels: '{alertname="KvorumMemberJoined", step="promoted"}', value: 1}
          - {labels: '{alertname="KvorumChecksumsRebuilt", step="checksums_rebuilt"}', value: 1}
          - {labels: '{alertname="KvorumCompactedAtQuota", step="compacted"}', value: 1}
          - {labels: '{alertname="KvorumDefragmented", step="defragmented"}', value: 1}
      - expr: *firing
        eval_time: 180m
        exp_samples: []

  - name: an alert outlasts the restart of its member
    interval: 1m
    input_series:
      - series: 'kvorum_healing_last_step_timestamp_seconds{job="etcd", instance="a", step="damage_found"}'
        values: 0x100 6060 stale _ 0x30
    promql_expr_test:
      - expr: *firing
        eval_time: 120m
        exp_samples:
          - {labels: '{alertname="KvorumDamageFound", step="damage_found"}', value: 1}

  - name: a member heals within minutes
    interval: 1m
    input_series:
      - series: 'kvorum_healing_last_step_timestamp_seconds{job="etcd", instance="a", step="waiting"}'
        values: 0x100 6060 6120 6180x30
      - {series: 'kvorum_member_damaged{job="etcd", instance="a"}', values: 0x100 1 1 1 0x30}
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[30m])
        eval_time: 125m
        exp_samples: []

  - name: one member stays damaged, and another keeps old data
    interval: 1m
    input_series:
      - {series: 'kvorum_member_damaged{job="etcd", instance="a"}', values: 1x30}
      - {series: 'kvorum_member_damaged{job="etcd", instance="b"}', values: 0x30}
      - {series: 'kvorum_set_aside_directories{job="etcd", instance="a"}', values: 0x30}
      - {series: 'kvorum_set_aside_directories{job="etcd", instance="b"}', values: 1x30}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="KvorumMemberDamaged", instance="a"}', value: 1}
          - {labels: '{alertname="KvorumDataSetAside", instance="b"}', value: 1}
