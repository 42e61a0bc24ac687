{{- $config := deepCopy .Values.config }}
{{- if not (include "preflight.components" .) }}
{{- fail "Nothing to install. Set guard.enabled or serve.enabled to true." }}
{{- end }}
{{- if hasKey $config "history" }}
{{- fail "Remove config.history. The chart takes the history from serve.persistence or serve.postgres." }}
{{- end }}
{{- range $key := list "listen" "tls" "tokenFile" }}
{{- if hasKey ($config.serve | default dict) $key }}
{{- fail (printf "Remove config.serve.%s. The pods serve HTTP on port 9122, with the token of serve.tokenSecret." $key) }}
{{- end }}
{{- end }}
{{- if not $config.clusters }}
{{- $_ := set $config "clusters" (dict .Release.Namespace (dict "namespace" .Release.Namespace)) }}
{{- end }}
{{- $serve := $config.serve | default dict }}
{{- if and $serve.alerts (not $serve.url) }}
{{- /* The address of the port-forward. Without it, alerts would link to the name of the pod. */}}
{{- $_ := set $serve "url" "http://127.0.0.1:9122" }}
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "preflight.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "preflight.labels" (list . "config") | nindent 4 }}
data:
  restate-preflight.config.yaml: {{ toYaml $config | quote }}
  {{- with .Values.waivers }}
  waivers.yaml: {{ quote . }}
  {{- end }}
{{- if .Values.guard.enabled }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "preflight.metadata" (list . "guard-config") | nindent 2 }}
data:
  restate-preflight.config.yaml: {{ include "preflight.guardConfig" . | quote }}
  {{- with .Values.waivers }}
  waivers.yaml: {{ quote . }}
  {{- end }}
{{- end }}
