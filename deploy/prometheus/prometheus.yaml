# Scrapes the agents and the application, from their namespace. Apply kubernetes.yaml for the names below.
# Any member may keep the history of a scheduled job, so the alerts need all of them under one `job`.
global: { scrape_interval: 30s, evaluation_interval: 30s }
rule_files:
  - alerts.yaml
  # - scheduled-job.yaml # once it lists your jobs
scrape_configs:
  - job_name: shop-agents
    metrics_path: /v1/metrics
    dns_sd_configs: # those of store.yaml and of agent.yaml; a name without pods does no harm
      - { names: [hearsay-store, hearsay-agents], type: A, port: 9464 }
    relabel_configs:
      - &cluster { target_label: job, replacement: shop }
  - job_name: shop-application
    metrics_path: /metrics
    dns_sd_configs:
      - { names: [shop-pods], type: A, port: 9464 }
    relabel_configs:
      - *cluster
