# ../tls or ../full, in which a deleted pod returns without a running node. For another overlay, add the component to it.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../tls
components:
  - ../../components/maintenance
