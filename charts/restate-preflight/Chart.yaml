apiVersion: v2
name: restate-preflight
description: Makes Kubernetes ask before it stops a Restate node, and monitors the cluster.
type: application
version: 0.3.0
appVersion: 0.3.0
# The webhook needs matchConditions.
kubeVersion: '>=1.28.0-0'
keywords: [restate, monitoring, admission-webhook]
annotations:
  artifacthub.io/license: Apache-2.0
