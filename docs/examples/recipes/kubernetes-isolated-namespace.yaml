# Lets pods with the label reads-restate-nodes open connections. With spec.security.isolateNamespace, restate-operator blocks even their DNS.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: allow-restate-preflight-egress
  namespace: restate
spec:
  podSelector:
    matchLabels: { reads-restate-nodes: 'true' }
  policyTypes: [Egress]
  egress: [{}]
