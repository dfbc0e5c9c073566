# ../members, in which a deleted pod returns without a running node.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../members
components:
  - ../../components/maintenance
