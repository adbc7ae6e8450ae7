package bindery.admin;

import bindery.log.v1.Feeder;
import bindery.log.v1.Job;
import bindery.log.v1.Settings;
import bindery.log.v1.Source;
import bindery.model.Bytes;
import bindery.raft.Replica;
import bindery.raft.ReplicaStatus;
import bindery.store.BindingStore;
import bindery.store.StoreView;
import bindery.v1.FeederStatus;
import bindery.v1.JobStatus;
import bindery.v1.MemberStatus;
import bindery.v1.Role;
import bindery.v1.SourceStatus;
import bindery.v1.StatusResponse;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.TreeSet;

/**
 * What a node answers when it is asked for its status: what it is, what it knows of the group, and
 * what its rows tell.
 *
 * @param facts what it tells beside its replica
 */
record StatusReport(NodeFacts facts) {
  /** As of now. */
  StatusResponse of(Replica replica) {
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
    describeStore(status, replica.store());
    return status.build();
  }

  private void describeNode(StatusResponse.Builder status) {
    status
        .setNode(facts.node())
        .setVersion(facts.version())
        .setLeasequeryConnections(facts.connections().getAsInt())
        .setLeasequeryAnswers(facts.answers().getAsInt())
        .addAllWarnings(facts.warnings().get());
  }

  private static void describeReplica(StatusResponse.Builder status, ReplicaStatus replica) {
    status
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
    ClockText.warning(replica.clockOffsetMillis()).ifPresent(status::addWarnings);
    for (ReplicaStatus.MemberStatus member : replica.members()) {
      MemberStatus.Builder told =
          MemberStatus.newBuilder()
              .setName(member.member().name())
              .setRaftAddress(member.member().address())
              .setMatchIndex(Math.max(0, member.matchIndex()))
              .setAppliedIndex(member.appliedIndex())
              .setHeardMillis(member.heardMillis())
              .setLearner(member.member().isLearner())
              .setSelf(member.self());
      member.clockOffsetMillis().ifPresent(told::setClockOffsetMillis);
      status.addMembers(told);
    }
  }

  private void describeStore(StatusResponse.Builder status, BindingStore store) {
    try (StoreView view = store.view()) {
      status
          .setRevision(Math.max(0, view.revision()))
          .setClusterTimeMillis(view.clusterTimeMillis())
          .setLevel(view.level())
          .setLevelSupported(store.levelSupported())
          .setCluster(view.cluster().orElse(""))
          .setIncarnation(octets(view.incarnation()))
          .setLinks(view.topology().links().size())
          .setBindingsEstimate(BindingCount.of(view))
          .setStoreBytes(store.sizeBytes());
      view.clusterDuid().ifPresent(duid -> status.setClusterDuid(octets(duid.octets())));
      List<SourceWarning> warnings = SourceWarnings.of(view);
      for (Source source : view.sources()) {
        status.addSources(source(source, view.isSilent(source), warnings));
        if (source.getPartlyFed()) {
          status.addWarnings(
              "source "
                  + source.getName()
                  + " was fed in part: no answer is empty until it has told all it holds"
                  + " (see to what was rejected, and feed it whole again)");
        }
      }
      warnings.forEach(warning -> status.addWarnings(warning.text()));
      for (Job job : view.jobs()) {
        JobStatus told = JobText.status(job);
        status.addJobs(told);
        if (told.getKind() == JobStatus.Kind.SWEEP_HELD) {
          status.addWarnings(JobText.warning(told));
        }
      }
      Settings settings = view.settingsInForce();
      status.putAllSettings(SettingsText.values(settings));
      status.addAllWarnings(SettingsText.differences(settings, facts.given()));
    }
  }

  private static SourceStatus source(
      Source source, boolean isSilent, List<SourceWarning> warnings) {
    SourceStatus.Builder status =
        SourceStatus.newBuilder()
            .setName(source.getName())
            .setLastItemMillis(source.getLastItemMillis())
            .setFed(source.getFed())
            .setPartlyFed(source.getPartlyFed())
            .setAhead(source.getAhead())
            .setSilent(isSilent);
    warnings.stream()
        .filter(warning -> warning.sources().contains(source.getName()))
        .forEach(warning -> status.addWarnings(warning.kind().label()));
    if (source.hasSkewMillis()) {
      status.setSkewMillis(source.getSkewMillis());
    }
    for (Feeder feeder : source.getFeedersList()) {
      status.addFeeders(
          FeederStatus.newBuilder()
              .setName(feeder.getName())
              .setEpoch(feeder.getEpoch())
              .setSession(feeder.getSession())
              .setLastSequence(feeder.getLastSequence())
              .setSyncOpen(feeder.getSyncOpen()));
    }
    return status.build();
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

  private static ByteString octets(Bytes bytes) {
    return ByteString.copyFrom(bytes.toArray());
  }
}
