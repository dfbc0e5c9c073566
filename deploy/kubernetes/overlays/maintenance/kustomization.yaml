# Maintenance mode for ../tls or ../full: a deleted pod is recreated without a running node. If you use another overlay,
# add the maintenance component to it.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../tls
components:
  - ../../components/maintenance
