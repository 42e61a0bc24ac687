# Each worker has the metrics of all clusters, so `max` makes one alert of them.
groups:
  - name: restate-preflight-serve
    rules:
      # The alerts of clusters whose checks are inconclusive, or have been missing for less than a day. They keep firing.
      - record: cluster:restate_alerts:unconfirmed
        expr: |
          ALERTS{namespace="NAMESPACE", alertname=~"Restate.+", alertstate="firing"}
          and on (namespace, cluster) last_over_time(restate_preflight_verdict{namespace="NAMESPACE", job="SERVICE", verdict="inconclusive"}[1d])
          unless on (namespace, cluster) restate_preflight_verdict{namespace="NAMESPACE", job="SERVICE", verdict="inconclusive"} == 0
      - alert: RestateClusterFailing
        expr: |
          max by (namespace, cluster) (restate_preflight_verdict{namespace="NAMESPACE", job="SERVICE", verdict="failing"}) == 1
          or max by (namespace, cluster) (cluster:restate_alerts:unconfirmed{namespace="NAMESPACE", alertname="RestateClusterFailing"})
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The Restate cluster {{ $labels.cluster }} fails its checks.
      - alert: RestateClusterUnreachable
        expr: max by (namespace, cluster) (restate_preflight_cluster_state{namespace="NAMESPACE", job="SERVICE", state="no-contact"}) == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The Restate cluster {{ $labels.cluster }} does not answer.
      - alert: RestateClusterUnknown
        expr: |
          max by (namespace, cluster) (restate_preflight_verdict{namespace="NAMESPACE", job="SERVICE", verdict="inconclusive"}) == 1
          or max by (namespace, cluster) (cluster:restate_alerts:unconfirmed{namespace="NAMESPACE", alertname="RestateClusterUnknown"})
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: The Restate cluster {{ $labels.cluster }} could not be checked completely.
      - alert: RestateCheckOutdated
        expr: |
          time() - max by (namespace, cluster) (restate_preflight_run_end_timestamp_seconds{namespace="NAMESPACE", job="SERVICE"}) > 600
          unless time() - max by (namespace, cluster) (restate_preflight_run_end_timestamp_seconds{namespace="NAMESPACE", job="SERVICE"}) <= max by (namespace, cluster) (restate_preflight_run_max_age_seconds{namespace="NAMESPACE", job="SERVICE"})
          or max by (namespace, cluster) (cluster:restate_alerts:unconfirmed{namespace="NAMESPACE", alertname="RestateCheckOutdated"})
        labels: { severity: warning }
        annotations:
          summary: The Restate cluster {{ $labels.cluster }} is overdue for a check.
      - alert: RestateAuditFailing
        # After a restart, the series can be missing until the audit runs again.
        expr: last_over_time((min by (namespace, cluster, profile) (restate_preflight_audit_passed{namespace="NAMESPACE", job="SERVICE"}))[1d:1m]) == 0
        labels: { severity: warning }
        annotations:
          summary: The Restate cluster {{ $labels.cluster }} has not passed the profile {{ $labels.profile }}.
      - alert: RestateStoreMemberWeak
        expr: |
          max by (namespace, cluster, node) (restate_preflight_store_member_weak{namespace="NAMESPACE", job="SERVICE"}) == 1
          or max by (namespace, cluster, node) (cluster:restate_alerts:unconfirmed{namespace="NAMESPACE", alertname="RestateStoreMemberWeak"})
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The node {{ $labels.node }} of the Restate cluster {{ $labels.cluster }} is slow or stuck.
      - alert: RestateStoreElectionsRepeat
        expr: |
          max by (namespace, cluster) (restate_preflight_store_repeated_elections{namespace="NAMESPACE", job="SERVICE"}) > 0
          or max by (namespace, cluster) (cluster:restate_alerts:unconfirmed{namespace="NAMESPACE", alertname="RestateStoreElectionsRepeat"})
        labels: { severity: warning }
        annotations:
          summary: The metadata store of the Restate cluster {{ $labels.cluster }} keeps electing a leader.
      - alert: RestateStoreValueLarge
        expr: |
          max by (namespace, cluster, key) (restate_preflight_store_value_bytes{namespace="NAMESPACE", job="SERVICE"}) / ignoring (key) group_left max by (namespace, cluster) (restate_preflight_store_value_limit_bytes{namespace="NAMESPACE", job="SERVICE"}) > 0.8
          or max by (namespace, cluster, key) (cluster:restate_alerts:unconfirmed{namespace="NAMESPACE", alertname="RestateStoreValueLarge"})
        labels: { severity: warning }
        annotations:
          summary: The value {{ $labels.key }} of the Restate cluster {{ $labels.cluster }} is close to its size limit.
      - alert: RestatePreflightDown
        expr: absent(up{namespace="NAMESPACE", job="SERVICE"} == 1)
        for: 5m
        labels: { severity: critical, namespace: 'NAMESPACE' }
        annotations:
          summary: restate-preflight does not answer, so no Restate cluster is monitored.
      - alert: RestatePreflightImpaired
        expr: min by (namespace, part) (restate_preflight_serve_up{namespace="NAMESPACE", job="SERVICE"}) == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: restate-preflight has a problem with its {{ $labels.part }}.
      - alert: RestatePreflightCannotAlert
        expr: sum by (namespace, receiver) (increase(restate_preflight_alert_failures_total{namespace="NAMESPACE", job="SERVICE"}[15m])) > 2
        labels: { severity: warning }
        annotations:
          summary: restate-preflight cannot send alerts to {{ $labels.receiver }}.
