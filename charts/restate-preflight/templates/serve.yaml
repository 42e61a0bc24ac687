{{- define "preflight.serve" -}}
{{- $serve := .Values.serve -}}
container:
  args:
    - serve
    - --config=/config/restate-preflight.config.yaml
    - --listen=0.0.0.0:9122
  ports:
    - { name: http, containerPort: 9122 }
  readinessProbe:
    httpGet: { path: /readyz, port: http }
    periodSeconds: 5
    timeoutSeconds: 5
  # A new version may migrate the history before it listens.
  startupProbe:
    httpGet: { path: /livez, port: http }
    periodSeconds: 2
    timeoutSeconds: 5
    failureThreshold: 300
  livenessProbe:
    httpGet: { path: /livez, port: http }
    timeoutSeconds: 5
    failureThreshold: 6
{{- if not $serve.tokenSecret }}
{{- $account := "/var/run/secrets/kubernetes.io/serviceaccount" }}
initContainer:
  name: create-token
  command: [node, --input-type=module, --eval, {{ .Files.Get "files/create-token.mjs" | quote }}]
  env:
    - { name: SECRET_PATH, value: /api/v1/namespaces/{{ .Release.Namespace }}/secrets/{{ include "preflight.tokenSecret" . }} }
    - { name: ACCOUNT_TOKEN_FILE, value: {{ $account }}/token }
    - { name: NODE_EXTRA_CA_CERTS, value: {{ $account }}/ca.crt }
{{- end }}
env:
  - name: RESTATE_PREFLIGHT_TOKEN
    valueFrom:
      secretKeyRef: { name: {{ include "preflight.tokenSecret" . | quote }}, key: token }
  {{- with include "preflight.lastRun" . }}
  - { name: RESTATE_PREFLIGHT_LAST_RUN, value: {{ $.Release.Namespace }}/{{ . }} }
  {{- end }}
  - name: RESTATE_PREFLIGHT_HISTORY
  {{- if $serve.postgres.secret }}
    valueFrom:
      secretKeyRef: { name: {{ $serve.postgres.secret | quote }}, key: {{ $serve.postgres.key | quote }} }
  {{- else }}
    value: /history/history.db
volumeMounts:
  - { name: history, mountPath: /history }
  # SQLite records nothing without a folder for temporary files.
  - { name: tmp, mountPath: /tmp }
volumes:
  - { name: tmp, emptyDir: {} }
  - name: history
    {{- if $serve.persistence.enabled }}
    persistentVolumeClaim:
      claimName: {{ $serve.persistence.existingClaim | default (printf "%s-serve" (include "preflight.name" .)) | quote }}
    {{- else }}
    emptyDir: {}
    {{- end }}
  {{- end }}
{{- end }}

{{- if .Values.serve.enabled }}
{{- $serve := .Values.serve }}
{{- $component := list . "serve" }}
{{- if and (gt (int $serve.replicas) 1) (not $serve.postgres.secret) }}
{{- fail "Several replicas of serve need a shared history. Set serve.postgres.secret, or set serve.replicas to 1." }}
{{- end }}
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "preflight.metadata" $component | nindent 2 }}
spec:
  replicas: {{ $serve.replicas }}
  # Only one process may have the file of the history, and a new version may migrate a database.
  strategy:
    type: Recreate
  selector:
    matchLabels:
      {{- include "preflight.selector" $component | nindent 6 }}
  template:
    {{- include "preflight.pod" (dict "root" . "component" "serve" "own" (include "preflight.serve" . | fromYaml)) | nindent 4 }}
{{- if and $serve.persistence.enabled (not $serve.persistence.existingClaim) (not $serve.postgres.secret) }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  {{- include "preflight.metadata" $component | nindent 2 }}
  annotations:
    helm.sh/resource-policy: keep
spec:
  accessModes: [ReadWriteOnce]
  {{- with $serve.persistence.storageClass }}
  storageClassName: {{ quote . }}
  {{- end }}
  resources:
    requests:
      storage: {{ $serve.persistence.size }}
{{- end }}
{{- if not $serve.tokenSecret }}
---
apiVersion: v1
kind: Secret
metadata:
  {{- include "preflight.metadata" (list . "token") | nindent 2 }}
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "preflight.metadata" $component | nindent 2 }}
rules:
  - apiGroups: ['']
    resources: [pods]
    verbs: [list]
  {{- with include "preflight.lastRun" . }}
  - apiGroups: ['']
    resources: [configmaps]
    resourceNames: [{{ . }}]
    verbs: [patch]
  {{- end }}
  {{- if not $serve.tokenSecret }}
  - apiGroups: ['']
    resources: [secrets]
    resourceNames: [{{ include "preflight.tokenSecret" . }}]
    verbs: [get, patch]
  {{- end }}
{{- if $serve.readZones }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "preflight.globalName" . }}
  labels:
    {{- include "preflight.labels" $component | nindent 4 }}
rules:
  - apiGroups: ['']
    resources: [nodes]
    verbs: [get]
  {{- if $serve.readOperator }}
  - apiGroups: [restate.dev]
    resources: [restateclusters]
    resourceNames: [{{ .Release.Namespace | quote }}]
    verbs: [get]
  - apiGroups: [restate.dev]
    resources: [restatedeployments]
    verbs: [list]
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ include "preflight.globalName" . }}
  labels:
    {{- include "preflight.labels" $component | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ include "preflight.globalName" . }}
subjects:
  - kind: ServiceAccount
    name: {{ include "preflight.name" . }}-serve
    namespace: {{ .Release.Namespace | quote }}
{{- end }}
{{- end }}
