# Maintenance mode for ../members: a deleted pod is recreated without a running node.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../members
components:
  - ../../components/maintenance
