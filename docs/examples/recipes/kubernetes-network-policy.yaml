# Allows pods with the label reads-restate-nodes to connect to port 5122 of the nodes, which restate-operator closes to other pods.
# Apply it only next to the policy deny-all of the operator. Alone, it blocks all other traffic to the nodes.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: allow-restate-preflight
  namespace: restate
spec:
  podSelector:
    matchLabels: { app.kubernetes.io/name: restate }
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: { reads-restate-nodes: 'true' }
      ports:
        - protocol: TCP
          port: 5122
