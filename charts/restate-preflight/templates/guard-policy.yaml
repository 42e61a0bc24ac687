{{- /* A Role grants changes of a whole object. This policy narrows them to the fields that the guard writes. */}}
{{- if include "preflight.hasPolicy" . }}
{{- $globalName := include "preflight.globalName" . }}
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $globalName }}
  labels:
    {{- include "preflight.labels" (list . "guard") | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - { apiGroups: [''], apiVersions: [v1], resources: [pods], operations: [UPDATE] }
      - apiGroups: [admissionregistration.k8s.io]
        apiVersions: [v1]
        resources: [validatingwebhookconfigurations]
        operations: [UPDATE]
  matchConditions:
    - name: is-guard
      expression: request.userInfo.username == 'system:serviceaccount:{{ .Release.Namespace }}:{{ include "preflight.name" . }}-guard'
  variables:
    # The two kinds have different fields.
    - { name: new, expression: dyn(object) }
    - { name: old, expression: dyn(oldObject) }
    - { name: isPod, expression: request.resource.resource == 'pods' }
    {{- range list "new" "old" }}
    - name: {{ . }}Annotations
      expression: variables.{{ . }}.metadata.?annotations.orValue({})
    {{- end }}
  validations:
    - message: The guard may change no metadata but the annotation restate-preflight/retry-at.
      expression: >-
        {{- range list "labels" "finalizers" "ownerReferences" "generateName" }}
        variables.new.metadata.?{{ . }} == variables.old.metadata.?{{ . }} &&
        {{- end }}
        [variables.newAnnotations, variables.oldAnnotations].all(annotations, annotations.all(key,
        key == 'restate-preflight/retry-at' || variables.newAnnotations[?key] == variables.oldAnnotations[?key]))
    - message: The guard may only annotate the pods of {{ .Values.restate.statefulSet }}.
      expression: >-
        !variables.isPod ||
        request.name.matches('^{{ .Values.restate.statefulSet }}-[0-9]+$') && variables.new.spec == variables.old.spec
    - message: The guard may change nothing of its webhook but caBundle and the path, and may only add its first rules.
      expression: >-
        variables.isPod || size(variables.new.webhooks) == size(variables.old.webhooks) &&
        variables.new.webhooks.all(new, variables.old.webhooks.exists(old,
        {{- range list "namespaceSelector" "objectSelector" "matchConditions" "matchPolicy" "failurePolicy" "sideEffects" "timeoutSeconds" "admissionReviewVersions" "clientConfig.?url" "clientConfig.?service.?name" "clientConfig.?service[?'namespace']" "clientConfig.?service.?port" }}
        new.?{{ . }} == old.?{{ . }} &&
        {{- end }}
        (new.?rules == old.?rules || !has(old.rules) && new.rules.all(rule, rule.scope == 'Namespaced' &&
        rule.resources.all(name, name in ['pods', 'pods/eviction', 'statefulsets', 'statefulsets/scale']))) &&
        new.name == old.name))
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $globalName }}
  labels:
    {{- include "preflight.labels" (list . "guard") | nindent 4 }}
spec:
  policyName: {{ $globalName }}
  validationActions: [Deny]
{{- end }}
