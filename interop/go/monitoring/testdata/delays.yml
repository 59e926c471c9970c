# For `promtool test rules`.
rule_files: [../../../../dist/share/alerts.yml]
tests:
  - name: refusals and long delays go on
    interval: 1m
    input_series:
      - {series: 'etcd_server_has_leader{job="etcd", instance="refusing"}', values: '1x30'}
      - series: 'kvorum_admission_refused_total{job="etcd", instance="refusing", resource="memory"}'
        values: '0+5x30'
      - {series: 'etcd_server_has_leader{job="etcd", instance="delaying"}', values: '1x30'}
      - series: 'kvorum_admission_delayed_total{job="etcd", instance="delaying", resource="log"}'
        values: '0+100x30'
      - series: 'kvorum_admission_delay_seconds_total{job="etcd", instance="delaying", resource="log"}'
        values: '0+60x30'
    promql_expr_test:
      - expr: &fired count by (instance, resource) (count_over_time(ALERTS{alertname="KvorumClientsDelayed",
          alertstate="firing"}[30m]))
        eval_time: 30m
        exp_samples:
          - {labels: '{instance="refusing", resource="memory"}', value: 1}
          - {labels: '{instance="delaying", resource="log"}', value: 1}

  - name: a bulk load, one burst, an election and a long time without a leader
    interval: 1m
    input_series:
      - {series: 'etcd_server_has_leader{job="etcd", instance="bulk"}', values: '1x30'}
      - series: 'kvorum_admission_delayed_total{job="etcd", instance="bulk", resource="log"}'
        values: '0+1000000x30'
      - series: 'kvorum_admission_delay_seconds_total{job="etcd", instance="bulk", resource="log"}'
        values: '0+200000x30'
      - {series: 'etcd_server_has_leader{job="etcd", instance="burst"}', values: '1x30'}
      - series: 'kvorum_admission_refused_total{job="etcd", instance="burst", resource="log"}'
        values: '0x5 900x25'
      - {series: 'etcd_server_has_leader{job="etcd", instance="election"}', values: '1x30'}
      - series: 'kvorum_admission_delayed_total{job="etcd", instance="election", resource="log"}'
        values: '0x5 500x25'
      - series: 'kvorum_admission_delay_seconds_total{job="etcd", instance="election", resource="log"}'
        values: '0x5 1000x25'
      - {series: 'etcd_server_has_leader{job="etcd", instance="leaderless"}', values: '0x30'}
      - series: 'kvorum_admission_delayed_total{job="etcd", instance="leaderless", resource="log"}'
        values: '0+100x30'
      - series: 'kvorum_admission_delay_seconds_total{job="etcd", instance="leaderless", resource="log"}'
        values: '0+500x30'
    promql_expr_test:
      - expr: *fired
        eval_time: 30m
        exp_samples: []
