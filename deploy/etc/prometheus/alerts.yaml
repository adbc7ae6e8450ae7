# Prometheus alert rules. docs/monitor.md has a runbook for each alert.
# Scrape every node's HTTP port as the job "bindery". alertmanager.yaml has the inhibition rules.
groups:
  - name: bindery
    rules:
      - alert: BinderyNodeDown
        expr: up{job="bindery"} == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Prometheus cannot scrape node {{ $labels.instance }}"
          runbook: docs/monitor.md#binderynodedown
      - alert: BinderyNotReady
        expr: bindery_ready == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "node {{ $labels.instance }} is not ready to serve"
          runbook: docs/monitor.md#binderynotready
      - alert: BinderyNoLeader
        expr: max by (job) (bindery_raft_has_leader) == 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "the cluster has no leader; updates and linearizable queries fail"
          runbook: docs/monitor.md#binderynoleader
      - alert: BinderyClusterUnavailable
        expr: min by (job) (bindery_cluster_state{state="unavailable"}) == 1 or max by (job) (up{job="bindery"}) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "every node is down or reports that the cluster is unavailable"
          runbook: docs/monitor.md#binderyclusterunavailable
      - alert: BinderyClusterDegraded
        expr: max by (job) (bindery_cluster_state{state="degraded"}) == 1
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "the cluster is degraded; run bindery status for the reason"
          runbook: docs/monitor.md#binderyclusterdegraded
      - alert: BinderyVoterMissing
        expr: bindery_raft_voters_heard < bindery_raft_voters
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "node {{ $labels.instance }} cannot reach all voters (only {{ $value }} reachable)"
          runbook: docs/monitor.md#binderyvotermissing
      - alert: BinderyLeaderChanges
        expr: increase(bindery_raft_leader_changes_total[15m]) > 5
        for: 0s
        labels:
          severity: warning
        annotations:
          summary: "the leader changed {{ $value }} times in 15 minutes"
          runbook: docs/monitor.md#binderyleaderchanges
      - alert: BinderyApplyLag
        expr: bindery_raft_apply_lag_seconds > 2
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is {{ $value | humanizeDuration }} behind in applying the log"
          runbook: docs/monitor.md#binderyapplylag
      - alert: BinderyCommitSlow
        expr: histogram_quantile(0.99, sum by (job, instance, le) (rate(bindery_raft_commit_seconds_bucket[5m]))) > 0.5
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "the 99th percentile of commit latency on {{ $labels.instance }} is {{ $value }} s"
          runbook: docs/monitor.md#binderycommitslow
      - alert: BinderyProposalsFail
        expr: rate(bindery_raft_proposals_failed_total[5m]) > 0.1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Raft proposals are failing on {{ $labels.instance }}"
          runbook: docs/monitor.md#binderyproposalsfail
      - alert: BinderySnapshotOld
        expr: bindery_raft_snapshot_age_seconds > 3600
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has taken no Raft snapshot for {{ $value }} s"
          runbook: docs/monitor.md#binderysnapshotold
      - alert: BinderyLogLarge
        expr: bindery_raft_log_bytes > 4e9
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "the Raft log of {{ $labels.instance }} has grown to {{ $value }} bytes"
          runbook: docs/monitor.md#binderyloglarge
      - alert: BinderyDiskFault
        expr: bindery_disk_fault == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "the disk of {{ $labels.instance }} is slow, fails writes or is low on space"
          runbook: docs/monitor.md#binderydiskfault
      - alert: BinderyDiskFilling
        expr: predict_linear(bindery_disk_usable_bytes[6h], 86400) < 0 and bindery_disk_usable_bytes < 50e9
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "the disk of {{ $labels.instance }} will be full within a day"
          runbook: docs/monitor.md#binderydiskfilling
      - alert: BinderyWriteStopped
        expr: bindery_store_write_stopped == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "RocksDB on {{ $labels.instance }} has stopped writes until compaction catches up"
          runbook: docs/monitor.md#binderywritestopped
      - alert: BinderyCompactionBehind
        expr: bindery_store_compaction_pending_bytes > 32e9
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "RocksDB compaction on {{ $labels.instance }} is {{ $value }} bytes behind"
          runbook: docs/monitor.md#binderycompactionbehind
      - alert: BinderyClockOff
        expr: abs(bindery_clock_offset_seconds) >= 2
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "the clock of {{ $labels.instance }} differs from the median of the members' clocks by {{ $value }} s"
          runbook: docs/monitor.md#binderyclockoff
      - alert: BinderyClockJumped
        expr: max by (job) (bindery_cluster_time_contradicted) == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "the nodes' clocks have jumped ahead of a DHCPv6 server's clock"
          runbook: docs/monitor.md#binderyclockjumped
      - alert: BinderyStoreDamaged
        expr: bindery_store_damaged == 1 or bindery_store_hash_mismatch == 1
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: "the store of {{ $labels.instance }} is damaged or differs from another, and is not repaired"
          runbook: docs/monitor.md#binderystoredamaged
      - alert: BinderyStoreRepaired
        expr: bindery_store_repair_timestamp_seconds > 0 and time() - bindery_store_repair_timestamp_seconds < 86400
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has replaced a damaged store; check its disk"
          runbook: docs/monitor.md#binderystorerepaired
      - alert: BinderyScrubOverdue
        # The timestamp is 0 until the first scrub, which starts within an hour.
        expr: time() - bindery_store_scrub_timestamp_seconds > 2 * 86400 unless time() - process_start_time_seconds < 7200
        for: 6h
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has not verified its store for two days"
          runbook: docs/monitor.md#binderyscruboverdue
      - alert: BinderyDataLost
        expr: max by (job) (bindery_data_lost_timestamp_seconds > 0) > time() - 86400
        labels:
          severity: critical
        annotations:
          summary: "the cluster has lost acknowledged updates; the feeders resync"
          runbook: docs/monitor.md#binderydatalost
      - alert: BinderyCertificateEnds
        expr: min by (job, instance) (label_replace(bindery_tls_certificate_end_seconds, "of", "certificate", "", "") or label_replace(bindery_tls_authority_end_seconds, "of", "authority", "", "")) - time() < 30 * 86400
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "the node or CA certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}; certificates that were created together expire on all nodes on the same day"
          runbook: docs/monitor.md#binderycertificateends
      - alert: BinderyCertificateEndsSoon
        expr: min by (job, instance) (label_replace(bindery_tls_certificate_end_seconds, "of", "certificate", "", "") or label_replace(bindery_tls_authority_end_seconds, "of", "authority", "", "")) - time() < 7 * 86400
        for: 0s
        labels:
          severity: critical
        annotations:
          summary: "the node or CA certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}; certificates that were created together expire on all nodes on the same day"
          runbook: docs/monitor.md#binderycertificateendssoon
      - alert: BinderySourceDisconnected
        expr: max by (job, source) (bindery_source_disconnected) == 1
        for: 15s
        labels:
          severity: critical
        annotations:
          summary: "no feeder of source {{ $labels.source }} is connected; new leases are missing"
          runbook: docs/monitor.md#binderysourcedisconnected
      - alert: BinderySourceBehind
        expr: max by (job, source) (bindery_source_warning{warning="behind"}) == 1
        for: 30s
        labels:
          severity: warning
        annotations:
          summary: "source {{ $labels.source }} is more than 10 s behind; its newest leases are missing"
          runbook: docs/monitor.md#binderysourcebehind
      - alert: BinderySourceSilent
        expr: max by (job, source) (bindery_source_silent) == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "source {{ $labels.source }} has stopped sending updates"
          runbook: docs/monitor.md#binderysourcesilent
      - alert: BinderySourceIncomplete
        # This rule and the next cover every problem of a source that has no alert of its own.
        expr: max by (job, source, warning) (label_replace(bindery_problem{source!="", can_cost_routes="true", problem!~"behind|disconnected|silent"}, "warning", "$1", "problem", "(.+)"))
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "answers may lack data of source {{ $labels.source }}; bindery status names the cause"
          runbook: docs/monitor.md#binderysourceincomplete
      - alert: BinderySourceWarning
        expr: max by (job, source, warning) (label_replace(bindery_problem{source!="", can_cost_routes="false", problem!="sweep-held"}, "warning", "$1", "problem", "(.+)"))
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "source {{ $labels.source }} has the warning {{ $labels.warning }}; run bindery status for details"
          runbook: docs/monitor.md#binderysourcewarning
      - alert: BinderySweepHeld
        expr: max by (job) (bindery_jobs{kind="sweep_held"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "a resync is on hold because it omitted many leases of its source"
          runbook: docs/monitor.md#binderysweepheld
      - alert: BinderyFeedRejects
        expr: sum by (job, instance, reason) (rate(bindery_feed_rejects_total[10m])) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is rejecting lease updates: {{ $labels.reason }}"
          runbook: docs/monitor.md#binderyfeedrejects
      - alert: BinderyFeedSlow
        expr: histogram_quantile(0.99, sum by (job, instance, le) (rate(bindery_feed_acknowledge_seconds_bucket[5m]))) > 2
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "the 99th percentile of feed acknowledgement latency on {{ $labels.instance }} is {{ $value }} s"
          runbook: docs/monitor.md#binderyfeedslow
      - alert: BinderyAnswersWithheld
        expr: sum by (job, instance, reason) (rate(bindery_leasequery_withheld_total[5m])) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is withholding empty answers because its data may be incomplete: {{ $labels.reason }}"
          runbook: docs/monitor.md#binderyanswerswithheld
      - alert: BinderyAnswersTerminated
        expr: sum by (job, instance) (rate(bindery_leasequery_queries_total{outcome="terminated"}[5m])) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is ending queries with QueryTerminated"
          runbook: docs/monitor.md#binderyanswersterminated
      - alert: BinderyStaleReads
        expr: increase(bindery_leasequery_stale_reads_total[5m]) > 0
        for: 0s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has no quorum and is answering from data that may be stale"
          runbook: docs/monitor.md#binderystalereads
      - alert: BinderyStalls
        expr: increase(bindery_leasequery_stalled_total[15m]) > 3 or increase(bindery_leasequery_over_time_total[15m]) > 3
        for: 0s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is disconnecting requestors that read answers too slowly"
          runbook: docs/monitor.md#binderystalls
      - alert: BinderyConnectionsOverCap
        expr: increase(bindery_leasequery_over_cap_total[15m]) > 0 or increase(bindery_leasequery_over_requestor_cap_total[15m]) > 0 or increase(bindery_leasequery_kept_for_others_total[15m]) > 0 or increase(bindery_leasequery_wait_timeouts_total[15m]) > 0
        for: 0s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is refusing requestors because of its connection limits"
          runbook: docs/monitor.md#binderyconnectionsovercap
      - alert: BinderyUnknownRequestor
        expr: increase(bindery_leasequery_turned_away_total[15m]) > 0
        for: 0s
        labels:
          severity: info
        annotations:
          summary: "{{ $labels.instance }} refused a requestor that is not listed in leasequery.requestors"
          runbook: docs/monitor.md#binderyunknownrequestor
      - alert: BinderyRequestorFailing
        expr: max by (job, problem) (bindery_problem{check="requestors", can_cost_routes="true"})
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "a listed router may get no answer ({{ $labels.problem }}); bindery health names it"
          runbook: docs/monitor.md#binderyrequestorfailing
      - alert: BinderyConfigRefused
        expr: max by (job, instance) (bindery_problem{problem="config"})
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} could not restart with its configuration file"
          runbook: docs/monitor.md#binderyconfigrefused
      - alert: BinderyLogLinesDropped
        expr: max by (job, instance) (bindery_problem{problem="log"})
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has dropped log lines"
          runbook: docs/monitor.md#binderyloglinesdropped
      - alert: BinderyHeapFull
        expr: jvm_memory_used_bytes{job="bindery", area="heap"} / jvm_memory_max_bytes{area="heap"} > 0.95
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "the Java heap of {{ $labels.instance }} is almost full"
          runbook: docs/monitor.md#binderyheapfull
  # For bindery feed kea-ha with --http, scraped as the job "bindery-kea", and for a feeder inside a node.
  - name: bindery-kea
    rules:
      - alert: BinderyFeederDown
        expr: up{job="bindery-kea"} == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "Prometheus cannot scrape feeder {{ $labels.instance }}"
          runbook: docs/monitor.md#binderyfeederdown
      - alert: BinderyKeaUnreachable
        expr: bindery_kea_up == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "feeder {{ $labels.instance }} reaches no Kea server that is serving clients"
          runbook: docs/monitor.md#binderykeaunreachable
      - alert: BinderyKeaPartnerUnreachable
        expr: bindery_kea_unreachable_servers > 0 and bindery_kea_up == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "feeder {{ $labels.instance }} cannot read every Kea server of its source"
          runbook: docs/monitor.md#binderykeapartnerunreachable
      - alert: BinderyKeaGapOpen
        expr: bindery_kea_gap_seconds > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "feeder {{ $labels.instance }} may have missed lease updates for {{ $value | humanizeDuration }}"
          runbook: docs/monitor.md#binderykeagapopen
      - alert: BinderyReconciliationFailing
        expr: bindery_kea_last_reconciliation_failed == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "feeder {{ $labels.instance }} cannot complete a reconciliation with Kea"
          runbook: docs/monitor.md#binderyreconciliationfailing
  # For relays that run bindery routes with --http. Scrape them as the job "bindery-routes".
  - name: bindery-routes
    rules:
      - alert: BinderyRoutesMissing
        expr: bindery_routes_kept == 0 and bindery_routes_left_out + bindery_routes_failing > 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "relay {{ $labels.instance }} has no route to any delegated prefix"
          runbook: docs/monitor.md#binderyroutesmissing
      - alert: BinderyPrefixesWithoutRoute
        expr: bindery_routes_left_out + bindery_routes_failing > 0 and bindery_routes_kept > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "relay {{ $labels.instance }} has no route to {{ $value }} delegated prefixes"
          runbook: docs/monitor.md#binderyprefixeswithoutroute
      - alert: BinderyRoutesNotUpdated
        expr: bindery_routes_answered == 0 or bindery_routes_kernel_failing == 1 or up{job="bindery-routes"} == 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "the routes of relay {{ $labels.instance }} are not being updated"
          runbook: docs/monitor.md#binderyroutesnotupdated
      - alert: BinderyRoutesHeldBack
        expr: bindery_routes_held_back > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "relay {{ $labels.instance }} keeps {{ $value }} routes that its server no longer reports"
          runbook: docs/monitor.md#binderyroutesheldback
  # For bindery-backup.service, whose result the node exporter reads from a file.
  - name: bindery-backup
    rules:
      - alert: BinderyBackupFailed
        expr: bindery_backup_failed == 1
        for: 45m
        labels:
          severity: warning
        annotations:
          summary: "the backup on {{ $labels.instance }} has failed"
          runbook: docs/monitor.md#binderybackupfailed
      - alert: BinderyBackupOverdue
        expr: time() - bindery_backup_last_success_timestamp_seconds > 36 * 3600
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has saved no backup in the last 36 hours"
          runbook: docs/monitor.md#binderybackupoverdue
