apiVersion: 1

providers:
  - name: minichain
    folder: minichain
    type: file
    # Changes in the browser would be lost with the container. Edit deploy/grafana/dashboards instead, and restart Grafana.
    allowUiUpdates: false
    options:
      path: /var/lib/minichain/dashboards
