# Tests each alert that alerts.test.yaml and alerts-days.test.yaml do not. Instance a has the problem from the start, and instance b never has it.
rule_files: [ ../../../etc/prometheus/alerts.yaml ]
evaluation_interval: 1m
tests:
  - name: BinderyNotReady
    interval: 1m
    input_series:
      - { series: 'bindery_ready{job="bindery", instance="a"}', values: '0x2' }
      - { series: 'bindery_ready{job="bindery", instance="b"}', values: '1x2' }
    alert_rule_test:
      - { eval_time: 1m, alertname: BinderyNotReady }
      - eval_time: 2m
        alertname: BinderyNotReady
        exp_alerts:
          - exp_labels: { job: bindery, instance: a, severity: critical }
            exp_annotations:
              summary: "node a is not ready to serve"
              runbook: docs/monitor.md#binderynotready
  - name: A node without data names both choices
    interval: 1m
    input_series:
      - { series: 'bindery_ready{job="bindery", instance="a"}', values: '0x2' }
      - { series: 'bindery_raft_has_leader{job="bindery", instance="a"}', values: '0x2' }
      - { series: 'bindery_raft_waiting_to_join{job="bindery", instance="a"}', values: '1x2' }
    alert_rule_test:
      - eval_time: 2m
        alertname: BinderyNotReady
        exp_alerts:
          - exp_labels: { job: bindery, instance: a, severity: critical }
            exp_annotations:
              summary: "node a is not ready to serve; it has no data: mount its disk, add it with bindery member add, or create a new cluster with bindery node --init"
              runbook: docs/monitor.md#binderynotready
      - eval_time: 2m
        alertname: BinderyNoLeader
        exp_alerts:
          - exp_labels: { job: bindery, severity: critical }
            exp_annotations:
              summary: "the cluster has no leader; updates and linearizable queries fail; a node has no data: mount its disk, or create a new cluster with bindery node --init"
              runbook: docs/monitor.md#binderynoleader
  - name: BinderyClusterUnavailable
    interval: 1m
    input_series:
      - { series: 'bindery_cluster_state{job="bindery", instance="a", state="unavailable"}', values: '1x1' }
    alert_rule_test:
      - { eval_time: 0m, alertname: BinderyClusterUnavailable }
      - eval_time: 1m
        alertname: BinderyClusterUnavailable
        exp_alerts:
          - exp_labels: { job: bindery, severity: critical }
            exp_annotations:
              summary: "every node is down or reports that the cluster is unavailable"
              runbook: docs/monitor.md#binderyclusterunavailable
  - name: BinderyClusterDegraded
    interval: 1m
    input_series:
      - { series: 'bindery_cluster_state{job="bindery", instance="a", state="degraded"}', values: '1x2' }
      - { series: 'bindery_cluster_state{job="bindery", instance="b", state="degraded"}', values: '0x2' }
    alert_rule_test:
      - { eval_time: 1m, alertname: BinderyClusterDegraded }
      - eval_time: 2m
        alertname: BinderyClusterDegraded
        exp_alerts:
          - exp_labels: { job: bindery, severity: warning }
            exp_annotations:
              summary: "the cluster is degraded; run bindery status for the reason"
              runbook: docs/monitor.md#binderyclusterdegraded
  - name: BinderyLeaderChanges
    interval: 1m
    input_series:
      - { series: 'bindery_raft_leader_changes_total{job="bindery", instance="a"}', values: '0+1x15' }
      - { series: 'bindery_raft_leader_changes_total{job="bindery", instance="b"}', values: '3x15' }
    alert_rule_test:
      - { eval_time: 0m, alertname: BinderyLeaderChanges }
      - eval_time: 15m
        alertname: BinderyLeaderChanges
        exp_alerts:
          - exp_labels: { job: bindery, instance: a, severity: warning }
            exp_annotations:
              summary: "the leader changed 15 times in 15 minutes"
              runbook: docs/monitor.md#binderyleaderchanges
  - name: BinderyProposalsFail
    interval: 1m
    input_series:
      - { series: 'bindery_raft_proposals_failed_total{job="bindery", instance="a"}', values: '0+60x10' }
      - { series: 'bindery_raft_proposals_failed_total{job="bindery", instance="b"}', values: '0+1x10' }
    alert_rule_test:
      - { eval_time: 4m, alertname: BinderyProposalsFail }
      - eval_time: 10m
        alertname: BinderyProposalsFail
        exp_alerts:
          - exp_labels: { job: bindery, instance: a, severity: warning }
            exp_annotations:
              summary: "Raft proposals are failing on a"
              runbook: docs/monitor.md#binderyproposalsfail
  - name: BinderySnapshotOld
    interval: 1m
    input_series:
      - { series: 'bindery_raft_snapshot_age_seconds{job="bindery", instance="a"}', values: '4000x10' }
      - { series: 'bindery_raft_snapshot_age_seconds{job="bindery", instance="b"}', values: '600x10' }
    alert_rule_test:
      - { eval_time: 9m, alertname: BinderySnapshotOld }
      - eval_time: 10m
        alertname: BinderySnapshotOld
        exp_alerts:
          - exp_labels: { job: bindery, instance: a, severity: warning }
            exp_annotations:
              summary: "a has taken no Raft snapshot for 1h 6m 40s"
              runbook: docs/monitor.md#binderysnapshotold
  - name: BinderyLogLarge
    interval: 1m
    input_series:
      - { series: 'bindery_raft_log_bytes{job="bindery", instance="a"}', values: '5000000000x15' }
      - { series: 'bindery_raft_log_bytes{job="bindery", instance="b"}', values: '1000000000x15' }
    alert_rule_test:
      - { eval_time: 14m, alertname: BinderyLogLarge }
      - eval_time: 15m
        alertname: BinderyLogLarge
        exp_alerts:
          - exp_labels: { job: bindery, instance: a, severity: warning }
            exp_annotations:
              summary: "the Raft log of a has grown to 5GB"
              runbook: docs/monitor.md#binderyloglarge
  - name: BinderyDiskFault
    interval: 1m
    input_series:
      - { series: 'bindery_disk_fault{job="bindery", instance="a"}', values: '1x1' }
      - { series: 'bindery_disk_fault{job="bindery", instance="b"}', values: '0x1' }
    alert_rule_test:
      - { eval_time: 0m, alertname: BinderyDiskFault }
      - eval_time: 1m
        alertname: BinderyDiskFault
        exp_alerts:
          - exp_labels: { job: bindery, instance: a, severity: critical }
            exp_annotations:
              summary: "the disk of a is slow, fails writes or is low on space"
              runbook: docs/monitor.md#binderydiskfault
  - name: BinderyDiskFilling
    interval: 1m
    input_series:
      - { series: 'bindery_disk_usable_bytes{job="bindery", instance="a"}', values: '1000000000-1000000x65' }
      - { series: 'bindery_disk_usable_bytes{job="bindery", instance="b"}', values: '1000000000x65' }
    alert_rule_test:
      - { eval_time: 59m, alertname: BinderyDiskFilling }
      - eval_time: 65m
        alertname: BinderyDiskFilling
        exp_alerts:
          - exp_labels: { job: bindery, instance: a, severity: warning }
            exp_annotations:
              summary: "the disk of a will be full within a day"
              runbook: docs/monitor.md#binderydiskfilling
  - name: BinderyWriteStopped
    interval: 1m
    input_series:
      - { series: 'bindery_store_write_stopped{job="bindery", instance="a"}', values: '1x1' }
      - { series: 'bindery_store_write_stopped{job="bindery", instance="b"}', values: '0x1' }
    alert_rule_test:
      - { eval_time: 0m, alertname: BinderyWriteStopped }
      - eval_time: 1m
        alertname: BinderyWriteStopped
        exp_alerts:
          - exp_labels: { job: bindery, instance: a, severity: critical }
            exp_annotations:
              summary: "RocksDB on a has stopped writes until compaction catches up"
              runbook: docs/monitor.md#binderywritestopped
  - name: BinderyCompactionBehind
    interval: 1m
    input_series:
      - { series: 'bindery_store_compaction_pending_bytes{job="bindery", instance="a"}', values: '40000000000x30' }
      - { series: 'bindery_store_compaction_pending_bytes{job="bindery", instance="b"}', values: '1000000000x30' }
    alert_rule_test:
      - { eval_time: 29m, alertname: BinderyCompactionBehind }
      - eval_time: 30m
        alertname: BinderyCompactionBehind
        exp_alerts:
          - exp_labels: { job: bindery, instance: a, severity: warning }
            exp_annotations:
              summary: "RocksDB compaction on a is 40GB behind"
              runbook: docs/monitor.md#binderycompactionbehind
  - name: BinderyClockOff
    interval: 1m
    input_series:
      - { series: 'bindery_clock_offset_seconds{job="bindery", instance="a"}', values: '3x2' }
      - { series: 'bindery_clock_offset_seconds{job="bindery", instance="b"}', values: '1x2' }
    alert_rule_test:
      - { eval_time: 1m, alertname: BinderyClockOff }
      - eval_time: 2m
        alertname: BinderyClockOff
        exp_alerts:
          - exp_labels: { job: bindery, instance: a, severity: warning }
            exp_annotations:
              summary: "the clock of a differs from the median of the members' clocks by 3s"
              runbook: docs/monitor.md#binderyclockoff
  - name: BinderySourceDisconnected
    interval: 1m
    input_series:
      - { series: 'bindery_source_disconnected{job="bindery", instance="a", source="kea1"}', values: '1x1' }
      - { series: 'bindery_source_disconnected{job="bindery", instance="b", source="kea1"}', values: '0x1' }
      - { series: 'bindery_source_disconnected{job="bindery", instance="a", source="kea2"}', values: '0x1' }
      - { series: 'bindery_source_disconnected{job="bindery", instance="b", source="kea2"}', values: '0x1' }
    alert_rule_test:
      - { eval_time: 0m, alertname: BinderySourceDisconnected }
      - eval_time: 1m
        alertname: BinderySourceDisconnected
        exp_alerts:
          - exp_labels: { job: bindery, source: kea1, severity: critical }
            exp_annotations:
              summary: "no feeder of source kea1 is connected; new leases are missing"
              runbook: docs/monitor.md#binderysourcedisconnected
  - name: BinderyClockJumped
    interval: 1m
    input_series:
      - { series: 'bindery_cluster_time_contradicted{job="bindery", instance="a"}', values: '1x1' }
    alert_rule_test:
      - { eval_time: 0m, alertname: BinderyClockJumped }
      - eval_time: 1m
        alertname: BinderyClockJumped
        exp_alerts:
          - exp_labels: { job: bindery, severity: critical }
            exp_annotations:
              summary: "the nodes' clocks have jumped ahead of a DHCPv6 server's clock"
              runbook: docs/monitor.md#binderyclockjumped
  - name: BinderyStoreDamaged
    interval: 1m
    input_series:
      - { series: 'bindery_store_damaged{job="bindery", instance="a"}', values: '0x10' }
      - { series: 'bindery_store_hash_mismatch{job="bindery", instance="a"}', values: '1x10' }
    alert_rule_test:
      - { eval_time: 9m, alertname: BinderyStoreDamaged }
      - eval_time: 10m
        alertname: BinderyStoreDamaged
        exp_alerts:
          - exp_labels: { job: bindery, instance: a, severity: critical }
            exp_annotations:
              summary: "the store of a is damaged or differs from another, and is not repaired"
              runbook: docs/monitor.md#binderystoredamaged
  - name: BinderyStoreRepaired
    interval: 1m
    input_series:
      - { series: 'bindery_store_repair_timestamp_seconds{job="bindery", instance="a"}', values: '0 50' }
    alert_rule_test:
      - { eval_time: 0m, alertname: BinderyStoreRepaired }
      - eval_time: 1m
        alertname: BinderyStoreRepaired
        exp_alerts:
          - exp_labels: { job: bindery, instance: a, severity: warning }
            exp_annotations:
              summary: "a has replaced a damaged store; check its disk"
              runbook: docs/monitor.md#binderystorerepaired
  - name: BinderyDataLost
    interval: 1m
    input_series:
      - { series: 'bindery_data_lost_timestamp_seconds{job="bindery", instance="a"}', values: '0 50' }
    alert_rule_test:
      - { eval_time: 0m, alertname: BinderyDataLost }
      - eval_time: 1m
        alertname: BinderyDataLost
        exp_alerts:
          - exp_labels: { job: bindery, severity: critical }
            exp_annotations:
              summary: "the cluster has lost acknowledged updates; the feeders resync"
              runbook: docs/monitor.md#binderydatalost
  - name: BinderyScrubOverdue
    interval: 1m
    input_series:
      - { series: 'bindery_store_scrub_timestamp_seconds{job="bindery", instance="a"}', values: '-200000x360' }
      - { series: 'bindery_store_scrub_timestamp_seconds{job="bindery", instance="new"}', values: '-200000x360' }
      - { series: 'process_start_time_seconds{job="bindery", instance="new"}', values: '0x360' }
    alert_rule_test:
      - { eval_time: 359m, alertname: BinderyScrubOverdue }
      - eval_time: 360m
        alertname: BinderyScrubOverdue
        exp_alerts:
          - exp_labels: { job: bindery, instance: a, severity: warning }
            exp_annotations:
              summary: "a has not verified its store for two days"
              runbook: docs/monitor.md#binderyscruboverdue
  - name: BinderySourceBehind
    interval: 1m
    input_series:
      - { series: 'bindery_source_warning{job="bindery", instance="a", source="kea1", warning="behind"}', values: '1x1' }
      - { series: 'bindery_source_warning{job="bindery", instance="a", source="kea2", warning="behind"}', values: '0x1' }
      - { series: 'bindery_source_warning{job="bindery", instance="a", source="kea2", warning="gap"}', values: '1x1' }
    alert_rule_test:
      - { eval_time: 0m, alertname: BinderySourceBehind }
      - eval_time: 1m
        alertname: BinderySourceBehind
        exp_alerts:
          - exp_labels: { job: bindery, source: kea1, severity: warning }
            exp_annotations:
              summary: "source kea1 is more than 10 s behind; its newest leases are missing"
              runbook: docs/monitor.md#binderysourcebehind
  - name: BinderySourceIncomplete
    interval: 1m
    input_series:
      - { series: 'bindery_problem{job="bindery", instance="a", check="feed", problem="gap", source="kea1", can_cost_routes="true"}', values: '1x2' }
      - { series: 'bindery_problem{job="bindery", instance="a", check="feed", problem="disconnected", source="kea1", can_cost_routes="true"}', values: '1x2' }
      - { series: 'bindery_problem{job="bindery", instance="a", check="feed", problem="certificate", source="kea1", can_cost_routes="false"}', values: '1x2' }
      - { series: 'bindery_problem{job="bindery", instance="a", check="feed", problem="sweep-held", source="kea1", can_cost_routes="false"}', values: '1x2' }
      - { series: 'bindery_problem{job="bindery", instance="a", check="disk", problem="disk", can_cost_routes="false"}', values: '1x2' }
      - { series: 'bindery_problem{job="bindery", instance="a", check="config", problem="config", can_cost_routes="true"}', values: '1x2' }
    alert_rule_test:
      - { eval_time: 1m, alertname: BinderySourceIncomplete }
      - eval_time: 2m
        alertname: BinderySourceIncomplete
        exp_alerts:
          - exp_labels: { job: bindery, source: kea1, warning: gap, severity: warning }
            exp_annotations:
              summary: "answers may lack data of source kea1; bindery status names the cause"
              runbook: docs/monitor.md#binderysourceincomplete
  - name: BinderySourceWarning
    interval: 1m
    input_series:
      - { series: 'bindery_problem{job="bindery", instance="a", check="feed", problem="gap", source="kea1", can_cost_routes="true"}', values: '1x30' }
      - { series: 'bindery_problem{job="bindery", instance="a", check="feed", problem="disconnected", source="kea1", can_cost_routes="true"}', values: '1x30' }
      - { series: 'bindery_problem{job="bindery", instance="a", check="feed", problem="certificate", source="kea1", can_cost_routes="false"}', values: '1x30' }
      - { series: 'bindery_problem{job="bindery", instance="a", check="feed", problem="sweep-held", source="kea1", can_cost_routes="false"}', values: '1x30' }
      - { series: 'bindery_problem{job="bindery", instance="a", check="disk", problem="disk", can_cost_routes="false"}', values: '1x30' }
      - { series: 'bindery_problem{job="bindery", instance="a", check="config", problem="config", can_cost_routes="true"}', values: '1x30' }
    alert_rule_test:
      - { eval_time: 29m, alertname: BinderySourceWarning }
      - eval_time: 30m
        alertname: BinderySourceWarning
        exp_alerts:
          - exp_labels: { job: bindery, source: kea1, warning: certificate, severity: warning }
            exp_annotations:
              summary: "source kea1 has the warning certificate; run bindery status for details"
              runbook: docs/monitor.md#binderysourcewarning
  - name: BinderyRequestorFailing
    interval: 1m
    input_series:
      - { series: 'bindery_problem{job="bindery", instance="a", check="requestors", problem="query-failed", can_cost_routes="true"}', values: '1x5' }
      - { series: 'bindery_problem{job="bindery", instance="b", check="requestors", problem="query-failed", can_cost_routes="true"}', values: '1x5' }
      - { series: 'bindery_problem{job="bindery", instance="a", check="requestors", problem="unlisted-requestor", can_cost_routes="false"}', values: '1x5' }
    alert_rule_test:
      - { eval_time: 4m, alertname: BinderyRequestorFailing }
      - eval_time: 5m
        alertname: BinderyRequestorFailing
        exp_alerts:
          - exp_labels: { job: bindery, problem: query-failed, severity: warning }
            exp_annotations:
              summary: "a listed router or a local program may get no answer (query-failed); bindery health names it"
              runbook: docs/monitor.md#binderyrequestorfailing
  - name: BinderyConfigRefused
    interval: 1m
    input_series:
      - { series: 'bindery_problem{job="bindery", instance="a", check="config", problem="config", can_cost_routes="true"}', values: '1x2' }
    alert_rule_test:
      - { eval_time: 1m, alertname: BinderyConfigRefused }
      - eval_time: 2m
        alertname: BinderyConfigRefused
        exp_alerts:
          - exp_labels: { job: bindery, instance: a, severity: warning }
            exp_annotations:
              summary: "a could not restart with its configuration file"
              runbook: docs/monitor.md#binderyconfigrefused
  - name: BinderyLogLinesDropped
    interval: 1m
    input_series:
      - { series: 'bindery_problem{job="bindery", instance="a", check="log", problem="log", can_cost_routes="false"}', values: '1x1' }
    alert_rule_test:
      - { eval_time: 0m, alertname: BinderyLogLinesDropped }
      - eval_time: 1m
        alertname: BinderyLogLinesDropped
        exp_alerts:
          - exp_labels: { job: bindery, instance: a, severity: warning }
            exp_annotations:
              summary: "a has dropped log lines"
              runbook: docs/monitor.md#binderyloglinesdropped
  - name: BinderySweepHeld
    interval: 1m
    input_series:
      - { series: 'bindery_jobs{job="bindery", instance="a", kind="sweep_held"}', values: '1x5' }
      - { series: 'bindery_jobs{job="bindery", instance="b", kind="sweep_held"}', values: '0x5' }
    alert_rule_test:
      - { eval_time: 4m, alertname: BinderySweepHeld }
      - eval_time: 5m
        alertname: BinderySweepHeld
        exp_alerts:
          - exp_labels: { job: bindery, severity: warning }
            exp_annotations:
              summary: "a DHCP server may have lost leases, which are on hold; run bindery health now, which says whether to stop the server or leave it running"
              runbook: docs/monitor.md#binderysweepheld
  - name: BinderyFeedRejects
    interval: 1m
    input_series:
      - { series: 'bindery_feed_rejects_total{job="bindery", instance="a", reason="bad_client"}', values: '0+1x20' }
      - { series: 'bindery_feed_rejects_total{job="bindery", instance="b", reason="bad_client"}', values: '5x20' }
    alert_rule_test:
      - { eval_time: 14m, alertname: BinderyFeedRejects }
      - eval_time: 20m
        alertname: BinderyFeedRejects
        exp_alerts:
          - exp_labels: { job: bindery, instance: a, reason: bad_client, severity: warning }
            exp_annotations:
              summary: "a is rejecting lease updates: bad_client"
              runbook: docs/monitor.md#binderyfeedrejects
  - name: BinderyFeedSlow
    interval: 1m
    input_series:
      - { series: 'bindery_feed_acknowledge_seconds_bucket{job="bindery", instance="a", le="1.0"}', values: '0x15' }
      - { series: 'bindery_feed_acknowledge_seconds_bucket{job="bindery", instance="b", le="1.0"}', values: '0+10x15' }
      - { series: 'bindery_feed_acknowledge_seconds_bucket{job="bindery", instance="a", le="5.0"}', values: '0x15' }
      - { series: 'bindery_feed_acknowledge_seconds_bucket{job="bindery", instance="b", le="5.0"}', values: '0+10x15' }
      - { series: 'bindery_feed_acknowledge_seconds_bucket{job="bindery", instance="a", le="+Inf"}', values: '0+10x15' }
      - { series: 'bindery_feed_acknowledge_seconds_bucket{job="bindery", instance="b", le="+Inf"}', values: '0+10x15' }
    alert_rule_test:
      - { eval_time: 9m, alertname: BinderyFeedSlow }
      - eval_time: 15m
        alertname: BinderyFeedSlow
        exp_alerts:
          - exp_labels: { job: bindery, instance: a, severity: warning }
            exp_annotations:
              summary: "the 99th percentile of feed acknowledgement latency on a is 5s"
              runbook: docs/monitor.md#binderyfeedslow
  - name: BinderyAnswersWithheld
    interval: 1m
    input_series:
      - { series: 'bindery_leasequery_withheld_total{job="bindery", instance="a", reason="silent"}', values: '0+1x11' }
      - { series: 'bindery_leasequery_withheld_total{job="bindery", instance="b", reason="silent"}', values: '5x11' }
    alert_rule_test:
      - { eval_time: 10m, alertname: BinderyAnswersWithheld }
      - eval_time: 11m
        alertname: BinderyAnswersWithheld
        exp_alerts:
          - exp_labels: { job: bindery, instance: a, reason: silent, severity: warning }
            exp_annotations:
              summary: "a is withholding empty answers because its data may be incomplete: silent"
              runbook: docs/monitor.md#binderyanswerswithheld
  - name: BinderyAnswersTerminated
    interval: 1m
    input_series:
      - { series: 'bindery_leasequery_queries_total{job="bindery", instance="a", outcome="terminated"}', values: '0+1x11' }
      - { series: 'bindery_leasequery_queries_total{job="bindery", instance="b", outcome="terminated"}', values: '5x11' }
    alert_rule_test:
      - { eval_time: 10m, alertname: BinderyAnswersTerminated }
      - eval_time: 11m
        alertname: BinderyAnswersTerminated
        exp_alerts:
          - exp_labels: { job: bindery, instance: a, severity: warning }
            exp_annotations:
              summary: "a is ending queries with QueryTerminated"
              runbook: docs/monitor.md#binderyanswersterminated
  - name: BinderyStaleReads
    interval: 1m
    input_series:
      - { series: 'bindery_leasequery_stale_reads_total{job="bindery", instance="a"}', values: '0+1x2' }
      - { series: 'bindery_leasequery_stale_reads_total{job="bindery", instance="b"}', values: '5x2' }
    alert_rule_test:
      - { eval_time: 0m, alertname: BinderyStaleReads }
      - eval_time: 2m
        alertname: BinderyStaleReads
        exp_alerts:
          - exp_labels: { job: bindery, instance: a, severity: warning }
            exp_annotations:
              summary: "a has no quorum and is answering from data that may be stale"
              runbook: docs/monitor.md#binderystalereads
  - name: BinderyStalls
    interval: 1m
    input_series:
      - { series: 'bindery_leasequery_stalled_total{job="bindery", instance="a"}', values: '0+1x10' }
      - { series: 'bindery_leasequery_stalled_total{job="bindery", instance="b"}', values: '5x10' }
    alert_rule_test:
      - { eval_time: 0m, alertname: BinderyStalls }
      - eval_time: 10m
        alertname: BinderyStalls
        exp_alerts:
          - exp_labels: { job: bindery, instance: a, severity: warning }
            exp_annotations:
              summary: "a is disconnecting requestors that read answers too slowly"
              runbook: docs/monitor.md#binderystalls
  - name: BinderyConnectionsOverCap
    interval: 1m
    input_series:
      - { series: 'bindery_leasequery_wait_timeouts_total{job="bindery", instance="a"}', values: '0+1x2' }
      - { series: 'bindery_leasequery_wait_timeouts_total{job="bindery", instance="b"}', values: '5x2' }
    alert_rule_test:
      - { eval_time: 0m, alertname: BinderyConnectionsOverCap }
      - eval_time: 2m
        alertname: BinderyConnectionsOverCap
        exp_alerts:
          - exp_labels: { job: bindery, instance: a, severity: warning }
            exp_annotations:
              summary: "a is refusing requestors because of its connection limits"
              runbook: docs/monitor.md#binderyconnectionsovercap
  - name: BinderyUnknownRequestor
    interval: 1m
    input_series:
      - { series: 'bindery_leasequery_turned_away_total{job="bindery", instance="a"}', values: '0+1x2' }
      - { series: 'bindery_leasequery_turned_away_total{job="bindery", instance="b"}', values: '5x2' }
    alert_rule_test:
      - { eval_time: 0m, alertname: BinderyUnknownRequestor }
      - eval_time: 2m
        alertname: BinderyUnknownRequestor
        exp_alerts:
          - exp_labels: { job: bindery, instance: a, severity: info }
            exp_annotations:
              summary: "a refused a requestor that is not listed in leasequery.requestors"
              runbook: docs/monitor.md#binderyunknownrequestor
  - name: BinderyHeapFull
    interval: 1m
    input_series:
      - { series: 'jvm_memory_used_bytes{job="bindery", instance="a", area="heap"}', values: '99x15' }
      - { series: 'jvm_memory_used_bytes{job="bindery", instance="b", area="heap"}', values: '50x15' }
      - { series: 'jvm_memory_used_bytes{job="other", instance="c", area="heap"}', values: '99x15' }
      - { series: 'jvm_memory_max_bytes{job="other", instance="c", area="heap"}', values: '100x15' }
      - { series: 'jvm_memory_max_bytes{job="bindery", instance="a", area="heap"}', values: '100x15' }
      - { series: 'jvm_memory_max_bytes{job="bindery", instance="b", area="heap"}', values: '100x15' }
    alert_rule_test:
      - { eval_time: 14m, alertname: BinderyHeapFull }
      - eval_time: 15m
        alertname: BinderyHeapFull
        exp_alerts:
          - exp_labels: { job: bindery, instance: a, area: heap, severity: warning }
            exp_annotations:
              summary: "the Java heap of a is almost full"
              runbook: docs/monitor.md#binderyheapfull
  - name: BinderyFeederDown
    interval: 1m
    input_series:
      - { series: 'up{job="bindery-kea", instance="a"}', values: '0x2' }
      - { series: 'up{job="bindery-kea", instance="b"}', values: '1x2' }
    alert_rule_test:
      - { eval_time: 1m, alertname: BinderyFeederDown }
      - eval_time: 2m
        alertname: BinderyFeederDown
        exp_alerts:
          - exp_labels: { job: bindery-kea, instance: a, severity: warning }
            exp_annotations:
              summary: "Prometheus cannot scrape feeder a"
              runbook: docs/monitor.md#binderyfeederdown
  - name: BinderyKeaUnreachable
    interval: 1m
    input_series:
      - { series: 'bindery_kea_up{job="bindery-kea", instance="a"}', values: '0x2' }
      - { series: 'bindery_kea_up{job="bindery-kea", instance="b"}', values: '1x2' }
    alert_rule_test:
      - { eval_time: 1m, alertname: BinderyKeaUnreachable }
      - eval_time: 2m
        alertname: BinderyKeaUnreachable
        exp_alerts:
          - exp_labels: { job: bindery-kea, instance: a, severity: critical }
            exp_annotations:
              summary: "feeder a reaches no Kea server that is serving clients"
              runbook: docs/monitor.md#binderykeaunreachable
  - name: BinderyKeaPartnerUnreachable
    interval: 1m
    input_series:
      - { series: 'bindery_kea_unreachable_servers{job="bindery-kea", instance="a"}', values: '1x10' }
      - { series: 'bindery_kea_unreachable_servers{job="bindery-kea", instance="b"}', values: '0x10' }
      - { series: 'bindery_kea_up{job="bindery-kea", instance="a"}', values: '1x10' }
      - { series: 'bindery_kea_up{job="bindery-kea", instance="b"}', values: '1x10' }
    alert_rule_test:
      - { eval_time: 9m, alertname: BinderyKeaPartnerUnreachable }
      - eval_time: 10m
        alertname: BinderyKeaPartnerUnreachable
        exp_alerts:
          - exp_labels: { job: bindery-kea, instance: a, severity: warning }
            exp_annotations:
              summary: "feeder a cannot read every Kea server of its source"
              runbook: docs/monitor.md#binderykeapartnerunreachable
  - name: BinderyKeaGapOpen
    interval: 1m
    input_series:
      - { series: 'bindery_kea_gap_seconds{job="bindery-kea", instance="a"}', values: '5+60x10' }
      - { series: 'bindery_kea_gap_seconds{job="bindery-kea", instance="b"}', values: '0x10' }
    alert_rule_test:
      - { eval_time: 9m, alertname: BinderyKeaGapOpen }
      - eval_time: 10m
        alertname: BinderyKeaGapOpen
        exp_alerts:
          - exp_labels: { job: bindery-kea, instance: a, severity: warning }
            exp_annotations:
              summary: "feeder a may have missed lease updates for 10m 5s"
              runbook: docs/monitor.md#binderykeagapopen
  - name: BinderyReconciliationFailing
    interval: 1m
    input_series:
      - { series: 'bindery_kea_last_reconciliation_failed{job="bindery-kea", instance="a"}', values: '1x10' }
      - { series: 'bindery_kea_last_reconciliation_failed{job="bindery-kea", instance="b"}', values: '0x10' }
    alert_rule_test:
      - { eval_time: 9m, alertname: BinderyReconciliationFailing }
      - eval_time: 10m
        alertname: BinderyReconciliationFailing
        exp_alerts:
          - exp_labels: { job: bindery-kea, instance: a, severity: warning }
            exp_annotations:
              summary: "feeder a cannot complete a reconciliation with Kea"
              runbook: docs/monitor.md#binderyreconciliationfailing
  - name: BinderyRoutesNotUpdated
    interval: 1m
    input_series:
      - { series: 'up{job="bindery-routes", instance="a"}', values: '0x5' }
      - { series: 'up{job="bindery-routes", instance="b"}', values: '1x5' }
    alert_rule_test:
      - { eval_time: 4m, alertname: BinderyRoutesNotUpdated }
      - eval_time: 5m
        alertname: BinderyRoutesNotUpdated
        exp_alerts:
          - exp_labels: { job: bindery-routes, instance: a, severity: critical }
            exp_annotations:
              summary: "the routes of relay a are not being updated"
              runbook: docs/monitor.md#binderyroutesnotupdated
  - name: BinderyRoutesNotUpdated
    interval: 1m
    input_series:
      - { series: 'bindery_routes_kernel_failing{job="bindery-routes", instance="a"}', values: '1x5' }
      - { series: 'bindery_routes_kernel_failing{job="bindery-routes", instance="b"}', values: '0x5' }
      - { series: 'bindery_routes_answered{job="bindery-routes", instance="a"}', values: '1x5' }
      - { series: 'bindery_routes_answered{job="bindery-routes", instance="b"}', values: '1x5' }
    alert_rule_test:
      - { eval_time: 4m, alertname: BinderyRoutesNotUpdated }
      - eval_time: 5m
        alertname: BinderyRoutesNotUpdated
        exp_alerts:
          - exp_labels: { job: bindery-routes, instance: a, severity: critical }
            exp_annotations:
              summary: "the routes of relay a are not being updated"
              runbook: docs/monitor.md#binderyroutesnotupdated
  - name: BinderyRoutesHeldBack
    interval: 1m
    input_series:
      - { series: 'bindery_routes_held_back{job="bindery-routes", instance="a"}', values: '30x5' }
      - { series: 'bindery_routes_held_back{job="bindery-routes", instance="b"}', values: '0x5' }
    alert_rule_test:
      - { eval_time: 4m, alertname: BinderyRoutesHeldBack }
      - eval_time: 5m
        alertname: BinderyRoutesHeldBack
        exp_alerts:
          - exp_labels: { job: bindery-routes, instance: a, severity: warning }
            exp_annotations:
              summary: "relay a keeps 30 routes that its server no longer reports"
              runbook: docs/monitor.md#binderyroutesheldback
  - name: BinderyBackupFailed
    interval: 1m
    input_series:
      - { series: 'bindery_backup_failed{job="node", instance="a"}', values: '1x45' }
      - { series: 'bindery_backup_failed{job="node", instance="b"}', values: '0x45' }
    alert_rule_test:
      - { eval_time: 44m, alertname: BinderyBackupFailed }
      - eval_time: 45m
        alertname: BinderyBackupFailed
        exp_alerts:
          - exp_labels: { job: node, instance: a, severity: warning }
            exp_annotations:
              summary: "the backup on a has failed"
              runbook: docs/monitor.md#binderybackupfailed
  - name: BinderyBackupOverdue
    interval: 1m
    input_series:
      - { series: 'bindery_backup_last_success_timestamp_seconds{job="node", instance="a"}', values: '-130000x60' }
      - { series: 'bindery_backup_last_success_timestamp_seconds{job="node", instance="b"}', values: '-86400x60' }
    alert_rule_test:
      - { eval_time: 59m, alertname: BinderyBackupOverdue }
      - eval_time: 60m
        alertname: BinderyBackupOverdue
        exp_alerts:
          - exp_labels: { job: node, instance: a, severity: warning }
            exp_annotations:
              summary: "a has saved no backup in the last 36 hours"
              runbook: docs/monitor.md#binderybackupoverdue
  - name: the cluster is unavailable once all nodes are down
    interval: 1m
    input_series:
      - { series: 'up{job="bindery", instance="a"}', values: '0x3' }
      - { series: 'up{job="bindery", instance="b"}', values: '1 1 0 0' }
    alert_rule_test:
      - { eval_time: 2m, alertname: BinderyClusterUnavailable }
      - eval_time: 3m
        alertname: BinderyClusterUnavailable
        exp_alerts:
          - exp_labels: { job: bindery, severity: critical }
            exp_annotations:
              summary: "every node is down or reports that the cluster is unavailable"
              runbook: docs/monitor.md#binderyclusterunavailable
  - name: one node that is cut off does not make the cluster unavailable
    interval: 1m
    input_series:
      - { series: 'bindery_cluster_state{job="bindery", instance="a", state="unavailable"}', values: '1x5' }
      - { series: 'bindery_cluster_state{job="bindery", instance="b", state="unavailable"}', values: '0x5' }
    alert_rule_test:
      - { eval_time: 5m, alertname: BinderyClusterUnavailable }
