# Each pod gets a member key in its own volume, and reads the member list from the ConfigMap minichain-members.
# ../../members.sh creates that ConfigMap. It is not listed as a resource, so `kubectl apply` never resets the list, and
# its name has no content hash that would restart the pods. The network needs its own name: see ../../overlays/members.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - guard.yaml
configMapGenerator:
  - name: minichain-guard
    files:
      - guard.mjs
patches:
  - path: statefulset.yaml
  - target:
      kind: PodDisruptionBudget
      name: minichain
    patch: |
      - op: replace
        path: /spec/selector
        value:
          matchLabels:
            app.kubernetes.io/name: minichain
          matchExpressions:
            - { key: app.kubernetes.io/component, operator: In, values: [node, guard] }
replacements:
  - source:
      kind: StatefulSet
      fieldPath: spec.template.spec.containers.[name=node].image
    targets:
      - select:
          kind: StatefulSet
          name: minichain
        fieldPaths:
          - spec.template.spec.initContainers.[name=member].image
      - select:
          kind: Deployment
          name: minichain-guard
        fieldPaths:
          - spec.template.spec.containers.[name=guard].image
