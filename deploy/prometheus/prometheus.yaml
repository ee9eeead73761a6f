# Scrapes the agents of kubernetes/agent.yaml, from their namespace.
global: { scrape_interval: 30s, evaluation_interval: 30s }
rule_files: [alerts.yaml]
scrape_configs:
  - job_name: shop
    metrics_path: /v1/metrics
    authorization: { credentials_file: /run/secrets/hearsay/token }
    dns_sd_configs:
      - { names: [gossip], type: A, port: 7980 }
