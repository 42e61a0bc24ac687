{{- if .Values.guard.enabled }}
{{- $name := printf "%s-guard" (include "preflight.name" .) }}
{{- $globalName := include "preflight.globalName" . }}
{{- $statefulSet := .Values.restate.statefulSet }}
{{- /* The guard fills `caBundle`, `path`, and the `rules` of the first webhook. Without rules, it blocks nothing. */}}
{{- $client := dict "service" (dict "name" $name "namespace" .Release.Namespace "port" 9443) }}
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: {{ $globalName }}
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
    failurePolicy: {{ include "preflight.failurePolicy" . }}
    clientConfig:
      {{- toYaml $client | nindent 6 }}
    namespaceSelector:
      matchLabels:
        kubernetes.io/metadata.name: {{ .Release.Namespace | quote }}
    {{- /* An upgrade must not remove the rules from a guard that has run, which it would if an earlier revision had them. */}}
    {{- range (lookup "admissionregistration.k8s.io/v1" "ValidatingWebhookConfiguration" "" $globalName).webhooks }}
    {{- if and (eq .name (include "preflight.webhookName" $)) .rules (dig "clientConfig" "service" "path" "" .) }}
    rules: {{ toJson .rules }}
    {{- end }}
    {{- end }}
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
      # The guard may be on the same lost machine as the pod, so Kubernetes cleans up without it.
      - name: has-not-ended
        expression: >-
          request.operation != 'DELETE' || !has(oldObject.status.phase) || !(oldObject.status.phase in ['Failed', 'Succeeded'])
      - name: is-not-cleanup
        expression: >-
          !request.userInfo.username.startsWith('system:node:') && !(request.userInfo.username in [
          'system:serviceaccount:kube-system:namespace-controller',
          'system:serviceaccount:kube-system:generic-garbage-collector',
          'system:serviceaccount:kube-system:pod-garbage-collector',
          'system:serviceaccount:kube-system:node-controller'])
      # For controllers that have no accounts of their own.
      - name: is-not-marked-for-cleanup
        expression: >-
          request.operation != 'DELETE' || !has(oldObject.status.conditions) || !oldObject.status.conditions.exists(c,
          c.type == 'DisruptionTarget' && c.status == 'True' && has(c.reason) &&
          c.reason in ['DeletionByPodGC', 'DeletionByTaintManager', 'DeletionByDeviceTaintManager', 'TerminationByKubelet'])
      # The deletion of a namespace removes its pods as a collection, and also the guard and its Role. This recognizes it under any account.
      - name: is-not-namespace-deletion
        expression: >-
          has(request.name) && request.name != '' ||
          authorizer.serviceAccount('{{ .Release.Namespace }}', '{{ $name }}').group('').resource('configmaps')
          .namespace('{{ .Release.Namespace }}').name('{{ $name }}').check('update').allowed()
  # The guard tests with a dry run that the API server reaches it. Only its own request has this label.
  - name: self-test.{{ include "preflight.webhookName" . }}
    admissionReviewVersions: [v1]
    sideEffects: None
    timeoutSeconds: 5
    # The error then names the cause.
    failurePolicy: Fail
    clientConfig:
      {{- toYaml $client | nindent 6 }}
    namespaceSelector:
      matchLabels:
        kubernetes.io/metadata.name: {{ .Release.Namespace | quote }}
    objectSelector:
      matchLabels:
        restate-preflight/self-test: {{ $name }}
    rules:
      - { apiGroups: [''], apiVersions: [v1], resources: [configmaps], operations: [UPDATE], scope: Namespaced }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $globalName }}.guard
  labels:
    {{- include "preflight.labels" (list . "guard") | nindent 4 }}
rules:
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingwebhookconfigurations]
    resourceNames: [{{ $globalName }}]
    verbs: [get, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $globalName }}.guard
  labels:
    {{- include "preflight.labels" (list . "guard") | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $globalName }}.guard
subjects:
  - kind: ServiceAccount
    name: {{ $name }}
    namespace: {{ .Release.Namespace | quote }}
{{- end }}
