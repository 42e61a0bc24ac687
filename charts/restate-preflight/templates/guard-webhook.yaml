{{- if .Values.guard.enabled }}
{{- $name := printf "%s-guard" (include "preflight.name" .) }}
{{- $statefulSet := .Values.restate.statefulSet }}
{{- $certificate := dict }}
{{- if not .Values.guard.certManager.enabled }}
{{- /* The Secret is in this file because the webhook needs the same CA, and each call of genCA creates another one. */}}
{{- $secret := include "preflight.certificateSecret" . }}
{{- $certificate = (lookup "v1" "Secret" .Release.Namespace $secret).data }}
{{- if not $certificate }}
{{- $host := include "preflight.guardHost" . }}
{{- $ca := genCA $name 3650 }}
{{- $issued := genSignedCert $name nil (list $host) 3650 $ca }}
{{- $certificate = dict "ca.crt" (b64enc $ca.Cert) "tls.crt" (b64enc $issued.Cert) "tls.key" (b64enc $issued.Key) }}
{{- end }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $secret }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "preflight.labels" (list . "guard") | nindent 4 }}
type: kubernetes.io/tls
data:
  {{- toYaml $certificate | nindent 2 }}
{{- end }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: {{ include "preflight.globalName" . }}
  labels:
    {{- include "preflight.labels" (list . "guard") | nindent 4 }}
  {{- if .Values.guard.certManager.enabled }}
  annotations:
    cert-manager.io/inject-ca-from: {{ .Release.Namespace }}/{{ $name }}
  {{- end }}
webhooks:
  - name: {{ include "preflight.webhookName" . }}
    admissionReviewVersions: [v1]
    sideEffects: NoneOnDryRun
    timeoutSeconds: 30
    failurePolicy: {{ .Values.guard.failurePolicy }}
    clientConfig:
      service:
        name: {{ $name }}
        namespace: {{ .Release.Namespace | quote }}
        port: 9443
        path: /validate
      {{- with get $certificate "ca.crt" }}
      caBundle: {{ . }}
      {{- end }}
    namespaceSelector:
      matchLabels:
        kubernetes.io/metadata.name: {{ .Release.Namespace | quote }}
    rules:
      - { apiGroups: [''], apiVersions: [v1], resources: [pods], operations: [DELETE], scope: Namespaced }
      - { apiGroups: [''], apiVersions: [v1], resources: [pods/eviction], operations: [CREATE], scope: Namespaced }
      - { apiGroups: [apps], apiVersions: [v1], resources: [statefulsets, statefulsets/scale], operations: [UPDATE], scope: Namespaced }
    # An Eviction and a Scale have no labels, so an objectSelector cannot choose. With these conditions, a guard that is down blocks nothing
    # else, also not its own pods.
    matchConditions:
      - name: is-restate
        # The request has no name if it deletes a collection.
        expression: >-
          request.operation == 'UPDATE'
          ? request.name == '{{ $statefulSet }}'
          : (request.operation == 'DELETE' ? oldObject.metadata.name : request.name).matches('^{{ $statefulSet }}-[0-9]+$')
      - name: is-not-terminating
        expression: request.operation != 'DELETE' || !has(oldObject.metadata.deletionTimestamp)
      - name: removes-pods
        # A field with the value 0 can be missing.
        expression: >-
          request.operation != 'UPDATE' ||
          (has(object.spec.replicas) ? object.spec.replicas : 0) < (has(oldObject.spec.replicas) ? oldObject.spec.replicas : 0) ||
          (has(object.spec.ordinals) && has(object.spec.ordinals.start) ? object.spec.ordinals.start : 0) !=
          (has(oldObject.spec.ordinals) && has(oldObject.spec.ordinals.start) ? oldObject.spec.ordinals.start : 0)
      - name: is-not-cleanup
        expression: >-
          !(request.userInfo.username in [
          'system:serviceaccount:kube-system:namespace-controller',
          'system:serviceaccount:kube-system:generic-garbage-collector'])
{{- end }}
