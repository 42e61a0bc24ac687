{{- if include "preflight.lastRun" . }}
# `serve` keeps its last run here for the guard. Without `binaryData`, an upgrade leaves it alone.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "preflight.metadata" (list . "last-run") | nindent 2 }}
{{- end }}
