# Alerts for the metrics of `restate-preflight serve`.
groups:
  - name: restate-preflight
    rules:
      - alert: RestateClusterFailing
        expr: restate_preflight_verdict{verdict="failing"} == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The Restate cluster {{ $labels.cluster }} fails its checks.
      - alert: RestateClusterUnknown
        expr: restate_preflight_verdict{verdict="inconclusive"} == 1
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: The Restate cluster {{ $labels.cluster }} could not be checked completely.
      - alert: RestateCheckOutdated
        expr: time() - restate_preflight_run_end_timestamp_seconds > 600
        labels: { severity: warning }
        annotations:
          summary: The Restate cluster {{ $labels.cluster }} has not been checked for 10 min.
      - alert: RestateStoreMemberWeak
        expr: restate_preflight_store_member_weak == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The node {{ $labels.node }} of the Restate cluster {{ $labels.cluster }} is slow or stuck.
      - alert: RestateStoreElectionsRepeat
        expr: restate_preflight_store_repeated_elections > 0
        labels: { severity: warning }
        annotations:
          summary: The metadata store of the Restate cluster {{ $labels.cluster }} keeps electing a leader.
      - alert: RestateStoreValueLarge
        expr: restate_preflight_store_value_bytes / ignoring (key) group_left restate_preflight_store_value_limit_bytes > 0.8
        labels: { severity: warning }
        annotations:
          summary: The value {{ $labels.key }} of the Restate cluster {{ $labels.cluster }} is close to its size limit.
      - alert: RestatePreflightDown
        expr: up{job="restate-preflight"} == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: restate-preflight does not answer, so no Restate cluster is monitored.
      - alert: RestatePreflightImpaired
        expr: restate_preflight_serve_up == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: restate-preflight has a problem with its {{ $labels.part }}.
      - alert: RestatePreflightCannotAlert
        expr: increase(restate_preflight_alert_failures_total[15m]) > 2
        labels: { severity: warning }
        annotations:
          summary: restate-preflight cannot send alerts to {{ $labels.receiver }}.
