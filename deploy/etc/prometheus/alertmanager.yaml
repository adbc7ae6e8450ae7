# Alertmanager configuration for the rules in alerts.yaml, so that one cause sends one notification.
# Add your pager and your mail or chat to the receivers, or copy the parts into your own file.
# It needs Alertmanager 0.22 or later. See "Get one notification for one cause" in docs/monitor.md.
route:
  receiver: bindery-warning
  group_by: [ cluster, alertname ]
  # These routes match only Bindery's alerts and inherit no grouping, so they also work in your own file.
  routes:
    - matchers: [ 'alertname=~"Bindery.+"', 'severity="critical"' ]
      receiver: bindery-critical
      group_by: [ cluster, alertname ]
      # A symptom can fire before its cause, so it waits for the alert that may inhibit it.
      group_wait: 30s
    - matchers: [ 'alertname=~"Bindery.+"', 'severity="warning"' ]
      receiver: bindery-warning
      group_by: [ cluster, alertname ]
      group_wait: 2m
    - matchers: [ 'alertname=~"Bindery.+"', 'severity="info"' ]
      receiver: bindery-nobody

receivers:
  - name: bindery-critical
  - name: bindery-warning
  - name: bindery-nobody

# With several clusters, give each its own Prometheus, with the external label "cluster".
inhibit_rules:
  # The cluster has lost its quorum, or all nodes.
  - source_matchers: [ 'alertname="BinderyNoLeader"' ]
    target_matchers: [ 'alertname="BinderyClusterUnavailable"' ]
    equal: [ cluster ]
  - source_matchers: [ 'alertname=~"Bindery(NoLeader|ClusterUnavailable)"' ]
    target_matchers:
      - "alertname=~\"Bindery(NodeDown|NotReady|ClusterDegraded|VoterMissing|LeaderChanges|ApplyLag|CommitSlow\
        |ProposalsFail|SnapshotOld|ScrubOverdue|Source.+|FeedSlow|Answers.+|StaleReads|RequestorFailing|KeaGapOpen\
        |ReconciliationFailing|RoutesNotUpdated|BackupFailed)\""
    equal: [ cluster ]

  # One node is down, cut off or behind.
  - source_matchers: [ 'alertname=~"Bindery(NodeDown|NotReady)"' ]
    target_matchers: [ 'alertname=~"Bindery(ClusterDegraded|VoterMissing)"' ]
    equal: [ cluster ]
  - source_matchers: [ 'alertname="BinderyClusterDegraded"' ]
    target_matchers: [ 'alertname="BinderyVoterMissing"' ]
    equal: [ cluster ]
  - source_matchers: [ 'alertname=~"Bindery(NotReady|DiskFault|WriteStopped)"' ]
    target_matchers: [ 'alertname=~"Bindery(ApplyLag|CommitSlow|ProposalsFail|FeedSlow|AnswersTerminated|StaleReads)"' ]
    equal: [ cluster, instance ]
  - source_matchers: [ 'alertname="BinderyDiskFault"' ]
    target_matchers: [ 'alertname=~"Bindery(DiskFilling|WriteStopped|CompactionBehind)"' ]
    equal: [ cluster, instance ]

  # A feeder or its Kea has stopped. The feeder's scrape target needs the label "source".
  - source_matchers: [ 'alertname="BinderySourceDisconnected"' ]
    target_matchers: [ 'alertname=~"Bindery(Source(Silent|Behind|Incomplete)|FeederDown)"' ]
    equal: [ cluster, source ]
  - source_matchers: [ 'alertname="BinderyKeaUnreachable"' ]
    target_matchers: [ 'alertname="BinderySourceSilent"' ]
    equal: [ cluster, source ]
  - source_matchers: [ 'alertname=~"Bindery(KeaUnreachable|SourceSilent)"' ]
    target_matchers: [ 'alertname="BinderySourceIncomplete"', 'warning=~"gap|unconfirmed|no-renewals"' ]
    equal: [ cluster, source ]
  - source_matchers: [ 'alertname=~"BinderyKea(Partner)?Unreachable"' ]
    target_matchers: [ 'alertname=~"Bindery(KeaGapOpen|ReconciliationFailing)"' ]
    equal: [ cluster, instance ]
  - source_matchers: [ 'alertname="BinderySourceSilent"' ]
    target_matchers: [ 'alertname="BinderyAnswersWithheld"', 'reason="silent"' ]
    equal: [ cluster ]
  - source_matchers: [ 'alertname="BinderyAnswersWithheld"' ]
    target_matchers: [ 'alertname="BinderyAnswersTerminated"' ]
    equal: [ cluster, instance ]

  # One node has refused an edit that the others have applied.
  - source_matchers: [ 'alertname="BinderyConfigRefused"' ]
    target_matchers: [ 'alertname="BinderyRequestorFailing"', 'problem="requestors-differ"' ]
    equal: [ cluster ]

  - source_matchers: [ 'alertname="BinderyCertificateEndsSoon"' ]
    target_matchers: [ 'alertname="BinderyCertificateEnds"' ]
    equal: [ cluster, instance ]
  - source_matchers: [ 'alertname="BinderyBackupFailed"' ]
    target_matchers: [ 'alertname="BinderyBackupOverdue"' ]
    equal: [ cluster, instance ]
