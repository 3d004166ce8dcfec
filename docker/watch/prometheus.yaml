# Scrape targets and alert rules. Add each new data node here, with the port of its `metrics.listen`.

global:
  scrape_interval: 5s
  evaluation_interval: 5s

rule_files: [alerts.yaml]

scrape_configs:
  # Each data node that the cluster is to have: the alerts count them.
  - job_name: lockstep-nodes
    static_configs:
      - targets: ["node-1:7201", "node-2:7202", "node-3:7203"]
  - job_name: lockstep-gateways
    static_configs:
      - targets: ["gateway-1:7201", "gateway-2:7201"]
