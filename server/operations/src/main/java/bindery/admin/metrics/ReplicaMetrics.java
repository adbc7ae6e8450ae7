package bindery.admin.metrics;

import bindery.admin.health.ClusterHealth;
import bindery.admin.health.ReplicaHealthChecks;
import bindery.metric.CallbackMetrics;
import bindery.raft.Replica;
import bindery.raft.model.ReplicaStatus;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** Exports a replica's Raft, disk and clock status as Prometheus metrics, read at each scrape. */
public final class ReplicaMetrics {

  private final Replica replica;
  private final CallbackMetrics callbacks;

  private ReplicaMetrics(PrometheusRegistry registry, Replica replica) {

    this.replica = replica;
    callbacks = new CallbackMetrics(registry, "bindery_");
  }

  public static void register(PrometheusRegistry registry, Replica replica) {
    ReplicaMetrics metrics = new ReplicaMetrics(registry, replica);
    metrics.statusGauge("raft_term", "Current Raft term of this node.", ReplicaStatus::term);
    metrics.statusGauge(
        "raft_is_leader",
        "1 if this node is the leader, otherwise 0.",
        status -> status.role() == ReplicaStatus.Role.LEADER ? 1 : 0);
    metrics.statusGauge(
        "raft_has_leader",
        "1 if this node knows a leader, otherwise 0.",
        status -> ReplicaHealthChecks.hasLeader(status) ? 1 : 0);
    metrics.statusGauge(
        "raft_waiting_to_join",
        "1 if this node has no data and waits for a cluster, otherwise 0.",
        status -> status.isWaitingToJoin() ? 1 : 0);
    metrics.statusGauge(
        "raft_applied_index",
        "Last Raft log index that this node has applied (its revision).",
        status -> status.applied().index());
    metrics.statusGauge(
        "raft_committed_index",
        "Last Raft log index that this node knows to be committed.",
        ReplicaStatus::committedIndex);
    metrics.statusGauge(
        "raft_snapshot_index",
        "Raft log index up to which the store has been flushed to disk.",
        ReplicaStatus::snapshotIndex);
    metrics.statusGauge(
        "raft_log_bytes", "Size of the Raft log on disk, in bytes.", ReplicaStatus::logBytes);
    metrics.statusGauge(
        "clock_offset_seconds",
        "This node's clock minus the median of the members' clocks; 0 while no quorum is"
            + " reachable.",
        status -> status.clockOffsetMillis() / 1e3);
    metrics.statusGauge(
        "disk_force_seconds",
        "Duration of the last small test write and fsync, or of the one still in progress.",
        status -> status.disk().syncMillis() / 1e3);
    metrics.statusGauge(
        "disk_usable_bytes",
        "Free disk space for the data directory, in bytes.",
        status -> status.disk().usableBytes() < 0 ? Double.NaN : status.disk().usableBytes());
    metrics.statusGauge(
        "raft_apply_lag_entries",
        "Committed log entries that this node has not yet applied, including those that only other"
            + " members have reported.",
        status -> status.applyLag().entries());
    metrics.statusGauge(
        "raft_apply_lag_seconds",
        "Age of the oldest committed log entry that this node has not yet applied.",
        status -> status.applyLag().millis() / 1e3);
    metrics.statusGauge(
        "raft_barrier_age_seconds",
        "Time since this node sent its last read barrier that a quorum confirmed; NaN before the"
            + " first.",
        status -> status.barrierAgeMillis() < 0 ? Double.NaN : status.barrierAgeMillis() / 1e3);
    metrics.statusGauge(
        "raft_voters", "Number of voting members.", status -> voters(status).count());
    metrics.statusGauge(
        "raft_voters_heard",
        "Number of voting members seen in the last 10 s, including this node.",
        status -> voters(status).filter(ReplicaHealthChecks::isRecentlySeen).count());
    metrics.statusGauge(
        "disk_fault",
        "1 if this node's disk fails writes, is slow or is low on space, otherwise 0.",
        status -> status.disk().problem().isEmpty() ? 0 : 1);
    metrics.registerClusterHealth();
    metrics.registerRole();
    metrics.registerCounters();
    metrics.registerFlowControl();
    metrics.callbacks.gauge(
        "store_bytes", "Size of the store on disk, in bytes.", replica.store()::sizeBytes);
    RocksDbMetrics.register(registry, replica.store()::view);
  }

  private void statusGauge(String name, String help, ToDoubleFunction<ReplicaStatus> value) {
    callbacks.gauge(name, help, () -> value.applyAsDouble(replica.status()));
  }

  private static Stream<ReplicaStatus.MemberStatus> voters(ReplicaStatus status) {
    return status.members().stream().filter(member -> !member.member().isLearner());
  }

  private void registerClusterHealth() {
    callbacks.gauges(
        "cluster_state",
        "1 for the cluster's state as this node sees it (healthy, degraded or unavailable), 0 for"
            + " the other states.",
        List.of("state"),
        callback -> {
          ClusterHealth.State current = ClusterHealth.of(replica.status()).state();
          for (ClusterHealth.State state : ClusterHealth.State.values()) {
            callback.call(state == current ? 1 : 0, state.label());
          }
        });
    statusGauge(
        "cluster_failures_tolerated",
        "Number of further voters that can fail before the cluster stops.",
        status -> ClusterHealth.of(status).failuresTolerated());
    callbacks.gauges(
        "cluster_member_ready",
        "1 if the member is reachable from this node and ready, otherwise 0.",
        List.of("member"),
        callback -> {
          for (ReplicaStatus.MemberStatus member : replica.status().members()) {
            callback.call(ClusterHealth.isReady(member) ? 1 : 0, member.member().name());
          }
        });
  }

  private void registerRole() {
    callbacks.gauges(
        "raft_role",
        "1 for this node's current Raft role, 0 for the other roles.",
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
        "Proposals that this node, as leader, is delaying until the members have applied earlier"
            + " ones.",
        () -> replica.flowControl().waiting());
    callbacks.timings(
        "raft_proposal_delay_seconds",
        "Time for which this node, as leader, delayed proposals from the feed and from background"
            + " jobs.",
        replica.flowControl().delays());
    callbacks.gauge(
        "raft_slow_followers",
        "Followers that are so slow that the feed no longer waits for them; 0 unless this node is"
            + " the leader.",
        () -> replica.flowControl().slowFollowers().size());
  }

  private void registerCounters() {
    callbacks.counter(
        "raft_leader_changes",
        "Leader changes seen by this node.",
        () -> replica.stats().leaderChanges());
    callbacks.counter(
        "raft_proposals_failed",
        "Proposals and read barriers of this node that failed or whose outcome is unknown.",
        () -> replica.stats().failed());
    callbacks.gauge(
        "raft_snapshot_age_seconds",
        "Time since this node's last Raft snapshot, or since startup if it has taken none.",
        () -> replica.stats().snapshotAge().toMillis() / 1e3);
    callbacks.timings(
        "raft_commit_seconds",
        "Time from submitting a proposal or read barrier on this node until the node learned of its"
            + " commit.",
        replica.stats().commits());
  }
}
