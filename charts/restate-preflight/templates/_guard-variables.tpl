{{/* The configuration without what only `serve` uses. The guard finds its cluster by the namespace. */}}
{{- define "preflight.guardConfig" -}}
{{ omit .Values.config "serve" "clusters" "defaultCluster" | toYaml }}
{{- end }}

{{/* Takes a text. The names of its ${VARIABLES}, as a JSON array. */}}
{{- define "preflight.variablesIn" -}}
{{- $names := list }}
{{- range regexFindAll "\\$\\{[A-Za-z_]\\w*" . -1 }}
{{- $names = append $names (trimAll "${}" .) }}
{{- end }}
{{- toJson $names }}
{{- end }}

{{/*
The part of pods.env and pods.envFrom that the guard gets, and the connection to the history of `serve`. From a Secret, it only gets the variables that it reads. That is impossible if
plugins may read any variable, or if several Secrets may have the same one. `sharesSecrets` is then true.
*/}}
{{- define "preflight.guardVariables" -}}
{{- $pods := .Values.pods }}
{{- $needed := include "preflight.variablesIn" (include "preflight.guardConfig" .) | fromJsonArray }}
{{- $needed = concat $needed (list "RESTATE_AUTH_TOKEN" "NODE_EXTRA_CA_CERTS" "RESTATECTL_TLS_CA" "RESTATECTL_TLS_CERT" "RESTATECTL_TLS_KEY") }}
{{- range list "ADDRESS" "SINGLE_ADDRESS" "ADMIN_URL" "ADMIN_TOKEN_FILE" "TLS_CA" "TLS_CERT" "TLS_KEY" "CONNECT_TIMEOUT" "RPC_TIMEOUT" "PROFILE" }}
{{- $needed = append $needed (print "RESTATE_PREFLIGHT_" .) }}
{{- end }}
{{- $serve := .Values.serve }}
{{- $ofHistory := list }}
{{- if and $serve.enabled $serve.postgres.secret }}
{{- $needed = append $needed "PGPASSWORD" }}
{{- $reference := dict "name" $serve.postgres.secret "key" $serve.postgres.key }}
{{- $ofHistory = list (dict "name" "RESTATE_PREFLIGHT_HISTORY" "valueFrom" (dict "secretKeyRef" $reference)) }}
{{- range $serve.env }}
{{- if hasPrefix "PG" .name }}
{{- $ofHistory = append $ofHistory . }}
{{- end }}
{{- end }}
{{- end }}
{{- $inConfig := include "preflight.variablesIn" (toJson .Values.config) | fromJsonArray }}
{{- $ofServe := concat $inConfig (list "RESTATE_PREFLIGHT_TOKEN" "RESTATE_PREFLIGHT_HISTORY" "PGPASSWORD") }}

{{- $env := list }}
{{- range $pods.env }}
{{- if or (has .name $needed) (not (has .name $ofServe)) }}
{{- $env = append $env . }}
{{- end }}
{{- end }}
{{- $given := list }}
{{- range concat $env (.Values.guard.env | default list) }}
{{- $given = append $given .name }}
{{- end }}
{{- range $ofHistory }}
{{- if not (has .name $given) }}
{{- $env = append $env . }}
{{- end }}
{{- end }}
{{- range concat $env (.Values.guard.env | default list) }}
{{- $needed = without $needed .name }}
{{- end }}

{{- $secrets := list }}
{{- $envFrom := list }}
{{- range $pods.envFrom }}
{{- if .secretRef }}
{{- $secrets = append $secrets . }}
{{- else }}
{{- $envFrom = append $envFrom . }}
{{- end }}
{{- end }}
{{- $sharesSecrets := gt (len $secrets) (empty .Values.config.plugins | ternary 1 0) }}
{{- if $sharesSecrets }}
{{- $envFrom = $pods.envFrom }}
{{- else }}
{{- range $source := $secrets }}
{{- $prefix := $source.prefix | default "" }}
{{- $picked := list }}
{{- range uniq $needed }}
{{- if and (hasPrefix $prefix .) (ne $prefix .) }}
{{- $reference := dict "name" $source.secretRef.name "key" (trimPrefix $prefix .) "optional" true }}
{{- $picked = append $picked (dict "name" . "valueFrom" (dict "secretKeyRef" $reference)) }}
{{- end }}
{{- end }}
{{- $env = concat $picked $env }}
{{- end }}
{{- end }}
{{- dict "env" $env "envFrom" $envFrom "sharesSecrets" $sharesSecrets | toYaml }}
{{- end }}
