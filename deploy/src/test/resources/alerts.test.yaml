# Tests the alert rules for node failures, silent sources, lag and relay routes.
rule_files: [ ../../../etc/prometheus/alerts.yaml ]
evaluation_interval: 30s
tests:
  - name: one node of three is lost
    interval: 30s
    input_series:
      - { series: 'up{job="bindery", instance="n1"}', values: '1x20' }
      - { series: 'up{job="bindery", instance="n3"}', values: '1x4 0x16' }
      - { series: 'bindery_raft_has_leader{job="bindery", instance="n1"}', values: '1x20' }
      - { series: 'bindery_raft_voters{job="bindery", instance="n1"}', values: '3x20' }
      - { series: 'bindery_raft_voters_heard{job="bindery", instance="n1"}', values: '3x4 2x16' }
    alert_rule_test:
      - { eval_time: 2m, alertname: BinderyNodeDown }
      - eval_time: 5m
        alertname: BinderyNodeDown
        exp_alerts:
          - exp_labels: { job: bindery, instance: n3, severity: critical }
            exp_annotations: { summary: Prometheus cannot scrape node n3, runbook: docs/monitor.md#binderynodedown }
      - { eval_time: 5m, alertname: BinderyVoterMissing }
      - eval_time: 10m
        alertname: BinderyVoterMissing
        exp_alerts:
          - exp_labels: { job: bindery, instance: n1, severity: warning }
            exp_annotations: { summary: node n1 cannot reach all voters (only 2 reachable), runbook: docs/monitor.md#binderyvotermissing }
      - { eval_time: 10m, alertname: BinderyNoLeader }
  - name: a majority is lost
    interval: 30s
    input_series:
      - { series: 'bindery_raft_has_leader{job="bindery", instance="n1"}', values: '1x4 0x16' }
      - { series: 'bindery_raft_has_leader{job="bindery", instance="n2"}', values: '1x4 _x16' }
    alert_rule_test:
      - { eval_time: 2m, alertname: BinderyNoLeader }
      - eval_time: 10m
        alertname: BinderyNoLeader
        exp_alerts:
          - exp_labels: { job: bindery, severity: critical }
            exp_annotations:
              summary: "the cluster has no leader; updates and linearizable queries fail"
              runbook: docs/monitor.md#binderynoleader
  - name: a source that is silent on every node raises one alert
    interval: 30s
    input_series:
      - { series: 'bindery_source_silent{job="bindery", instance="n1", source="kea1"}', values: '0x4 1x16' }
      - { series: 'bindery_source_silent{job="bindery", instance="n2", source="kea1"}', values: '0x4 1x16' }
    alert_rule_test:
      - eval_time: 8m
        alertname: BinderySourceSilent
        exp_alerts:
          - exp_labels: { job: bindery, source: kea1, severity: critical }
            exp_annotations: { summary: source kea1 has stopped sending updates, runbook: docs/monitor.md#binderysourcesilent }
  - name: a node that lags by a few hundred entries, and one that only stalls for a moment
    interval: 30s
    input_series:
      - { series: 'bindery_raft_apply_lag_seconds{job="bindery", instance="n2"}', values: '0x2 8x18' }
      - { series: 'bindery_raft_apply_lag_entries{job="bindery", instance="n2"}', values: '0x2 400x18' }
      - { series: 'bindery_raft_apply_lag_seconds{job="bindery", instance="n3"}', values: '0.2x8 4 0.2x11' }
    alert_rule_test:
      - eval_time: 5m
        alertname: BinderyApplyLag
        exp_alerts:
          - exp_labels: { job: bindery, instance: n2, severity: warning }
            exp_annotations: { summary: n2 is 8s behind in applying the log, runbook: docs/monitor.md#binderyapplylag }
  - name: slow commits, by the histogram
    interval: 30s
    input_series:
      - { series: 'bindery_raft_commit_seconds_bucket{job="bindery", instance="n1", le="0.5"}', values: '0+10x60' }
      - { series: 'bindery_raft_commit_seconds_bucket{job="bindery", instance="n1", le="1.0"}', values: '0+20x60' }
      - { series: 'bindery_raft_commit_seconds_bucket{job="bindery", instance="n1", le="+Inf"}', values: '0+20x60' }
    alert_rule_test:
      - eval_time: 20m
        alertname: BinderyCommitSlow
        exp_alerts:
          - exp_labels: { job: bindery, instance: n1, severity: warning }
            exp_annotations:
              summary: the 99th percentile of commit latency on n1 is 990ms
              runbook: docs/monitor.md#binderycommitslow
  - name: relays without any route, without some routes, healthy, and without a server
    interval: 30s
    input_series:
      - { series: 'bindery_routes_kept{job="bindery-routes", instance="r1"}', values: '0x30' }
      - { series: 'bindery_routes_left_out{job="bindery-routes", instance="r1"}', values: '40x30' }
      - { series: 'bindery_routes_failing{job="bindery-routes", instance="r1"}', values: '0x30' }
      - { series: 'bindery_routes_kept{job="bindery-routes", instance="r2"}', values: '90x30' }
      - { series: 'bindery_routes_left_out{job="bindery-routes", instance="r2"}', values: '2x30' }
      - { series: 'bindery_routes_failing{job="bindery-routes", instance="r2"}', values: '1x30' }
      - { series: 'bindery_routes_kept{job="bindery-routes", instance="r3"}', values: '0x30' }
      - { series: 'bindery_routes_left_out{job="bindery-routes", instance="r3"}', values: '0x30' }
      - { series: 'bindery_routes_failing{job="bindery-routes", instance="r3"}', values: '0x30' }
      - { series: 'bindery_routes_answered{job="bindery-routes", instance="r3"}', values: '1x30' }
      - { series: 'bindery_routes_answered{job="bindery-routes", instance="r4"}', values: '1x2 0x28' }
    alert_rule_test:
      - eval_time: 12m
        alertname: BinderyRoutesMissing
        exp_alerts:
          - exp_labels: { job: bindery-routes, instance: r1, severity: critical }
            exp_annotations: { summary: relay r1 has no route to any delegated prefix, runbook: docs/monitor.md#binderyroutesmissing }
      - eval_time: 12m
        alertname: BinderyPrefixesWithoutRoute
        exp_alerts:
          - exp_labels: { job: bindery-routes, instance: r2, severity: warning }
            exp_annotations: { summary: relay r2 has no route to 3 delegated prefixes, runbook: docs/monitor.md#binderyprefixeswithoutroute }
      - eval_time: 12m
        alertname: BinderyRoutesNotUpdated
        exp_alerts:
          - exp_labels: { job: bindery-routes, instance: r4, severity: critical }
            exp_annotations: { summary: the routes of relay r4 are not being updated, runbook: docs/monitor.md#binderyroutesnotupdated }
