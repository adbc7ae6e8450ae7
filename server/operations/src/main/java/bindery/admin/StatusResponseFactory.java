package bindery.admin;

import bindery.admin.health.ClockSkewWarning;
import bindery.admin.health.ClusterHealth;
import bindery.admin.health.FeederActivity;
import bindery.admin.health.ReplicaHealthChecks;
import bindery.admin.health.SourceDiagnostics;
import bindery.admin.health.SourceWarning;
import bindery.log.v1.Feeder;
import bindery.log.v1.Job;
import bindery.log.v1.Settings;
import bindery.log.v1.Source;
import bindery.model.Bytes;
import bindery.raft.Replica;
import bindery.raft.model.ReplicaStatus;
import bindery.store.StoreView;
import bindery.store.model.SourceMode;
import bindery.v1.FeederConnection;
import bindery.v1.FeederStatus;
import bindery.v1.JobStatus;
import bindery.v1.MemberStatus;
import bindery.v1.Role;
import bindery.v1.SourceStatus;
import bindery.v1.StatusResponse;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.TreeSet;

/** Builds the status of the node, its Raft group and its store, for the API and the console. */
public record StatusResponseFactory(NodeInfo nodeInfo) {
  StatusResponse create(Replica replica) {
    try (StoreView view = replica.store().view()) {
      return describe(replica, view)
          .setBindingsEstimate(BindingEstimator.count(view))
          .setStoreBytes(replica.store().sizeBytes())
          .build();
    }
  }

  /** Leaves out the number of bindings and the size of the store, which take time to measure. */
  public StatusResponse createWithoutSizes(Replica replica) {
    try (StoreView view = replica.store().view()) {
      return describe(replica, view).build();
    }
  }

  private StatusResponse.Builder describe(Replica replica, StoreView view) {
    StatusResponse.Builder status = StatusResponse.newBuilder();
    describeNode(status);
    describeReplica(status, replica.status());
    for (String member : new TreeSet<>(replica.flowControl().slowFollowers())) {
      status.addWarnings(
          "member "
              + member
              + " applies updates too slowly, so the feed does not wait for it (check its CPU, disk"
              + " and network)");
    }
    describeStore(status, view, FeederActivity.of(replica));
    return status.setLevelSupported(replica.store().levelSupported());
  }

  private void describeNode(StatusResponse.Builder status) {
    status
        .setNode(nodeInfo.node())
        .setVersion(nodeInfo.version())
        .setLeasequeryConnections(nodeInfo.connections().getAsInt())
        .setLeasequeryAnswers(nodeInfo.answers().getAsInt())
        .addAllWarnings(nodeInfo.warnings().get());
  }

  private static void describeReplica(StatusResponse.Builder status, ReplicaStatus replica) {
    status
        .setClusterStatus(ClusterHealth.of(replica).toProto())
        .setRole(role(replica.role()))
        .setTerm(replica.term())
        .setLeader(replica.leader())
        .setCommittedIndex(Math.max(0, replica.committedIndex()))
        .setSnapshotIndex(Math.max(0, replica.snapshotIndex()))
        .setLogStartIndex(Math.max(0, replica.logStartIndex()))
        .setLogBytes(replica.logBytes())
        .setApplyLagEntries(replica.applyLag().entries())
        .setApplyLagMillis(replica.applyLag().millis())
        .setBarrierAgeMillis(replica.barrierAgeMillis())
        .setClockOffsetMillis(replica.clockOffsetMillis());
    ClockSkewWarning.forOffset(replica.clockOffsetMillis()).ifPresent(status::addWarnings);
    for (ReplicaStatus.MemberStatus member : replica.members()) {
      MemberStatus.Builder memberStatus =
          MemberStatus.newBuilder()
              .setName(member.member().name())
              .setRaftAddress(member.member().address())
              .setMatchIndex(Math.max(0, member.matchIndex()))
              .setAppliedIndex(member.appliedIndex())
              .setHeardMillis(member.lastSeenMillis())
              .setLearner(member.member().isLearner())
              .setReachable(ReplicaHealthChecks.isRecentlySeen(member))
              .setReady(ClusterHealth.isReady(member))
              .setSelf(member.self());
      member.clockOffsetMillis().ifPresent(memberStatus::setClockOffsetMillis);
      status.addMembers(memberStatus);
    }
  }

  private void describeStore(
      StatusResponse.Builder status, StoreView view, FeederActivity activity) {
    status
        .setRevision(Math.max(0, view.revision()))
        .setClusterTimeMillis(view.clusterTimeMillis())
        .setLevel(view.level())
        .setCluster(view.cluster().orElse(""))
        .setIncarnation(toByteString(view.incarnation()))
        .setLinks(view.topology().links().size());
    view.clusterDuid().ifPresent(duid -> status.setClusterDuid(toByteString(duid.octets())));
    List<SourceWarning> warnings = SourceDiagnostics.warningsFor(view, activity);
    for (Source source : view.sources()) {
      status.addSources(
          sourceStatus(source, view, status.getClockOffsetMillis(), activity, warnings));
    }
    warnings.forEach(warning -> status.addWarnings(warning.text()));
    for (Job job : view.jobs()) {
      JobStatus jobStatus = JobStatusMapper.toProto(job, view);
      status.addJobs(jobStatus);
      if (jobStatus.getKind() == JobStatus.Kind.SWEEP_HELD) {
        status.addWarnings(JobStatusMapper.heldSweepWarning(jobStatus));
      }
    }
    Settings settings = view.effectiveSettings();
    status.putAllSettings(ClusterSettingsMapper.format(settings));
    status.addAllWarnings(
        ClusterSettingsMapper.mismatchWarnings(settings, nodeInfo.configuredSettings().get()));
  }

  private static SourceStatus sourceStatus(
      Source source,
      StoreView view,
      long clockOffsetMillis,
      FeederActivity activity,
      List<SourceWarning> warnings) {
    SourceStatus.Builder status =
        SourceStatus.newBuilder()
            .setName(source.getName())
            .setLastItemMillis(source.getLastItemMillis())
            .setLastLeaseMillis(lastLeaseMillis(source))
            .setLongRunning(SourceMode.isLongRunning(source))
            .setFed(source.getFed())
            .setPartlyFed(source.getPartlyFed())
            .setAhead(source.getAhead())
            .setSilent(view.isSilent(source))
            .setDisconnected(activity.isDisconnected(source));
    activity.sync(source).ifPresent(status::setSync);
    // Cluster time advances only with log entries, so it stalls without a quorum.
    long nowMillis =
        Math.max(view.clusterTimeMillis(), System.currentTimeMillis() - clockOffsetMillis);
    activity.heardMillis(source, nowMillis).ifPresent(status::setHeardMillis);
    activity.lagMillis(source).ifPresent(status::setLagMillis);
    warnings.stream()
        .filter(warning -> warning.sources().contains(source.getName()))
        .map(warning -> warning.kind().label())
        .distinct()
        .forEach(status::addWarnings);
    if (source.hasSkewMillis()) {
      status.setSkewMillis(source.getSkewMillis());
    }
    for (Feeder feeder : source.getFeedersList()) {
      FeederConnection connection =
          activity.connection(source, feeder).orElse(FeederConnection.getDefaultInstance());
      FeederConnection last =
          activity.lastConnection(source, feeder).orElse(FeederConnection.getDefaultInstance());
      status.addFeeders(
          FeederStatus.newBuilder()
              .setName(feeder.getName())
              .setGuestOf(feeder.getGuest().getOwner())
              .setAddress(connection.getAddress())
              .setNode(connection.getNode())
              .setLastAddress(last.getAddress())
              .setLastNode(last.getNode())
              .setLongRunning(connection.getLongRunning())
              .setEpoch(feeder.getEpoch())
              .setSession(feeder.getSession())
              .setLastSequence(feeder.getLastSequence())
              .setSyncOpen(feeder.getSyncOpen()));
    }
    return status.build();
  }

  // The last item of a source that follows its server is often only a heartbeat.
  private static long lastLeaseMillis(Source source) {
    if (!SourceMode.hasFollowingFeeder(source)) {
      return source.getLastItemMillis();
    }
    return 1_000
        * source.getFeedersList().stream()
            .mapToLong(Feeder::getLastGrant)
            .reduce(source.getLastGuestExchange(), Math::max);
  }

  private static Role role(ReplicaStatus.Role role) {
    return switch (role) {
      case FOLLOWER -> Role.FOLLOWER;
      case CANDIDATE -> Role.CANDIDATE;
      case LEADER -> Role.LEADER;
      case LEARNER -> Role.LEARNER;
      case NOT_SERVING -> Role.NOT_SERVING;
    };
  }

  private static ByteString toByteString(Bytes bytes) {
    return ByteString.copyFrom(bytes.toArray());
  }
}
