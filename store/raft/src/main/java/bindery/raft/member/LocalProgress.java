package bindery.raft.member;

import bindery.peer.v1.AppliedConfiguration;
import bindery.peer.v1.MemberList;
import bindery.peer.v1.NodeReport;
import bindery.peer.v1.Position;
import bindery.peer.v1.Progress;
import bindery.raft.checkpoint.CheckpointFetcher;
import bindery.raft.checkpoint.StartupRecovery;
import bindery.raft.peer.DirectoryGate;
import bindery.raft.peer.PeerConnectivity;
import bindery.raft.peer.RevertDetector;
import bindery.raft.ratis.RatisServer;
import bindery.store.BindingStore;
import bindery.store.StoreView;
import bindery.store.model.AppliedIndex;
import bindery.store.model.RaftConfigurationRow;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/**
 * Builds this node's progress report (applied index, log range, health) for peer heartbeats. Works
 * from the start, before the store and the log are open. Thread-safe.
 */
public final class LocalProgress implements Supplier<Progress> {
  private final int levelSupported;
  private final BooleanSupplier isUnfitToLead;
  private final PeerConnectivity connectivity;
  private final RevertDetector reverts;
  private final Supplier<NodeReport> storeReport;
  private final DirectoryGate gate;
  private final Map<String, Long> diverged = new ConcurrentHashMap<>();
  private volatile AppliedIndex committedAtStart = AppliedIndex.NONE;
  private volatile @Nullable BindingStore store;
  private volatile @Nullable RatisServer ratis;
  private volatile @Nullable CheckpointFetcher checkpointFetcher;
  private volatile @Nullable MemberList members; // kept after Ratis has stopped
  private volatile NodeReport report = NodeReport.getDefaultInstance();

  public LocalProgress(
      int levelSupported,
      BooleanSupplier isUnfitToLead,
      PeerConnectivity connectivity,
      RevertDetector reverts,
      Supplier<NodeReport> storeReport,
      DirectoryGate gate) {
    this.gate = gate;
    this.storeReport = storeReport;
    this.reverts = reverts;
    this.levelSupported = levelSupported;
    this.isUnfitToLead = isUnfitToLead;
    this.connectivity = connectivity;
  }

  public void setStore(StartupRecovery recovery, CheckpointFetcher fetcher) {
    committedAtStart = recovery.committed();
    store = recovery.store();
    checkpointFetcher = fetcher;
  }

  /**
   * Adds a diverged member to this node's report. {@code startId} identifies the member's current
   * run, so the report no longer applies after it restarts.
   */
  public void markDiverged(String member, long startId) {
    diverged.put(member, startId);
  }

  public void setRatis(RatisServer running) {
    ratis = running;
  }

  public void setReport(NodeReport latest) {
    report = latest;
  }

  public NodeReport report() {
    return report.toBuilder().mergeFrom(storeReport.get()).build();
  }

  private static List<Long> skipped(BindingStore openStore) {
    try (StoreView view = openStore.view()) {
      return view.skippedEntries();
    } catch (IllegalStateException e) {
      return List.of(); // closed meanwhile: the node is stopping
    }
  }

  @Override
  public Progress get() {
    BindingStore openStore = store;
    RatisServer running = ratis;
    CheckpointFetcher fetcher = checkpointFetcher;
    AppliedIndex applied = openStore == null ? AppliedIndex.NONE : openStore.applied();
    Progress.Builder progress =
        Progress.newBuilder()
            .setAppliedTerm(applied.term())
            .setAppliedIndex(applied.index())
            .setCommittedIndex(-1)
            .setLogStartIndex(-1)
            .setLevelSupported(levelSupported)
            .setUnfitToLead(isUnfitToLead.getAsBoolean())
            .addAllConnectedVoters(connectivity.connectedVoters())
            .setReport(report())
            .setStarts(reverts.report())
            .setCommittedAtStart(position(committedAtStart))
            .setClusterDuid(ByteString.copyFrom(gate.clusterDuid().toArray()))
            .putAllDiverged(diverged)
            .setCatchingUp(fetcher == null || fetcher.isInProgress());
    gate.recordedDirectories()
        .forEach((name, id) -> progress.putDirectories(name, ByteString.copyFrom(id.toArray())));
    if (openStore != null) {
      progress.addAllSkipped(skipped(openStore));
      openStore
          .raftConfiguration()
          .map(LocalProgress::toProto)
          .ifPresent(progress::setConfiguration);
    }
    if (running != null && running.isRunning()) {
      progress
          .setCommittedIndex(running.log().getLastCommittedIndex())
          .setLogStartIndex(running.log().getStartIndex());
      TermIndex last = running.log().getLastEntryTermIndex();
      if (last != null) { // null while there is no entry
        progress.setLastTerm(last.getTerm()).setLastIndex(last.getIndex());
      }
      RaftConfiguration configuration = running.division().getRaftConf();
      if (configuration.getLogEntryIndex() >= 0) { // not that of the options
        members = toProto(configuration);
      }
    }
    MemberList lastMembers = members;
    if (lastMembers != null) {
      progress.setMembers(lastMembers);
    }
    return progress.build();
  }

  private static Position position(AppliedIndex entry) {
    return Position.newBuilder().setTerm(entry.term()).setIndex(entry.index()).build();
  }

  private static AppliedConfiguration toProto(RaftConfigurationRow row) {
    return AppliedConfiguration.newBuilder()
        .setPosition(position(row.position()))
        .setEntry(ByteString.copyFrom(row.entry().toArray()))
        .build();
  }

  private static MemberList toProto(RaftConfiguration configuration) {
    return MemberList.newBuilder()
        .setIndex(configuration.getLogEntryIndex())
        .addAllVoters(names(configuration, RaftPeerRole.FOLLOWER))
        .addAllLearners(names(configuration, RaftPeerRole.LISTENER))
        .build();
  }

  private static List<String> names(RaftConfiguration configuration, RaftPeerRole role) {
    return configuration.getCurrentPeers(role).stream()
        .map(peer -> peer.getId().toString())
        .sorted()
        .toList();
  }
}
