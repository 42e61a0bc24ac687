{{- if and .Values.guard.enabled .Values.guard.certManager.enabled }}
{{- $name := include "preflight.name" . }}
{{- $issuer := .Values.guard.certManager.issuerRef }}
{{- if not $issuer }}
{{- /* The CA outlives the certificate, so that the API server trusts both the old and the new one during a renewal. */}}
{{- $issuer = dict "name" (printf "%s-ca" $name) }}
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  {{- include "preflight.metadata" (list . "self-signed") | nindent 2 }}
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "preflight.metadata" (list . "ca") | nindent 2 }}
spec:
  isCA: true
  commonName: {{ $name }}-ca
  duration: 87600h
  # With a new key, a renewed CA would not match the certificates that it has issued.
  privateKey: { rotationPolicy: Never }
  secretName: {{ $name }}-ca
  issuerRef:
    name: {{ $name }}-self-signed
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  {{- include "preflight.metadata" (list . "ca") | nindent 2 }}
spec:
  ca:
    secretName: {{ $name }}-ca
{{- end }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "preflight.metadata" (list . "guard") | nindent 2 }}
spec:
  dnsNames: [{{ include "preflight.guardHost" . }}]
  secretName: {{ include "preflight.certificateSecret" . }}
  issuerRef:
    {{- toYaml $issuer | nindent 4 }}
{{- end }}
