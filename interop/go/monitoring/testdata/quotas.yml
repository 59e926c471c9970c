# For `promtool test rules`.
rule_files: [../../../../dist/share/alerts.yml]
tests:
  - name: only the prefixes near a limit or with refusals have an alert
    interval: 1m
    input_series:
      - {series: 'kvorum_quota_used_bytes{job="etcd", instance="a", prefix="/bytes/"}', values: '90x20'}
      - {series: 'kvorum_quota_limit_bytes{job="etcd", instance="a", prefix="/bytes/"}', values: '100x20'}
      - {series: 'kvorum_quota_used_keys{job="etcd", instance="a", prefix="/bytes/"}', values: '9x20'}
      - {series: 'kvorum_quota_refusals_total{job="etcd", instance="a", prefix="/bytes/"}', values: '3x20'}
      - {series: 'kvorum_quota_used_bytes{job="etcd", instance="a", prefix="/keys/"}', values: '10x20'}
      - {series: 'kvorum_quota_limit_bytes{job="etcd", instance="a", prefix="/keys/"}', values: '100x20'}
      - {series: 'kvorum_quota_used_keys{job="etcd", instance="a", prefix="/keys/"}', values: '10x20'}
      - {series: 'kvorum_quota_limit_keys{job="etcd", instance="a", prefix="/keys/"}', values: '10x20'}
      - {series: 'kvorum_quota_refusals_total{job="etcd", instance="a", prefix="/keys/"}', values: '0+1x20'}
      - {series: 'kvorum_quota_used_keys{job="etcd", instance="a", prefix="/room/"}', values: '7x20'}
      - {series: 'kvorum_quota_limit_keys{job="etcd", instance="a", prefix="/room/"}', values: '10x20'}
      - {series: 'kvorum_quota_file_invalid{job="etcd", instance="a"}', values: '0x20'}
    promql_expr_test:
      - expr: &firing count by (alertname, prefix) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="KvorumPrefixQuotaNear", prefix="/bytes/"}', value: 1}
          - {labels: '{alertname="KvorumPrefixQuotaNear", prefix="/keys/"}', value: 1}
          - {labels: '{alertname="KvorumPrefixQuotaRefusing", prefix="/keys/"}', value: 1}

  - name: a quota file stays invalid
    interval: 1m
    input_series:
      - {series: 'kvorum_quota_file_invalid{job="etcd", instance="a"}', values: '0 1x19'}
    promql_expr_test:
      - expr: *firing
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="KvorumQuotaFileInvalid"}', value: 1}
