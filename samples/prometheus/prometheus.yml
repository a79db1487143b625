# Prometheus finds the nodes through their discovery seed. Each needs MESH_ADMIN=0.0.0.0:9464.
global:
  scrape_interval: 15s
  evaluation_interval: 15s
rule_files: [alerts.yml]
scrape_configs:
  - job_name: mesh
    dns_sd_configs:
      - {names: [shop-nodes.internal], type: A, port: 9464}
