# An example configuration; see docs/monitoring.md. Use one job for each cluster, with a name that starts with "ambry".
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:
  - job_name: ambry
    static_configs:
      # The admin listener of every process. This one is the default of `ambry dev`.
      - targets: ["127.0.0.1:9001"]
    # For listeners with tokens:
    # authorization:
    #   credentials_file: /etc/prometheus/ambry-token
    # For listeners with TLS:
    # scheme: https
    # tls_config:
    #   ca_file: /etc/prometheus/ambry-ca.pem
