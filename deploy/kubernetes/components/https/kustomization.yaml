# REST serves HTTPS. Needs a secret minichain-https with tls.crt, tls.key and ca.crt: see docs/kubernetes.md. List this
# component after `monitoring` and before `maintenance`.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - path: statefulset.yaml
  - target:
      kind: ServiceMonitor
      name: minichain
    patch: |
      - op: add
        path: /spec/endpoints/0/scheme
        value: https
      - op: add
        path: /spec/endpoints/0/tlsConfig
        value:
          # Pods are scraped by IP address, which the certificate does not list.
          serverName: minichain
          ca:
            secret: { name: minichain-https, key: ca.crt }
