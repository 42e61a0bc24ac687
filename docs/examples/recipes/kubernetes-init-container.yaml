# Starts the service once the cluster is serving. After five minutes without success, the init container is restarted.
apiVersion: v1
kind: Pod
metadata:
  name: my-service
  namespace: restate
  labels:
    # Labels apply to the whole pod, so this also opens port 5122 to the service.
    reads-restate-nodes: 'true'
    # restate-operator lets Restate call only pods with this label.
    allow.restate.dev/restate: 'true'
spec:
  automountServiceAccountToken: false
  initContainers:
    - name: restate-serves
      image: registry.example/restate-preflight:0.3.0
      args: [wait, --for, serving, --timeout=5m]
      env:
        - name: RESTATE_PREFLIGHT_ADDRESS
          value: http://restate-cluster:5122
      resources:
        requests: { cpu: 50m, memory: 128Mi }
        limits: { memory: 256Mi }
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        runAsNonRoot: true
        runAsUser: 65534
        capabilities: { drop: [ALL] }
        seccompProfile: { type: RuntimeDefault }
  containers:
    - name: my-service
      image: registry.example/my-service:1
