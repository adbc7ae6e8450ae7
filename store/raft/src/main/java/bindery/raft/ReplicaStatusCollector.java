package bindery.raft;

import bindery.base.Member;
import bindery.peer.v1.Progress;
import bindery.raft.model.ReplicaStatus;
import bindery.raft.peer.MemberClocks;
import bindery.raft.peer.MemberLists;
import bindery.raft.peer.PeerConnectivity;
import bindery.raft.peer.PeerHeartbeats;
import bindery.raft.ratis.RatisServer;
import bindery.raft.storage.DataDirectory;
import bindery.raft.storage.RaftLogFiles;
import bindery.raft.task.DiskMonitor;
import bindery.store.ReadPoint;
import bindery.store.StoreView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.server.DivisionInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Assembles a {@link ReplicaStatus} from the replica's components on demand. Thread-safe. */
final class ReplicaStatusCollector {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaStatusCollector.class);

  private ReplicaStatusCollector() {}

  static ReplicaStatus collect(ReplicaAssembly parts) {
    RatisServer ratis = parts.ratis;
    boolean running = ratis.isRunning();
    DivisionInfo info = running ? ratis.division().getInfo() : null;
    return new ReplicaStatus(
        info == null ? ReplicaStatus.Role.NOT_SERVING : role(info.getCurrentRole()),
        info == null ? 0 : info.getCurrentTerm(),
        ratis.leader().orElse(""),
        parts.store.applied(),
        running ? ratis.log().getLastCommittedIndex() : -1,
        parts.applyLag.lag(),
        parts.store.flushed().index(),
        running ? Math.max(0, ratis.log().getStartIndex()) : 0,
        logBytes(parts.directory),
        barrierAgeMillis(parts),
        parts.clocks.offsetMillis(),
        disk(parts.disk),
        members(parts, info == null ? Map.of() : matchIndexes(info)),
        running && ratis.members().isEmpty() && ratis.leader().isEmpty());
  }

  private static ReplicaStatus.Disk disk(DiskMonitor disk) {
    return new ReplicaStatus.Disk(
        TimeUnit.NANOSECONDS.toMillis(disk.probeNanos()),
        disk.usableBytes(),
        disk.problem().map(DiskMonitor.Problem::text).orElse(""));
  }

  private static ReplicaStatus.Role role(RaftPeerRole role) {
    return switch (role) {
      case LEADER -> ReplicaStatus.Role.LEADER;
      case CANDIDATE -> ReplicaStatus.Role.CANDIDATE;
      case FOLLOWER -> ReplicaStatus.Role.FOLLOWER;
      case LISTENER -> ReplicaStatus.Role.LEARNER;
      case UNRECOGNIZED -> ReplicaStatus.Role.NOT_SERVING;
    };
  }

  private static long logBytes(DataDirectory folder) {
    try {
      return RaftLogFiles.scan(folder.log()).sizeBytes();
    } catch (IOException e) {
      LOG.debug(
          "event=log-unmeasured cannot measure the size of the Raft log, so this status"
              + " report shows 0 bytes: {}",
          e.toString());
      return 0; // a segment was closed or purged meanwhile
    }
  }

  /** Returns the members of the Raft configuration, or those of the options while there is none. */
  static List<Member> configuredMembers(ReplicaAssembly parts) {
    // The peer list follows the configuration one housekeeping run later, but an operator must see
    // a change immediately.
    List<Member> configured = parts.ratis.isRunning() ? parts.ratis.members() : List.of();
    return configured.isEmpty() ? parts.peers.members() : configured;
  }

  private static List<ReplicaStatus.MemberStatus> members(
      ReplicaAssembly parts, Map<String, Long> matchIndexes) {
    List<ReplicaStatus.MemberStatus> all = new ArrayList<>();
    for (Member member : configuredMembers(parts)) {
      String name = member.name();
      boolean self = name.equals(parts.options.identity().node());
      Optional<PeerHeartbeats.Reply> reply = parts.heartbeats.lastReply(name);
      Optional<Progress> progress = reply.map(PeerHeartbeats.Reply::progress);
      long lastSeenMillis =
          reply
              .map(last -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - last.nanos()))
              .orElse(-1L);
      MemberClocks clocks = parts.clocks;
      all.add(
          new ReplicaStatus.MemberStatus(
              member,
              matchIndexes.getOrDefault(name, 0L),
              self
                  ? parts.store.applied().index()
                  : progress.map(Progress::getAppliedIndex).orElse(-1L),
              self ? 0 : lastSeenMillis,
              self ? OptionalLong.of(clocks.offsetMillis()) : clocks.offsetMillis(name),
              self,
              self ? Optional.of(parts.progress.report()) : progress.map(Progress::getReport)));
    }
    return all;
  }

  static List<String> membersWithOtherList(ReplicaAssembly parts) {
    Map<String, Progress> running = new TreeMap<>();
    running.put(parts.options.identity().node(), parts.progress.get());
    long since = System.nanoTime() - PeerConnectivity.HEARTBEAT_AGE_MAX.multipliedBy(3).toNanos();
    for (String member : parts.peers.others()) {
      parts
          .heartbeats
          .lastReply(member)
          .filter(reply -> reply.nanos() - since >= 0)
          .ifPresent(reply -> running.put(member, reply.progress()));
    }
    Progress leader = parts.ratis.leader().map(running::get).orElse(Progress.getDefaultInstance());
    running.values().removeIf(member -> !MemberLists.differ(leader, member));
    return List.copyOf(running.keySet());
  }

  // Ratis returns followers and their indexes as two lists in the same order.
  private static Map<String, Long> matchIndexes(DivisionInfo info) {
    Map<String, Long> matchIndexes = new HashMap<>();
    long[] indexes = info.getFollowerMatchIndices();
    if (indexes != null) {
      List<ServerRpcProto> followers =
          info.getRoleInfoProto().getLeaderInfo().getFollowerInfoList();
      for (int i = 0; i < Math.min(indexes.length, followers.size()); i++) {
        matchIndexes.put(followers.get(i).getId().getId().toStringUtf8(), Math.max(0, indexes[i]));
      }
    }
    return matchIndexes;
  }

  /**
   * Returns the time since a majority was last seen making progress, or -1 before the first
   * successful barrier. This is the age of the last barrier or, if greater, how far the store's
   * cluster time trails that barrier's, as happens when a majority cannot write to disk.
   */
  private static long barrierAgeMillis(ReplicaAssembly parts) {
    ReadPoint last = parts.barriers.lastReadPoint();
    if (last == null) {
      return -1;
    }
    long age = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - last.sentNanos());
    try (StoreView view = parts.store.view()) {
      return Math.max(age, last.clusterTimeMillis() - view.clusterTimeMillis());
    } catch (IllegalStateException e) {
      return age; // closed meanwhile: the node is stopping
    }
  }
}
