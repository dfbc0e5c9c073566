apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: minichain
  labels:
    app.kubernetes.io/name: minichain
    app.kubernetes.io/component: node
spec:
  maxUnavailable: 1
  # A pod that is not ready must not prevent its machine from being drained.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: minichain
      app.kubernetes.io/component: node
