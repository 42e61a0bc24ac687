{{/* The start of all names. It is short enough for the suffixes, and valid for a service. */}}
{{- define "preflight.name" -}}
{{- $name := .Release.Name | replace "." "-" }}
{{- if not (regexMatch "^([a-z].*)?preflight" $name) }}
{{- $name = printf "%s-%s" .Chart.Name $name }}
{{- end }}
{{- if gt (len $name) 45 }}
{{- $name = printf "%s-%s" (trunc 36 $name) (sha256sum $name | trunc 8) }}
{{- end }}
{{- $name }}
{{- end }}

{{/* The name of objects without a namespace, which must differ between the releases of all namespaces. */}}
{{- define "preflight.globalName" -}}
{{ include "preflight.name" . }}.{{ .Release.Namespace }}
{{- end }}

{{/* The API server labels its metrics with this name. */}}
{{- define "preflight.webhookName" -}}
{{ .Release.Namespace }}.guard.restate-preflight.internal
{{- end }}

{{/* The enabled components, separated by spaces. */}}
{{- define "preflight.components" -}}
{{ list (ternary "guard" "" .Values.guard.enabled) (ternary "serve" "" .Values.serve.enabled) | compact | join " " }}
{{- end }}

{{/* The Secret that cert-manager fills. */}}
{{- define "preflight.certificateSecret" -}}
{{ include "preflight.name" . }}-guard-issued
{{- end }}

{{/* Not empty if the changes of the guard are restricted. Admission policies are stable since Kubernetes 1.30. */}}
{{- define "preflight.hasPolicy" -}}
{{- if and .Values.guard.enabled (dig "admissionPolicy" true .Values.guard) (semverCompare ">=1.30.0-0" .Capabilities.KubeVersion.Version) -}}
true
{{- end }}
{{- end }}

{{/* In the mode `warn`, nothing may be blocked. */}}
{{- define "preflight.failurePolicy" -}}
{{ eq .Values.guard.mode "warn" | ternary "Ignore" .Values.guard.failurePolicy }}
{{- end }}

{{/* The name at which the API server calls the guard. */}}
{{- define "preflight.guardHost" -}}
{{ include "preflight.name" . }}-guard.{{ .Release.Namespace }}.svc
{{- end }}

{{/* The ConfigMap that passes the last run of `serve` to the guard. Empty if they share PostgreSQL instead. */}}
{{- define "preflight.lastRun" -}}
{{- if and .Values.guard.enabled .Values.serve.enabled (not .Values.serve.postgres.secret) -}}
{{ include "preflight.name" . }}-last-run
{{- end }}
{{- end }}

{{- define "preflight.tokenSecret" -}}
{{ .Values.serve.tokenSecret | default (printf "%s-token" (include "preflight.name" .)) }}
{{- end }}

{{/* The templates below take a list: the root context, and the component. */}}

{{- define "preflight.selector" -}}
{{- $root := first . -}}
app.kubernetes.io/name: {{ $root.Chart.Name | quote }}
app.kubernetes.io/instance: {{ $root.Release.Name | quote }}
app.kubernetes.io/component: {{ last . }}
{{- end }}

{{- define "preflight.labels" -}}
{{- $root := first . -}}
{{ include "preflight.selector" . }}
app.kubernetes.io/version: {{ $root.Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ $root.Release.Service }}
{{- end }}

{{/* The metadata of an object that has the name of its component. */}}
{{- define "preflight.metadata" -}}
{{- $root := first . -}}
name: {{ include "preflight.name" $root }}-{{ last . }}
namespace: {{ $root.Release.Namespace | quote }}
labels:
  {{- include "preflight.labels" . | nindent 2 }}
{{- end }}
