# Reads need a token too. Needs a secret minichain-tokens with the token file tokens.txt, and Prometheus's token under
# the key `prometheus`: see docs/kubernetes.md. List this component after `monitoring`. It needs the component `tls`,
# because anyone who reaches a peer port could otherwise read the chain.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - path: statefulset.yaml
  - target:
      kind: ServiceMonitor
      name: minichain
    patch: |
      - op: add
        path: /spec/endpoints/0/authorization
        value:
          credentials: { name: minichain-tokens, key: prometheus }
