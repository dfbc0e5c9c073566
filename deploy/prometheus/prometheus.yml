# Scrapes the nodes of docker-compose.yml. For other setups, change the targets but keep the job name, which the alerts
# use. To send alerts, add an `alerting:` section with an Alertmanager. Otherwise they appear only on /alerts and in
# Grafana.
global:
  scrape_interval: 5s
  scrape_timeout: 4s
  evaluation_interval: 5s

rule_files:
  - alerts.yml

scrape_configs:
  - job_name: minichain
    # A node puts its id on its own series. These labels also name it in `up`, and so while it is down.
    honor_labels: true
    static_configs:
      - { targets: ['node1:8091'], labels: { node: node-1 } }
      - { targets: ['node2:8091'], labels: { node: node-2 } }
      - { targets: ['node3:8091'], labels: { node: node-3 } }
    # The lab lists the nodes that it has added.
    file_sd_configs:
      - files: [/lab/targets.json]
    # Discovers the containers of the template service `node`. There are none until the service is scaled up.
    dns_sd_configs:
      - names: [node]
        type: A
        port: 8091
        refresh_interval: 10s
