{{- /* What the guard and `serve` both have. */}}
{{- $ports := dict "guard" (dict "webhook" 9443 "http" 9123) "serve" (dict "http" 9122) }}
{{- range $name := include "preflight.components" . | splitList " " | compact }}
{{- $component := list $ $name }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "preflight.metadata" $component | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "preflight.metadata" $component | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ include "preflight.name" $ }}-{{ $name }}
subjects:
  - kind: ServiceAccount
    name: {{ include "preflight.name" $ }}-{{ $name }}
    namespace: {{ $.Release.Namespace | quote }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "preflight.metadata" $component | nindent 2 }}
spec:
  selector:
    {{- include "preflight.selector" $component | nindent 4 }}
  ports:
    {{- range $port, $number := get $ports $name }}
    - name: {{ $port }}
      port: {{ $number }}
    {{- end }}
{{- if gt (int (get $.Values $name).replicas) 1 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "preflight.metadata" $component | nindent 2 }}
spec:
  maxUnavailable: 1
  # Pods that do not start must not block a drain.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      {{- include "preflight.selector" $component | nindent 6 }}
{{- end }}
{{- if $.Values.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "preflight.metadata" $component | nindent 2 }}
spec:
  podSelector:
    matchLabels:
      {{- include "preflight.selector" $component | nindent 6 }}
  policyTypes: [Ingress, Egress]
  ingress:
    {{- range $port, $number := get $ports $name }}
    - ports:
        - port: {{ $number }}
      {{- if and (eq $port "webhook") $.Values.networkPolicy.apiServer }}
      from: {{ toJson $.Values.networkPolicy.apiServer }}
      {{- end }}
    {{- end }}
  egress:
    - {}
{{- end }}
{{- end }}
