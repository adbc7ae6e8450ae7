# Tests alert rules over several days. Kept separate because a file has only one evaluation interval.
rule_files: [ ../../../etc/prometheus/alerts.yaml ]
evaluation_interval: 10m
tests:
  - name: a node certificate and a CA certificate expire
    interval: 2m
    input_series:
      - { series: 'bindery_tls_certificate_end_seconds{job="bindery", instance="n1"}', values: '2678400x1100' }
      - { series: 'bindery_tls_authority_end_seconds{job="bindery", instance="n1"}', values: '315360000x1100' }
      - { series: 'bindery_tls_certificate_end_seconds{job="bindery", instance="n2"}', values: '31536000x1100' }
      - { series: 'bindery_tls_authority_end_seconds{job="bindery", instance="n2"}', values: '691200x1100' }
      - { series: 'bindery_tls_certificate_end_seconds{job="bindery", instance="n3"}', values: '31536000x1100' }
      - { series: 'bindery_tls_authority_end_seconds{job="bindery", instance="n3"}', values: '315360000x1100' }
    alert_rule_test:
      - eval_time: 12h
        alertname: BinderyCertificateEnds
        exp_alerts:
          - exp_labels: { job: bindery, instance: n2, severity: warning }
            exp_annotations:
              summary: "the node or CA certificate of n2 expires in 7d 12h 0m 0s; certificates that were created together expire on all nodes on the same day"
              runbook: docs/monitor.md#binderycertificateends
      - { eval_time: 12h, alertname: BinderyCertificateEndsSoon }
      - eval_time: 36h
        alertname: BinderyCertificateEnds
        exp_alerts:
          - exp_labels: { job: bindery, instance: n1, severity: warning }
            exp_annotations:
              summary: "the node or CA certificate of n1 expires in 29d 12h 0m 0s; certificates that were created together expire on all nodes on the same day"
              runbook: docs/monitor.md#binderycertificateends
          - exp_labels: { job: bindery, instance: n2, severity: warning }
            exp_annotations:
              summary: "the node or CA certificate of n2 expires in 6d 12h 0m 0s; certificates that were created together expire on all nodes on the same day"
              runbook: docs/monitor.md#binderycertificateends
      - eval_time: 36h
        alertname: BinderyCertificateEndsSoon
        exp_alerts:
          - exp_labels: { job: bindery, instance: n2, severity: critical }
            exp_annotations:
              summary: "the node or CA certificate of n2 expires in 6d 12h 0m 0s; certificates that were created together expire on all nodes on the same day"
              runbook: docs/monitor.md#binderycertificateendssoon
