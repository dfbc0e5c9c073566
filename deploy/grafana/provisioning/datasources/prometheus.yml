apiVersion: 1

datasources:
  - name: minichain
    uid: minichain-prometheus
    type: prometheus
    access: proxy
    url: http://prometheus:9090
    isDefault: true
    editable: false
    jsonData:
      httpMethod: POST
      prometheusType: Prometheus
      # The scrape_interval of prometheus.yml. $__rate_interval is at least four times this value.
      timeInterval: 5s
