# Allows scrapes from the namespace `monitoring`. Patch the name if your Prometheus runs in a different namespace.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: minichain-scrape
  labels:
    app.kubernetes.io/name: minichain
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: minichain
      app.kubernetes.io/component: node
  policyTypes:
    - Ingress
  ingress:
    - from:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: monitoring
      ports:
        - port: 8091
          protocol: TCP
