{{/*
The pod template of a component. Takes a dictionary with `root`, `component`, and `own`: the `container` fields, `initContainer`,
`env`, `volumes` and `volumeMounts` that only this component has.
*/}}
{{- define "preflight.pod" -}}
{{- $values := .root.Values }}
{{- $pods := $values.pods }}
{{- $component := list .root .component }}
{{- $name := include "preflight.name" .root }}
{{- $repository := required "Set image.repository. No image is published yet, so build one in the repository of restate-preflight, and push it: docker build -t REGISTRY/restate-preflight:VERSION ." $values.image.repository }}
{{- $settings := get $values .component }}
{{- $isGuard := eq .component "guard" }}
{{- $variables := $isGuard | ternary (include "preflight.guardVariables" .root | fromYaml) $pods }}
{{- $common := dict
  "image" (printf "%s:%s" $repository ($values.image.tag | default .root.Chart.AppVersion))
  "imagePullPolicy" $values.image.pullPolicy
  "resources" ($settings.resources | default dict)
  "securityContext" (dict "allowPrivilegeEscalation" false "readOnlyRootFilesystem" true "capabilities" (dict "drop" (list "ALL")))
  "terminationMessagePolicy" "FallbackToLogsOnError" }}
{{- $labels := include "preflight.labels" $component | fromYaml }}
{{- $annotations := dict "checksum/config" (toYaml $values.config | sha256sum) -}}
metadata:
  labels:
    {{- merge $labels (dict "reads-restate-nodes" "true") $pods.labels | toYaml | nindent 4 }}
  annotations:
    {{- merge $annotations $pods.annotations | toYaml | nindent 4 }}
spec:
  serviceAccountName: {{ $name }}-{{ .component }}
  # A service with the name `restate` would add variables that start with RESTATE_.
  enableServiceLinks: false
  # The guard needs up to 35 s to finish its requests.
  terminationGracePeriodSeconds: 40
  {{- with $values.image.pullSecrets }}
  imagePullSecrets:
    {{- range . }}
    - name: {{ quote . }}
    {{- end }}
  {{- end }}
  {{- range $field := list "securityContext" "nodeSelector" "tolerations" "affinity" "priorityClassName" }}
  {{- with get $pods $field }}
  {{ $field }}: {{ toJson . }}
  {{- end }}
  {{- end }}
  {{- if not $pods.affinity }}
  affinity:
    podAntiAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
        - weight: 100
          podAffinityTerm:
            topologyKey: kubernetes.io/hostname
            labelSelector:
              matchLabels:
                {{- include "preflight.selector" $component | nindent 16 }}
  {{- end }}
  {{- with .own.initContainer }}
  initContainers:
    - {{- toYaml . | nindent 6 }}
      {{- toYaml $common | nindent 6 }}
  {{- end }}
  containers:
    - name: {{ .component }}
      {{- toYaml $common | nindent 6 }}
      {{- toYaml .own.container | nindent 6 }}
      env:
        {{- concat .own.env ($variables.env | default list) ($settings.env | default list) | toYaml | nindent 8 }}
      {{- with concat ($variables.envFrom | default list) ($settings.envFrom | default list) }}
      envFrom:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      volumeMounts:
        - mountPath: /config
          name: config
          readOnly: true
        {{- with concat (.own.volumeMounts | default list) $pods.volumeMounts ($settings.volumeMounts | default list) }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumes:
    - name: config
      configMap:
        name: {{ $name }}{{ $isGuard | ternary "-guard-config" "" }}
    {{- with concat (.own.volumes | default list) $pods.volumes ($settings.volumes | default list) }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}
