# For `promtool test rules`.
rule_files: [../../../../dist/share/alerts.yml]
tests:
  - name: only a reload that keeps failing has an alert
    interval: 1m
    input_series:
      - {series: 'kvorum_reload_failed{job="etcd", instance="a", setting="client-crl-file"}', values: '0 1x19'}
      - {series: 'kvorum_reload_failed{job="etcd", instance="a", setting="cert-file"}', values: '0x13 1 1 0x4'}
    promql_expr_test:
      - expr: count by (alertname, setting) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="KvorumReloadFailed", setting="client-crl-file"}', value: 1}
