# Allows only peer sessions within the StatefulSet, REST from this namespace, and DNS. For peers outside the cluster,
# add a policy with their addresses in an overlay (docs/kubernetes.md).
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: minichain
  labels:
    app.kubernetes.io/name: minichain
    app.kubernetes.io/component: node
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: minichain
      app.kubernetes.io/component: node
  policyTypes:
    - Ingress
    - Egress
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: minichain
              app.kubernetes.io/component: node
      ports:
        - port: 9091
          protocol: TCP
    - from:
        - podSelector: {}
      ports:
        - port: 8091
          protocol: TCP
  egress:
    - to:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: minichain
              app.kubernetes.io/component: node
      ports:
        - port: 9091
          protocol: TCP
    # Allow DNS to any address, because a DNS cache on the host is not a pod and cannot be selected.
    - ports:
        - port: 53
          protocol: UDP
        - port: 53
          protocol: TCP
