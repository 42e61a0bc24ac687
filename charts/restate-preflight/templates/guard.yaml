{{- define "preflight.guard" -}}
{{- $name := include "preflight.name" . -}}
container:
  args:
    - guard
    - --config=/config/restate-preflight.config.yaml
    - --namespace={{ .Release.Namespace }}
    - --statefulset={{ .Values.restate.statefulSet }}
    - --state={{ $name }}-guard
    - --webhook={{ include "preflight.globalName" . }}
    - --manage-webhook
    {{- if .Values.guard.certManager.enabled }}
    - --cert-dir=/certificate
    {{- end }}
    - --mode={{ .Values.guard.mode }}
    - --single-node={{ .Values.guard.singleNode }}
    - --approval-timeout={{ .Values.guard.approvalTimeout }}
    - --settle={{ .Values.guard.settle }}
  ports:
    - { name: webhook, containerPort: 9443 }
    - { name: http, containerPort: 9123 }
  readinessProbe:
    httpGet: { path: /readyz, port: http }
    periodSeconds: 2
    timeoutSeconds: 5
  livenessProbe:
    httpGet: { path: /healthz, port: http }
    timeoutSeconds: 5
    failureThreshold: 6
env:
  # Denials then name values of the chart instead of flags.
  - { name: RESTATE_PREFLIGHT_HELM_RELEASE, value: {{ .Release.Name | quote }} }
  {{- with include "preflight.lastRun" . }}
  - { name: RESTATE_PREFLIGHT_LAST_RUN, value: {{ $.Release.Namespace }}/{{ . }} }
  {{- end }}
{{- if .Values.guard.certManager.enabled }}
volumeMounts:
  - { name: certificate, mountPath: /certificate, readOnly: true }
volumes:
  - name: certificate
    secret:
      secretName: {{ include "preflight.certificateSecret" . }}
{{- end }}
{{- end }}

{{- if .Values.guard.enabled }}
{{- $component := list . "guard" }}
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "preflight.metadata" $component | nindent 2 }}
spec:
  replicas: {{ .Values.guard.replicas }}
  strategy:
    rollingUpdate: { maxUnavailable: 0, maxSurge: 1 }
  selector:
    matchLabels:
      {{- include "preflight.selector" $component | nindent 6 }}
  template:
    {{- include "preflight.pod" (dict "root" . "component" "guard" "own" (include "preflight.guard" . | fromYaml)) | nindent 4 }}
---
# The guard keeps its approvals here. Without `data`, an upgrade leaves them alone.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "preflight.metadata" $component | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "preflight.metadata" $component | nindent 2 }}
rules:
  # `patch` sets the annotation that makes the StatefulSet controller try again.
  - apiGroups: ['']
    resources: [pods]
    verbs: [get, list, patch]
  - apiGroups: ['']
    resources: [events]
    verbs: [create]
  # To see the approvals of the guards of other StatefulSets.
  - apiGroups: ['']
    resources: [configmaps]
    verbs: [list]
  - apiGroups: ['']
    resources: [configmaps]
    resourceNames: [{{ include "preflight.name" . }}-guard]
    verbs: [get, update]
  {{- with include "preflight.lastRun" . }}
  - apiGroups: ['']
    resources: [configmaps]
    resourceNames: [{{ . }}]
    verbs: [get]
  {{- end }}
  - apiGroups: ['']
    resources: [namespaces]
    resourceNames: [{{ .Release.Namespace | quote }}]
    verbs: [get]
  - apiGroups: [apps]
    resources: [statefulsets]
    resourceNames: [{{ .Values.restate.statefulSet | quote }}]
    verbs: [get]
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [list]
{{- end }}
