# Install this chart into the namespace of Restate's pods. One release guards one StatefulSet.

image:
  # Required. No image is published yet: build it with `docker build` in the repository, and push it to your registry.
  repository: ''
  # Default: the version of the chart.
  tag: ''
  pullPolicy: IfNotPresent
  # Names of Secrets.
  pullSecrets: []

restate:
  statefulSet: restate

# The content of restate-preflight.config.yaml. Without `clusters`, `serve` checks the pods in this namespace.
config: {}
# The text of waivers.yaml: --set-file waivers=waivers.yaml
waivers: ''

# The admission webhook that asks `can-i` before Kubernetes stops a pod of Restate.
guard:
  enabled: true
  replicas: 2
  # enforce: deny unsafe steps. warn: allow them, with a warning and an event.
  mode: enforce
  # While the guard does not answer, Ignore lets Restate's pods stop unchecked, and Fail lets none of them stop.
  failurePolicy: Ignore
  # allow: the node of a single-node cluster may restart, and calls wait until it is back.
  singleNode: deny
  # How long an approved pod counts as down if it does not come back, in minutes or hours.
  approvalTimeout: 10m
  certManager:
    # Without cert-manager, Helm creates a certificate for ten years, and keeps it during upgrades.
    enabled: false
    # An issuer that fills `ca.crt`, for example { kind: ClusterIssuer, name: internal }. Default: a CA of this release.
    issuerRef: {}
  resources:
    requests: { cpu: 100m, memory: 192Mi }
    limits: { memory: 512Mi }

# Regular checks, with a dashboard, metrics and alerts.
serve:
  enabled: true
  # More than one needs `postgres`.
  replicas: 1
  # A Secret with the key `token`, which the dashboard and the metrics require. Default: Helm creates one, and keeps it during upgrades.
  tokenSecret: ''
  # Holds the history, unless `postgres` does. `helm uninstall` keeps the volume.
  persistence:
    # false: the history is lost when the pod is replaced.
    enabled: true
    size: 1Gi
    # Default: the default class of the cluster.
    storageClass: ''
    existingClaim: ''
  postgres:
    # A Secret with a URL such as postgres://USER:PASSWORD@HOST/DATABASE.
    secret: ''
    key: uri
  # Adds a ClusterRole that reads Kubernetes nodes, so that the checks know the zones of the pods. Without it, health/pods-spread is unknown.
  readZones: true
  resources:
    requests: { cpu: 50m, memory: 256Mi }
    limits: { memory: 512Mi }

# Opens the ports of these pods, and lets them connect anywhere. In a namespace that denies traffic by default, the API server would not
# reach the guard without it. Disable it if you write narrower policies.
networkPolicy:
  enabled: true
  # The peers that may call the guard, for example [{ ipBlock: { cidr: 172.16.0.0/28 } }]. Default: all, because the address of the API
  # server differs between distributions.
  apiServer: []

# For the Prometheus operator. `labels` must match the selectors of your Prometheus.
serviceMonitor:
  enabled: false
  labels: {}
# Alerts on the metrics that the ServiceMonitors collect, and on those of the API server.
prometheusRule:
  enabled: false
  labels: {}

# For the pods of the guard and of `serve`. The fields are those of Kubernetes.
pods:
  labels: {}
  annotations: {}
  # For the ${VARIABLES} in `config`.
  env: []
  envFrom: []
  # For the files that `config` names, such as certificates and plugins.
  volumes: []
  volumeMounts: []
  nodeSelector: {}
  tolerations: []
  # Default: replicas prefer different Kubernetes nodes.
  affinity: {}
  priorityClassName: ''
  # On OpenShift, set the three IDs to null.
  securityContext:
    runAsNonRoot: true
    runAsUser: 65534
    runAsGroup: 65534
    fsGroup: 65534
    seccompProfile: { type: RuntimeDefault }
