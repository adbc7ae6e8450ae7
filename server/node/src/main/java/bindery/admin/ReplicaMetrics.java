package bindery.admin;

import bindery.metric.CallbackMetrics;
import bindery.raft.Replica;
import bindery.raft.model.ReplicaStatus;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** Exports a replica's Raft, disk and clock status as Prometheus metrics, read at scrape time. */
public final class ReplicaMetrics {

  private final Replica replica;
  private final CallbackMetrics callbacks;

  private ReplicaMetrics(PrometheusRegistry registry, Replica replica) {

    this.replica = replica;
    callbacks = new CallbackMetrics(registry, "bindery_");
  }

  public static void register(PrometheusRegistry registry, Replica replica) {
    ReplicaMetrics metrics = new ReplicaMetrics(registry, replica);
    metrics.statusGauge("raft_term", "The Raft term this node is in.", ReplicaStatus::term);
    metrics.statusGauge(
        "raft_is_leader",
        "1 if this node leads, else 0.",
        status -> status.role() == ReplicaStatus.Role.LEADER ? 1 : 0);
    metrics.statusGauge(
        "raft_has_leader",
        "1 if this node knows a leader, else 0.",
        status -> status.leader().isEmpty() ? 0 : 1);
    metrics.statusGauge(
        "raft_applied_index",
        "The revision: the Raft index this node has applied.",
        status -> status.applied().index());
    metrics.statusGauge(
        "raft_committed_index",
        "The Raft index this node knows to be committed.",
        ReplicaStatus::committedIndex);
    metrics.statusGauge(
        "raft_snapshot_index",
        "The Raft index up to which rows are on disk without the log.",
        ReplicaStatus::snapshotIndex);
    metrics.statusGauge(
        "raft_log_bytes", "Octets of the Raft log on disk.", ReplicaStatus::logBytes);
    metrics.statusGauge(
        "clock_offset_seconds",
        "This node's clock less the median of the members' clocks; 0 while it hears no majority.",
        status -> status.clockOffsetMillis() / 1e3);
    metrics.statusGauge(
        "disk_force_seconds",
        "How long a small write takes to be on disk: the last one, or the one that is not yet.",
        status -> status.disk().syncMillis() / 1e3);
    metrics.statusGauge(
        "disk_usable_bytes",
        "Octets free where the data folder is.",
        status -> status.disk().usableBytes() < 0 ? Double.NaN : status.disk().usableBytes());
    metrics.statusGauge(
        "raft_apply_lag_entries",
        "Committed entries that this node has still to apply, by what it and others know.",
        status -> status.applyLag().entries());
    metrics.statusGauge(
        "raft_apply_lag_seconds",
        "How long the oldest committed entry that this node has not applied has been waiting.",
        status -> status.applyLag().millis() / 1e3);
    metrics.statusGauge(
        "raft_barrier_age_seconds",
        "Since this node's last read barrier that a majority answered was sent; NaN before one.",
        status -> status.barrierAgeMillis() < 0 ? Double.NaN : status.barrierAgeMillis() / 1e3);
    metrics.statusGauge("raft_voters", "Members that vote.", status -> voters(status).count());
    metrics.statusGauge(
        "raft_voters_heard",
        "Members that vote and were heard within 10 s, this node among them.",
        status -> voters(status).filter(ReplicaHealthChecks::isRecentlySeen).count());
    metrics.statusGauge(
        "disk_fault",
        "1 if this node's disk takes no writes, is slow or has too little room, else 0.",
        status -> status.disk().problem().isEmpty() ? 0 : 1);
    metrics.registerRole();
    metrics.registerCounters();
    metrics.registerFlowControl();
    metrics.callbacks.gauge(
        "store_bytes", "Octets of the rows on disk.", replica.store()::sizeBytes);
    RocksDbMetrics.register(registry, replica.store()::view);
  }

  private void statusGauge(String name, String help, ToDoubleFunction<ReplicaStatus> value) {
    callbacks.gauge(name, help, () -> value.applyAsDouble(replica.status()));
  }

  private static Stream<ReplicaStatus.MemberStatus> voters(ReplicaStatus status) {
    return status.members().stream().filter(member -> !member.member().isLearner());
  }

  private void registerRole() {
    callbacks.gauges(
        "raft_role",
        "1 for the role that this node has, 0 for the others.",
        List.of("role"),
        callback -> {
          ReplicaStatus.Role current = replica.status().role();
          for (ReplicaStatus.Role role : ReplicaStatus.Role.values()) {
            callback.call(role == current ? 1 : 0, role.name().toLowerCase(Locale.ROOT));
          }
        });
  }

  private void registerFlowControl() {
    callbacks.gauge(
        "raft_proposals_waiting",
        "Proposals that this node delays as the leader until the members have applied earlier ones.",
        () -> replica.flowControl().waiting());
    callbacks.timings(
        "raft_proposal_delay_seconds",
        "How long this node, as the leader, delayed proposals of the feed and of jobs.",
        replica.flowControl().delays());
    callbacks.gauge(
        "raft_slow_followers",
        "Followers that are too slow for the feed to wait for them; 0 unless this node leads.",
        () -> replica.flowControl().slowFollowers().size());
  }

  private void registerCounters() {
    callbacks.counter(
        "raft_leader_changes",
        "How often this node was told of another leader.",
        () -> replica.stats().leaderChanges());
    callbacks.counter(
        "raft_proposals_failed",
        "Proposals and read barriers of this node that failed, or of which nobody knows what came.",
        () -> replica.stats().failed());
    callbacks.gauge(
        "raft_snapshot_age_seconds",
        "Since this node's last Raft snapshot, or its start if there was none since.",
        () -> replica.stats().snapshotAge().toMillis() / 1e3);
    callbacks.timings(
        "raft_commit_seconds",
        "From a proposal or read barrier of this node until it knew that it was committed.",
        replica.stats().commits());
  }
}
