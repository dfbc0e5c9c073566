apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: minichain
  labels:
    app.kubernetes.io/name: minichain
spec:
  # Gives the job the name `minichain`, which the alerts and dashboards use.
  jobLabel: app.kubernetes.io/name
  # Select only the headless service, because it includes nodes that are not ready.
  selector:
    matchLabels:
      app.kubernetes.io/name: minichain
      app.kubernetes.io/component: peers
  endpoints:
    - port: http
      path: /metrics
      # The interval is short because the alerts compare samples taken from different nodes at about the same time.
      interval: 5s
      scrapeTimeout: 4s
      # A node's id is its pod's name. This label also names the node in `up`, and so while it is down.
      honorLabels: true
      relabelings:
        - { sourceLabels: [__meta_kubernetes_pod_name], targetLabel: node }
