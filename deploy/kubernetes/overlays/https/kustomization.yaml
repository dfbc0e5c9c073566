# ../full with HTTPS and tokens for reading. Without the Prometheus operator, build on ../tls instead.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../full
components:
  - ../../components/https
  - ../../components/read-token
