# The configuration of Prometheus for the project `shop` on Kubernetes.
# Each node counts only its own queued runs, so Prometheus must scrape all pods.
scrape_configs:
  - job_name: mesh
    scrape_interval: 15s
    kubernetes_sd_configs:
      - role: pod
        selectors: [{role: pod, label: mesh-cluster=shop}]
    relabel_configs:
      - {source_labels: [__meta_kubernetes_pod_container_port_name], regex: admin, action: keep}
