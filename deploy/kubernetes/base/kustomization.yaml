# A network of three nodes. Add your own overlay (../overlays has examples) or apply it as it is:
#   kubectl apply -n minichain -k deploy/kubernetes/base
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - statefulset.yaml
  - service-peers.yaml
  - service-rest.yaml
  - pod-disruption-budget.yaml
  - network-policy.yaml
# Kustomize appends a hash of the content to the name, so changing a setting updates the StatefulSet.
configMapGenerator:
  - name: minichain-settings
    envs:
      - settings.env
images:
  - name: minichain
    newName: minichain
    newTag: local
