# A pod that you delete is recreated with the same volumes and settings, but without a running node, so that you can
# restore a backup or reindex with `kubectl exec`. The other pods keep running.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - path: statefulset.yaml
