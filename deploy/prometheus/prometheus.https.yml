# prometheus.yml for nodes that serve HTTPS and need a read token, as in deploy/compose.https.yml.
global:
  scrape_interval: 5s
  scrape_timeout: 4s
  evaluation_interval: 5s

rule_files:
  - alerts.yml

scrape_configs:
  - job_name: minichain
    scheme: https
    authorization:
      credentials_file: /scrape/token
    tls_config:
      ca_file: /scrape/ca.crt
      # Discovered nodes are scraped by IP address, which the certificate does not list.
      server_name: minichain
    # A node puts its id on its own series. These labels also name it in `up`, and so while it is down.
    honor_labels: true
    static_configs:
      - { targets: ['node1:8091'], labels: { node: node-1 } }
      - { targets: ['node2:8091'], labels: { node: node-2 } }
      - { targets: ['node3:8091'], labels: { node: node-3 } }
    # Discovers the containers of the template service `node`. There are none until the service is scaled up.
    dns_sd_configs:
      - names: [node]
        type: A
        port: 8091
        refresh_interval: 10s
