# Tests that ordinary events fire no alert, each beside the most similar fault, which must fire.
rule_files: [ ../../../etc/prometheus/alerts.yaml ]
evaluation_interval: 1m
tests:
  - name: a router with a new relay-ID (bindery), and one whose query fails (other)
    interval: 1m
    input_series:
      - { series: 'bindery_problem{job="bindery", instance="a", check="requestors", problem="new-relay-id", can_cost_routes="false"}', values: '1x60' }
      - { series: 'bindery_problem{job="other", instance="b", check="requestors", problem="query-failed", can_cost_routes="true"}', values: '1x60' }
    promql_expr_test:
      - { eval_time: 60m, expr: 'max_over_time(ALERTS{job="bindery"}[1h])' }
      - eval_time: 60m
        expr: 'count(ALERTS{job="other", alertstate="firing"})'
        exp_samples: [ { labels: '{}', value: 1 } ]
  - name: an idle spare (kea1), and a guest that can cost routes (kea2)
    interval: 1m
    input_series:
      - { series: 'bindery_problem{job="bindery", instance="a", check="feed", problem="duplicate-feeder", source="kea1", can_cost_routes="false"}', values: '1x60' }
      - { series: 'bindery_source_warning{job="bindery", instance="a", source="kea1", warning="duplicate-feeder"}', values: '1x60' }
      - { series: 'bindery_problem{job="bindery", instance="a", check="feed", problem="duplicate-feeder", source="kea2", can_cost_routes="true"}', values: '1x60' }
      - { series: 'bindery_source_warning{job="bindery", instance="a", source="kea2", warning="duplicate-feeder"}', values: '1x60' }
    promql_expr_test:
      - { eval_time: 60m, expr: 'max_over_time(ALERTS{source="kea1"}[1h])' }
    alert_rule_test:
      - { eval_time: 60m, alertname: BinderySourceWarning }
      - eval_time: 2m
        alertname: BinderySourceIncomplete
        exp_alerts:
          - exp_labels: { job: bindery, source: kea2, warning: duplicate-feeder, severity: warning }
            exp_annotations:
              summary: "answers may lack data of source kea2; bindery status names the cause"
              runbook: docs/monitor.md#binderysourceincomplete
  - name: a relay polls during a first resync of 4 minutes, and another retries every 4 minutes in vain
    interval: 15s
    input_series:
      - { series: 'bindery_leasequery_withheld_total{job="bindery", instance="resync", reason="first_sync"}', values: '0x7 1+1x15 16x100' }
      - { series: 'bindery_leasequery_queries_total{job="bindery", instance="resync", outcome="terminated"}', values: '0x7 1+1x15 16x100' }
      - { series: 'bindery_leasequery_withheld_total{job="bindery", instance="fault", reason="silent"}', values: '0x7 1x15 2x15 3x100' }
      - { series: 'bindery_leasequery_queries_total{job="bindery", instance="fault", outcome="terminated"}', values: '0x7 1x15 2x15 3x100' }
    promql_expr_test:
      - eval_time: 30m
        expr: 'max by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[30m]))'
        exp_samples:
          - { labels: '{alertname="BinderyAnswersWithheld", instance="fault"}', value: 1 }
          - { labels: '{alertname="BinderyAnswersTerminated", instance="fault"}', value: 1 }
  - name: a resync rejects leases for 4 minutes, and a client's update is rejected every 8 minutes
    interval: 15s
    input_series:
      - { series: 'bindery_feed_rejects_total{job="bindery", instance="resync", reason="too_many_leases"}', values: '0x7 1+1x15 16x100' }
      - { series: 'bindery_feed_rejects_total{job="bindery", instance="fault", reason="bad_prefix"}', values: '0x7 1x31 2x100' }
    promql_expr_test:
      - eval_time: 30m
        expr: 'max by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[30m]))'
        exp_samples:
          - { labels: '{alertname="BinderyFeedRejects", instance="fault"}', value: 1 }
  - name: writes fail during one election, and for 10 minutes
    interval: 15s
    input_series:
      - { series: 'bindery_raft_proposals_failed_total{job="bindery", instance="election"}', values: '0x24 200x100' }
      - { series: 'bindery_raft_proposals_failed_total{job="bindery", instance="fault"}', values: '0x24 3+3x39 120x60' }
    promql_expr_test:
      - eval_time: 30m
        expr: 'max by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[30m]))'
        exp_samples:
          - { labels: '{alertname="BinderyProposalsFail", instance="fault"}', value: 1 }
  # The ends of a range fall between scrapes, so increase() extrapolates. An interval of 23 s causes that here.
  - name: counts at the threshold, as after a rolling restart of five nodes, and one above it
    interval: 23s
    input_series:
      - { series: 'bindery_raft_leader_changes_total{job="bindery", instance="restart"}', values: '7x40 8 9 1 2 3x40' }
      - { series: 'bindery_raft_leader_changes_total{job="bindery", instance="fault"}', values: '7x40 8+1x5 13x40' }
      - { series: 'bindery_leasequery_stalled_total{job="bindery", instance="three"}', values: '0x40 1 2 3x40' }
      - { series: 'bindery_leasequery_over_time_total{job="bindery", instance="three"}', values: '0x40 1 2 3x40' }
      - { series: 'bindery_leasequery_stalled_total{job="bindery", instance="stalled"}', values: '0x40 1 2 3 4x40' }
      - { series: 'bindery_leasequery_over_time_total{job="bindery", instance="slow"}', values: '0x40 1 2 3 4x40' }
    promql_expr_test:
      - eval_time: 30m
        expr: 'max by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[30m]))'
        exp_samples:
          - { labels: '{alertname="BinderyLeaderChanges", instance="fault"}', value: 1 }
          - { labels: '{alertname="BinderyStalls", instance="stalled"}', value: 1 }
          - { labels: '{alertname="BinderyStalls", instance="slow"}', value: 1 }
  - name: a small disk loses space once, and disks that keep losing it
    interval: 1m
    input_series:
      - { series: 'bindery_disk_usable_bytes{job="bindery", instance="backup"}', values: '12e9x360 9e9x360' }
      - { series: 'bindery_disk_usable_bytes{job="bindery", instance="import"}', values: '12e9x360 12e9-15e7x20 9e9-1e5x340' }
      - { series: 'bindery_disk_usable_bytes{job="bindery", instance="new"}', values: '_x359 4e9x30 4e9-1e8x10 3e9x320' }
      - { series: 'bindery_disk_usable_bytes{job="bindery", instance="steady"}', values: '12e9x360 12e9-15e6x360' }
      - { series: 'bindery_disk_usable_bytes{job="bindery", instance="hourly"}', values: '12e9x360 11e9x59 10e9x59 9e9x59 8e9x59 7e9x59 6e9x59' }
      - { series: 'bindery_disk_usable_bytes{job="bindery", instance="backup-then-steady"}', values: '12e9x360 4e9-4e6x360' }
    promql_expr_test:
      - eval_time: 12h
        expr: 'max by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[12h]))'
        exp_samples:
          - { labels: '{alertname="BinderyDiskFilling", instance="steady"}', value: 1 }
          - { labels: '{alertname="BinderyDiskFilling", instance="hourly"}', value: 1 }
          - { labels: '{alertname="BinderyDiskFilling", instance="backup-then-steady"}', value: 1 }
