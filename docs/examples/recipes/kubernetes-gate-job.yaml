# Succeeds once the cluster is ready for a deployment, and fails if it is not ready within 5 min.
apiVersion: batch/v1
kind: Job
metadata:
  name: restate-gate
  namespace: restate
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 420
  template:
    metadata:
      labels: { reads-restate-nodes: 'true' }
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      volumes:
        # The configuration and the waivers of our Helm chart, if it is installed.
        - name: config
          configMap: { name: restate-preflight, optional: true }
      containers:
        - name: preflight
          image: registry.example/restate-preflight:0.3.0
          args: [gate, pre-deploy, --wait=5m, --explain, --output=pretty]
          env:
            - name: RESTATE_PREFLIGHT_ADDRESS
              # This name resolves to all pods, and any node that answers is enough.
              value: http://restate-cluster:5122
          workingDir: /config
          volumeMounts: [{ name: config, mountPath: /config }]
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
