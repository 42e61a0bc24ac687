{{- range $name := include "preflight.components" . | splitList " " | compact }}
{{- $component := list $ $name }}
{{- $metadata := include "preflight.metadata" $component }}
{{- if $.Values.serviceMonitor.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- merge (fromYaml $metadata) (dict "labels" $.Values.serviceMonitor.labels) | toYaml | nindent 2 }}
spec:
  selector:
    matchLabels:
      {{- include "preflight.selector" $component | nindent 6 }}
  endpoints:
    - port: http
      {{- if eq $name "serve" }}
      # The label `service` of a handler must not become the name of the Kubernetes Service.
      honorLabels: true
      authorization:
        credentials: { name: {{ include "preflight.tokenSecret" $ | quote }}, key: token }
      {{- end }}
{{- end }}
{{- if $.Values.prometheusRule.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- merge (fromYaml $metadata) (dict "labels" $.Values.prometheusRule.labels) | toYaml | nindent 2 }}
spec:
  {{- /* The rules are files of their own, because Prometheus and Helm use the same braces. */}}
  {{- $.Files.Get (printf "rules/%s.yaml" $name)
    | replace "NAMESPACE" $.Release.Namespace
    | replace "SERVICE" (fromYaml $metadata).name
    | replace "WEBHOOK" (include "preflight.webhookName" $)
    | nindent 2 }}
{{- end }}
{{- end }}
