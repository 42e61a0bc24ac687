# Alerts for the metrics of `restate-preflight serve`. RestatePreflightDown expects the job restate-preflight.
# Each worker has the metrics of all clusters, so `max` makes one alert of them.
groups:
  - name: restate-preflight
    rules:
      # The alerts of clusters whose checks are inconclusive, or have been missing for less than a day. They keep firing.
      # A cluster without a configured name loses the label `cluster` while it does not answer, so its address is compared too.
      - record: cluster:restate_alerts:unconfirmed
        expr: |
          ALERTS{alertname=~"Restate.+", alertstate="firing"}
          and on (job, cluster) (
            last_over_time(restate_preflight_verdict{verdict="inconclusive"}[1d])
            unless on (job, address) restate_preflight_verdict{verdict="inconclusive"} == 0
          )
          unless on (job, cluster) restate_preflight_verdict{verdict="inconclusive"} == 0
      - alert: RestateClusterFailing
        expr: |
          max by (job, cluster) (restate_preflight_verdict{verdict="failing"}) == 1
          or max by (job, cluster) (cluster:restate_alerts:unconfirmed{alertname="RestateClusterFailing"})
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The Restate cluster {{ $labels.cluster }} fails its checks.
      - alert: RestateClusterUnreachable
        expr: max by (job, cluster) (restate_preflight_cluster_state{state="no-contact"}) == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The Restate cluster {{ $labels.cluster }} does not answer.
      - alert: RestateClusterUnknown
        expr: |
          max by (job, cluster) (restate_preflight_verdict{verdict="inconclusive"}) == 1
          or max by (job, cluster) (cluster:restate_alerts:unconfirmed{alertname="RestateClusterUnknown"})
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: The Restate cluster {{ $labels.cluster }} could not be checked completely.
      - alert: RestateCheckOutdated
        expr: |
          time() - max by (job, cluster) (restate_preflight_run_end_timestamp_seconds) > 600
          unless time() - max by (job, cluster) (restate_preflight_run_end_timestamp_seconds) <= max by (job, cluster) (restate_preflight_run_max_age_seconds)
          or max by (job, cluster) (cluster:restate_alerts:unconfirmed{alertname="RestateCheckOutdated"})
        labels: { severity: warning }
        annotations:
          summary: The Restate cluster {{ $labels.cluster }} is overdue for a check.
      - alert: RestateAuditFailing
        # After a restart, the series can be missing until the audit runs again.
        expr: last_over_time((min by (job, cluster, profile) (restate_preflight_audit_passed))[1d:1m]) == 0
        labels: { severity: warning }
        annotations:
          summary: The Restate cluster {{ $labels.cluster }} has not passed the profile {{ $labels.profile }}.
      - alert: RestateStoreMemberWeak
        expr: |
          max by (job, cluster, node) (restate_preflight_store_member_weak) == 1
          or max by (job, cluster, node) (cluster:restate_alerts:unconfirmed{alertname="RestateStoreMemberWeak"})
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The node {{ $labels.node }} of the Restate cluster {{ $labels.cluster }} is slow or stuck.
      - alert: RestateStoreElectionsRepeat
        expr: |
          max by (job, cluster) (restate_preflight_store_repeated_elections) > 0
          or max by (job, cluster) (cluster:restate_alerts:unconfirmed{alertname="RestateStoreElectionsRepeat"})
        labels: { severity: warning }
        annotations:
          summary: The metadata store of the Restate cluster {{ $labels.cluster }} keeps electing a leader.
      - alert: RestateStoreValueLarge
        expr: |
          max by (job, cluster, key) (restate_preflight_store_value_bytes) / ignoring (key) group_left max by (job, cluster) (restate_preflight_store_value_limit_bytes) > 0.8
          or max by (job, cluster, key) (cluster:restate_alerts:unconfirmed{alertname="RestateStoreValueLarge"})
        labels: { severity: warning }
        annotations:
          summary: The value {{ $labels.key }} of the Restate cluster {{ $labels.cluster }} is close to its size limit.
      - alert: RestatePreflightDown
        expr: absent(up{job="restate-preflight"} == 1)
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: restate-preflight does not answer, so no Restate cluster is monitored.
      - alert: RestatePreflightImpaired
        expr: min by (job, part) (restate_preflight_serve_up) == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: restate-preflight has a problem with its {{ $labels.part }}.
      - alert: RestatePreflightCannotAlert
        expr: sum by (job, receiver) (increase(restate_preflight_alert_failures_total[15m])) > 2
        labels: { severity: warning }
        annotations:
          summary: restate-preflight cannot send alerts to {{ $labels.receiver }}.
