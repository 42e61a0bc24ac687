# A counter appears with its first event, which `increase` does not see. So the rules also look for counters that are new.
groups:
  - name: restate-preflight-guard
    rules:
      - alert: RestateGuardDown
        expr: absent(up{namespace="NAMESPACE", job="SERVICE"} == 1)
        for: 5m
        labels: { severity: warning, namespace: 'NAMESPACE' }
        annotations:
          summary: No pod of the guard answers.
      - alert: RestateGuardHasNoPods
        expr: max by (namespace) (restate_preflight_guard_pods{namespace="NAMESPACE", job="SERVICE"}) == 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: The guard finds no pods of Restate. Check the value restate.statefulSet of the chart.
      - alert: RestateGuardNotReached
        # The first counter grows with the failure policy Ignore, and the second with Fail. The guard also tests this itself.
        expr: |
          count(
            increase(apiserver_admission_webhook_fail_open_count{name="WEBHOOK"}[15m]) > 0
            or apiserver_admission_webhook_fail_open_count{name="WEBHOOK"}
              unless apiserver_admission_webhook_fail_open_count{name="WEBHOOK"} offset 15m
            or increase(apiserver_admission_webhook_rejection_count{name="WEBHOOK", error_type="calling_webhook_error"}[15m]) > 0
            or apiserver_admission_webhook_rejection_count{name="WEBHOOK", error_type="calling_webhook_error"}
              unless apiserver_admission_webhook_rejection_count{name="WEBHOOK", error_type="calling_webhook_error"} offset 15m
            or restate_preflight_guard_reachable{namespace="NAMESPACE", job="SERVICE"} == 0
          )
        labels: { severity: warning, namespace: 'NAMESPACE' }
        annotations:
          summary: The API server did not reach the guard. Check its pods, the event GuardUnreachable, and the firewall for port 9443.
      - alert: RestateGuardAllowedUnsafeStop
        expr: |
          count by (namespace) (
            increase(restate_preflight_guard_decisions_total{namespace="NAMESPACE", job="SERVICE", decision="warned"}[15m]) > 0
            or restate_preflight_guard_decisions_total{namespace="NAMESPACE", job="SERVICE", decision="warned"} > 0
              unless restate_preflight_guard_decisions_total{namespace="NAMESPACE", job="SERVICE", decision="warned"} offset 15m
          )
        labels: { severity: warning }
        annotations:
          summary: The guard only warned about a step that it would deny. See the events of the namespace.
      - alert: RestateRolloutBlocked
        expr: max by (namespace) (restate_preflight_guard_waiting_deletions{namespace="NAMESPACE", job="SERVICE"}) > 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: The guard has held back a rollout for 30 min. The event StopDenied of the pod has the reason.
      - alert: RestateScaleDownBlocked
        # restate-operator repeats its request every 30 seconds. A single denial does not last long enough.
        expr: sum by (namespace) (increase(restate_preflight_guard_decisions_total{namespace="NAMESPACE", job="SERVICE", operation="scale-down", decision="denied"}[5m])) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The guard has denied a scale-down for 10 min. restate-operator registers no new service versions until you restore the replicas.
      - alert: RestateGuardCertificateExpires
        expr: min by (namespace) (restate_preflight_guard_certificate_expiry_timestamp_seconds{namespace="NAMESPACE", job="SERVICE"}) - time() < 14 * 86400
        labels: { severity: warning }
        annotations:
          summary: The certificate of the guard expires within 14 days.
