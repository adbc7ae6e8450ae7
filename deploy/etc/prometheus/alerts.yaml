# Prometheus alert rules. The comment above each rule is its condition in the table of docs/monitor.md,
# which links to the remedy.
# Scrape every node's HTTP port as the job "bindery". alertmanager.yaml has the inhibition rules.
groups:
  - name: bindery
    rules:
      # Prometheus cannot scrape a node.
      - alert: BinderyNodeDown
        expr: up{job="bindery"} == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Prometheus cannot scrape node {{ $labels.instance }}"
          runbook: docs/monitor.md#binderynodedown
      # A node fails a health check.
      - alert: BinderyNotReady
        expr: bindery_ready == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "node {{ $labels.instance }} is not ready to serve\
            {{ if printf `bindery_raft_waiting_to_join{instance=%q} == 1` $labels.instance | query }}; it has no data: \
            mount its disk, add it with bindery member add, or create a new cluster with bindery node --init{{ end }}"
          runbook: docs/monitor.md#binderynotready
      # No node knows a leader.
      - alert: BinderyNoLeader
        expr: max by (job) (bindery_raft_has_leader) == 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "the cluster has no leader; updates and linearizable queries fail\
            {{ if printf `bindery_raft_waiting_to_join{job=%q} == 1` $labels.job | query }}; a node has no data: \
            mount its disk, or create a new cluster with bindery node --init{{ end }}"
          runbook: docs/monitor.md#binderynoleader
      # Every node is down, or reports that the cluster is unavailable.
      - alert: BinderyClusterUnavailable
        expr: min by (job) (bindery_cluster_state{state="unavailable"}) == 1 or max by (job) (up{job="bindery"}) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "every node is down or reports that the cluster is unavailable"
          runbook: docs/monitor.md#binderyclusterunavailable
      # A member is unreachable or not ready.
      - alert: BinderyClusterDegraded
        expr: max by (job) (bindery_cluster_state{state="degraded"}) == 1
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "the cluster is degraded; run bindery status for the reason"
          runbook: docs/monitor.md#binderyclusterdegraded
      # A node does not reach all voters.
      - alert: BinderyVoterMissing
        expr: bindery_raft_voters_heard < bindery_raft_voters
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "node {{ $labels.instance }} cannot reach all voters (only {{ $value }} reachable)"
          runbook: docs/monitor.md#binderyvotermissing
      # The leader changed more than 5 times in 15 minutes.
      - alert: BinderyLeaderChanges
        # increase() extrapolates, so without round(), 5 changes would exceed 5.
        expr: round(increase(bindery_raft_leader_changes_total[15m])) > 5
        for: 0s
        labels:
          severity: warning
        annotations:
          summary: "the leader changed {{ $value }} times in 15 minutes"
          runbook: docs/monitor.md#binderyleaderchanges
      # A node is more than 2 s behind in applying updates.
      - alert: BinderyApplyLag
        expr: bindery_raft_apply_lag_seconds > 2
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is {{ $value | humanizeDuration }} behind in applying the log"
          runbook: docs/monitor.md#binderyapplylag
      # The 99th percentile of commit latency is above 0.5 s.
      - alert: BinderyCommitSlow
        expr: histogram_quantile(0.99, sum by (job, instance, le) (rate(bindery_raft_commit_seconds_bucket[5m]))) > 0.5
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "the 99th percentile of commit latency on {{ $labels.instance }} is {{ $value | humanizeDuration }}"
          runbook: docs/monitor.md#binderycommitslow
      # More than 0.1 writes per second fail, or have an unknown outcome.
      - alert: BinderyProposalsFail
        expr: rate(bindery_raft_proposals_failed_total[5m]) > 0.1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Raft proposals are failing on {{ $labels.instance }}"
          runbook: docs/monitor.md#binderyproposalsfail
      # A node's last Raft snapshot is more than an hour old.
      - alert: BinderySnapshotOld
        expr: bindery_raft_snapshot_age_seconds > 3600
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has taken no Raft snapshot for {{ $value | humanizeDuration }}"
          runbook: docs/monitor.md#binderysnapshotold
      # A node's Raft log is larger than 4 GB.
      - alert: BinderyLogLarge
        expr: bindery_raft_log_bytes > 4e9
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "the Raft log of {{ $labels.instance }} has grown to {{ $value | humanize }}B"
          runbook: docs/monitor.md#binderyloglarge
      # A disk is slow, fails writes or is low on space.
      - alert: BinderyDiskFault
        expr: bindery_disk_fault == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "the disk of {{ $labels.instance }} is slow, fails writes or is low on space"
          runbook: docs/monitor.md#binderydiskfault
      # A disk has less than 50 GB free, and will be full within a day at the rate of the last 6 hours. One step of up to 30 minutes, such as a backup or an import, does not fire it.
      - alert: BinderyDiskFilling
        # The exception needs both: the disk has stopped filling, and one half hour caused two thirds of the loss.
        expr: >-
          predict_linear(bindery_disk_usable_bytes[6h], 86400) < 0 and bindery_disk_usable_bytes < 50e9
          unless (
          predict_linear(bindery_disk_usable_bytes[30m], 86400) > 0
          and delta(bindery_disk_usable_bytes[6h]) > 1.5 * min_over_time(delta(bindery_disk_usable_bytes[30m])[6h:5m]))
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "the disk of {{ $labels.instance }} will be full within a day"
          runbook: docs/monitor.md#binderydiskfilling
      # RocksDB has stopped writes.
      - alert: BinderyWriteStopped
        expr: bindery_store_write_stopped == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "RocksDB on {{ $labels.instance }} has stopped writes until compaction catches up"
          runbook: docs/monitor.md#binderywritestopped
      # More than 32 GB wait for compaction.
      - alert: BinderyCompactionBehind
        expr: bindery_store_compaction_pending_bytes > 32e9
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "RocksDB compaction on {{ $labels.instance }} is {{ $value | humanize }}B behind"
          runbook: docs/monitor.md#binderycompactionbehind
      # A node's clock differs from the members' median by 2 s or more.
      - alert: BinderyClockOff
        expr: abs(bindery_clock_offset_seconds) >= 2
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "the clock of {{ $labels.instance }} differs from the median of the members' clocks by {{ $value | humanizeDuration }}"
          runbook: docs/monitor.md#binderyclockoff
      # The nodes' clocks have jumped ahead of a DHCPv6 server's clock.
      - alert: BinderyClockJumped
        expr: max by (job) (bindery_cluster_time_contradicted) == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "the nodes' clocks have jumped ahead of a DHCPv6 server's clock"
          runbook: docs/monitor.md#binderyclockjumped
      # A store is damaged, or differs from another.
      - alert: BinderyStoreDamaged
        expr: bindery_store_damaged == 1 or bindery_store_hash_mismatch == 1
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: "the store of {{ $labels.instance }} is damaged or differs from another, and is not repaired"
          runbook: docs/monitor.md#binderystoredamaged
      # A node replaced its store in the last day.
      - alert: BinderyStoreRepaired
        expr: bindery_store_repair_timestamp_seconds > 0 and time() - bindery_store_repair_timestamp_seconds < 86400
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has replaced a damaged store; check its disk"
          runbook: docs/monitor.md#binderystorerepaired
      # A node has not verified its store for two days, and has run for two hours.
      - alert: BinderyScrubOverdue
        # The timestamp is 0 until the first scrub, which starts within an hour.
        expr: time() - bindery_store_scrub_timestamp_seconds > 2 * 86400 unless time() - process_start_time_seconds < 7200
        for: 6h
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has not verified its store for two days"
          runbook: docs/monitor.md#binderyscruboverdue
      # In the last day, the cluster found that it had lost acknowledged updates.
      - alert: BinderyDataLost
        expr: max by (job) (bindery_data_lost_timestamp_seconds > 0) > time() - 86400
        labels:
          severity: critical
        annotations:
          summary: "the cluster has lost acknowledged updates; the feeders resync"
          runbook: docs/monitor.md#binderydatalost
      # A node or CA certificate expires within 30 days.
      - alert: BinderyCertificateEnds
        expr: min by (job, instance) (label_replace(bindery_tls_certificate_end_seconds, "of", "certificate", "", "") or label_replace(bindery_tls_authority_end_seconds, "of", "authority", "", "")) - time() < 30 * 86400
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "the node or CA certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}; certificates that were created together expire on all nodes on the same day"
          runbook: docs/monitor.md#binderycertificateends
      # A node or CA certificate expires within 7 days.
      - alert: BinderyCertificateEndsSoon
        expr: min by (job, instance) (label_replace(bindery_tls_certificate_end_seconds, "of", "certificate", "", "") or label_replace(bindery_tls_authority_end_seconds, "of", "authority", "", "")) - time() < 7 * 86400
        for: 0s
        labels:
          severity: critical
        annotations:
          summary: "the node or CA certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}; certificates that were created together expire on all nodes on the same day"
          runbook: docs/monitor.md#binderycertificateendssoon
      # No long-running feeder of a source has been connected for 25 s.
      - alert: BinderySourceDisconnected
        expr: max by (job, source) (bindery_source_disconnected) == 1
        for: 15s
        labels:
          severity: critical
        annotations:
          summary: "no feeder of source {{ $labels.source }} is connected; new leases are missing"
          runbook: docs/monitor.md#binderysourcedisconnected
      # A source's updates are more than 10 s old when they are committed.
      - alert: BinderySourceBehind
        expr: max by (job, source) (bindery_source_warning{warning="behind"}) == 1
        for: 30s
        labels:
          severity: warning
        annotations:
          summary: "source {{ $labels.source }} is more than 10 s behind; its newest leases are missing"
          runbook: docs/monitor.md#binderysourcebehind
      # A source has sent nothing for `source-silent-after` (15 minutes).
      - alert: BinderySourceSilent
        expr: max by (job, source) (bindery_source_silent) == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "source {{ $labels.source }} has stopped sending updates"
          runbook: docs/monitor.md#binderysourcesilent
      # A source has a warning that can cost routes, and that has no alert of its own.
      - alert: BinderySourceIncomplete
        expr: max by (job, source, warning) (label_replace(bindery_problem{source!="", can_cost_routes="true", problem!~"behind|disconnected|silent"}, "warning", "$1", "problem", "(.+)"))
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "answers may lack data of source {{ $labels.source }}; bindery status names the cause"
          runbook: docs/monitor.md#binderysourceincomplete
      # A source has the warning `clock` or `certificate`, or fails the check `update-path`.
      - alert: BinderySourceWarning
        # sweep-held has its own alert. duplicate-feeder without a risk for routes is an idle spare, which needs none.
        expr: max by (job, source, warning) (label_replace(bindery_problem{source!="", can_cost_routes="false", problem!~"sweep-held|duplicate-feeder"}, "warning", "$1", "problem", "(.+)"))
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "source {{ $labels.source }} has the warning {{ $labels.warning }}; run bindery status for details"
          runbook: docs/monitor.md#binderysourcewarning
      # Leases that a resync omitted or had in an older version are on hold.
      - alert: BinderySweepHeld
        expr: max by (job) (bindery_jobs{kind="sweep_held"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "a DHCP server may have lost leases, which are on hold; run bindery health now, which says whether to stop the server or leave it running"
          runbook: docs/monitor.md#binderysweepheld
      # A node rejected an update in the last 10 minutes. It fires only if rejects for one reason recur for more than 5 minutes.
      - alert: BinderyFeedRejects
        # A single reject is the feeder's to report: see "The cluster rejects leases" in docs/troubleshoot.md.
        expr: sum by (job, instance, reason) (rate(bindery_feed_rejects_total[10m])) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is rejecting lease updates: {{ $labels.reason }}"
          runbook: docs/monitor.md#binderyfeedrejects
      # The 99th percentile of the time to acknowledge an update is above 2 s.
      - alert: BinderyFeedSlow
        expr: histogram_quantile(0.99, sum by (job, instance, le) (rate(bindery_feed_acknowledge_seconds_bucket[5m]))) > 2
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "the 99th percentile of feed acknowledgement latency on {{ $labels.instance }} is {{ $value | humanizeDuration }}"
          runbook: docs/monitor.md#binderyfeedslow
      # A node withheld an answer in the last 5 minutes. It fires only if that recurs for more than 5 minutes, so a short first resync does not fire it.
      - alert: BinderyAnswersWithheld
        # A burst stays in the range for 5 minutes after its end, so here and in the next rule, "for" exceeds the range.
        # BinderyRequestorFailing reports a router that gets no answer and stops asking.
        expr: sum by (job, instance, reason) (rate(bindery_leasequery_withheld_total[5m])) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is withholding empty answers because its data may be incomplete: {{ $labels.reason }}"
          runbook: docs/monitor.md#binderyanswerswithheld
      # A query ended with QueryTerminated in the last 5 minutes. It fires only if that recurs on one node for more than 5 minutes.
      - alert: BinderyAnswersTerminated
        expr: sum by (job, instance) (rate(bindery_leasequery_queries_total{outcome="terminated"}[5m])) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is ending queries with QueryTerminated"
          runbook: docs/monitor.md#binderyanswersterminated
      # A node answered without a quorum in the last 5 minutes.
      - alert: BinderyStaleReads
        expr: increase(bindery_leasequery_stale_reads_total[5m]) > 0
        for: 0s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has no quorum and is answering from data that may be stale"
          runbook: docs/monitor.md#binderystalereads
      # In 15 minutes, more than 3 answers stalled, or more than 3 took too long.
      - alert: BinderyStalls
        expr: round(increase(bindery_leasequery_stalled_total[15m])) > 3 or round(increase(bindery_leasequery_over_time_total[15m])) > 3
        for: 0s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is disconnecting requestors that read answers too slowly"
          runbook: docs/monitor.md#binderystalls
      # A connection limit refused a router in the last 15 minutes.
      - alert: BinderyConnectionsOverCap
        expr: increase(bindery_leasequery_over_cap_total[15m]) > 0 or increase(bindery_leasequery_over_requestor_cap_total[15m]) > 0 or increase(bindery_leasequery_kept_for_others_total[15m]) > 0 or increase(bindery_leasequery_wait_timeouts_total[15m]) > 0
        for: 0s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is refusing requestors because of its connection limits"
          runbook: docs/monitor.md#binderyconnectionsovercap
      # A node refused an unlisted address in the last 15 minutes.
      - alert: BinderyUnknownRequestor
        expr: increase(bindery_leasequery_turned_away_total[15m]) > 0
        for: 0s
        labels:
          severity: info
        annotations:
          summary: "{{ $labels.instance }} refused a requestor that is not listed in leasequery.requestors"
          runbook: docs/monitor.md#binderyunknownrequestor
      # A listed router's last query failed, only some nodes list a router, or a node keeps refusing a local feeder or relay program.
      - alert: BinderyRequestorFailing
        expr: max by (job, problem) (bindery_problem{check="requestors", can_cost_routes="true"})
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "a listed router or a local program may get no answer ({{ $labels.problem }}); bindery health names it"
          runbook: docs/monitor.md#binderyrequestorfailing
      # A node could not restart with its configuration file.
      - alert: BinderyConfigRefused
        expr: max by (job, instance) (bindery_problem{problem="config"})
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} could not restart with its configuration file"
          runbook: docs/monitor.md#binderyconfigrefused
      # A node dropped log lines in the last 15 minutes.
      - alert: BinderyLogLinesDropped
        expr: max by (job, instance) (bindery_problem{problem="log"})
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has dropped log lines"
          runbook: docs/monitor.md#binderyloglinesdropped
      # A node's Java heap is more than 95% full.
      - alert: BinderyHeapFull
        expr: jvm_memory_used_bytes{job="bindery", area="heap"} / jvm_memory_max_bytes{area="heap"} > 0.95
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "the Java heap of {{ $labels.instance }} is almost full"
          runbook: docs/monitor.md#binderyheapfull
  # For feeders with --http, scraped as the job "bindery-kea".
  - name: bindery-kea
    rules:
      # Prometheus cannot scrape a feeder.
      - alert: BinderyFeederDown
        expr: up{job="bindery-kea"} == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "Prometheus cannot scrape feeder {{ $labels.instance }}"
          runbook: docs/monitor.md#binderyfeederdown
      # A `kea-ha` feeder reaches no Kea server that serves clients.
      - alert: BinderyKeaUnreachable
        expr: bindery_kea_up == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "feeder {{ $labels.instance }} reaches no Kea server that is serving clients"
          runbook: docs/monitor.md#binderykeaunreachable
      # A `kea-ha` feeder reaches only some of its Kea servers.
      - alert: BinderyKeaPartnerUnreachable
        expr: bindery_kea_unreachable_servers > 0 and bindery_kea_up == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "feeder {{ $labels.instance }} cannot read every Kea server of its source"
          runbook: docs/monitor.md#binderykeapartnerunreachable
      # A Kea feeder may have missed updates, and has not completed a resync since.
      - alert: BinderyKeaGapOpen
        expr: bindery_kea_gap_seconds > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "feeder {{ $labels.instance }} may have missed lease updates for {{ $value | humanizeDuration }}"
          runbook: docs/monitor.md#binderykeagapopen
      # The last reconciliation of a `kea-ha` feeder failed.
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
      # A Linux relay knows delegated prefixes, but has a route to none.
      - alert: BinderyRoutesMissing
        expr: bindery_routes_kept == 0 and bindery_routes_left_out + bindery_routes_failing > 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "relay {{ $labels.instance }} has no route to any delegated prefix"
          runbook: docs/monitor.md#binderyroutesmissing
      # A Linux relay has routes, but lacks at least one.
      - alert: BinderyPrefixesWithoutRoute
        expr: bindery_routes_left_out + bindery_routes_failing > 0 and bindery_routes_kept > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "relay {{ $labels.instance }} has no route to {{ $value | printf `%.0f` }} delegated prefixes"
          runbook: docs/monitor.md#binderyprefixeswithoutroute
      # A Linux relay's service is down, gets no answer, or cannot change routes.
      - alert: BinderyRoutesNotUpdated
        expr: bindery_routes_answered == 0 or bindery_routes_kernel_failing == 1 or up{job="bindery-routes"} == 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "the routes of relay {{ $labels.instance }} are not being updated"
          runbook: docs/monitor.md#binderyroutesnotupdated
      # A Linux relay keeps routes that its server no longer reports.
      - alert: BinderyRoutesHeldBack
        expr: bindery_routes_held_back > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "relay {{ $labels.instance }} keeps {{ $value | printf `%.0f` }} routes that its server no longer reports"
          runbook: docs/monitor.md#binderyroutesheldback
  # For bindery-backup.service, whose result the node exporter reads from a file.
  - name: bindery-backup
    rules:
      # The last backup failed.
      - alert: BinderyBackupFailed
        expr: bindery_backup_failed == 1
        for: 45m
        labels:
          severity: warning
        annotations:
          summary: "the backup on {{ $labels.instance }} has failed"
          runbook: docs/monitor.md#binderybackupfailed
      # The last successful backup is more than 36 hours old.
      - alert: BinderyBackupOverdue
        expr: time() - bindery_backup_last_success_timestamp_seconds > 36 * 3600
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has saved no backup in the last 36 hours"
          runbook: docs/monitor.md#binderybackupoverdue
