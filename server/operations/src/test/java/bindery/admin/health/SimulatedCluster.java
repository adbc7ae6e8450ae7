package bindery.admin.health;

import bindery.base.Member;
import bindery.feed.SessionSnapshot;
import bindery.log.v1.Feeder;
import bindery.log.v1.Source;
import bindery.peer.v1.NodeReport;
import bindery.raft.model.ReplicaStatus.MemberStatus;
import bindery.v1.Open;
import bindery.v1.SyncProgress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Runs the {@link FeederTracker} of three nodes in simulated time, with one source. The nodes
 * update twice a second and exchange heartbeats every 2 s, as real nodes do.
 */
final class SimulatedCluster {
  private static final long STEP_NANOS = Duration.ofMillis(500).toNanos();
  private static final int STEPS_PER_HEARTBEAT = 4;

  final Source.Builder source = Source.newBuilder().setName("kea").setId(1);
  final SimulatedNode n1 = new SimulatedNode("n1");
  final SimulatedNode n2 = new SimulatedNode("n2");
  final SimulatedNode n3 = new SimulatedNode("n3");
  boolean hasLeader = true;

  /** The nodes that have reported the source as disconnected at any time. */
  final Set<String> everAlarmed = new TreeSet<>();

  private final List<SimulatedNode> nodes = List.of(n1, n2, n3);
  private final Set<Set<SimulatedNode>> cutLinks = new HashSet<>();
  private long steps;
  private long lastSession;

  private record Reply(long nanos, NodeReport report) {}

  final class SimulatedNode {
    private final String name;
    private final Map<SimulatedNode, Reply> replies = new HashMap<>();
    private final List<Session> sessions = new ArrayList<>();
    private FeederTracker tracker = new FeederTracker(now());
    private NodeReport report = NodeReport.getDefaultInstance();

    /** False while the node is dead or frozen. */
    boolean isRunning = true;

    private SimulatedNode(String name) {
      this.name = name;
    }

    void restart() {
      replies.clear();
      sessions.clear();
      tracker = new FeederTracker(now());
      report = NodeReport.getDefaultInstance();
      isRunning = true;
    }

    Session open(String feeder, Open.Mode mode) {
      Session session = new Session(feeder, ++lastSession, mode);
      feeder(feeder).setSession(lastSession);
      sessions.add(session);
      return session;
    }

    FeederActivity activity() {
      return new FeederActivity(report);
    }

    private void update() {
      List<SessionSnapshot> snapshots = sessions.stream().map(Session::snapshot).toList();
      sessions.removeIf(session -> session.endNanos.isPresent());
      List<MemberStatus> members = nodes.stream().map(this::statusOf).toList();
      report =
          NodeReport.newBuilder()
              .addAllSources(
                  tracker.update(List.of(source.build()), snapshots, members, hasLeader, now()))
              .build();
    }

    private MemberStatus statusOf(SimulatedNode node) {
      boolean isSelf = node.equals(this);
      Reply reply = isSelf ? new Reply(now(), report) : replies.get(node);
      return new MemberStatus(
          new Member(node.name, "10.0.0.1:5471"),
          0,
          0,
          reply == null ? -1 : Duration.ofNanos(now() - reply.nanos()).toMillis(),
          OptionalLong.empty(),
          isSelf,
          Optional.ofNullable(reply).map(Reply::report));
    }
  }

  final class Session {
    private final String feeder;
    private final long id;
    private final Open.Mode mode;
    private OptionalLong endNanos = OptionalLong.empty();
    @Nullable SyncProgress sync;
    boolean isSyncResumed;
    OptionalLong lagMillis = OptionalLong.empty();

    private Session(String feeder, long id, Open.Mode mode) {
      this.feeder = feeder;
      this.id = id;
      this.mode = mode;
    }

    void end() {
      endAfterSilence(Duration.ZERO);
    }

    void endAfterSilence(Duration silence) {
      endNanos = OptionalLong.of(now() - silence.toNanos());
    }

    private SessionSnapshot snapshot() {
      return new SessionSnapshot(
          "kea", feeder, id, mode, endNanos, Optional.ofNullable(sync), isSyncResumed, lagMillis);
    }
  }

  /** Returns the feeder's row, and adds it if it is new. */
  Feeder.Builder feeder(String name) {
    return source.getFeedersBuilderList().stream()
        .filter(feeder -> feeder.getName().equals(name))
        .findFirst()
        .orElseGet(() -> source.addFeedersBuilder().setName(name));
  }

  void cut(SimulatedNode first, SimulatedNode second) {
    cutLinks.add(Set.of(first, second));
  }

  /** Returns the running nodes that report the source as disconnected. */
  List<String> alarmed() {
    return nodes.stream()
        .filter(node -> node.isRunning && node.activity().isDisconnected(source.build()))
        .map(node -> node.name)
        .toList();
  }

  void run(long seconds) {
    for (int i = 0; i < 2 * seconds; i++) {
      steps++;
      List<SimulatedNode> running = nodes.stream().filter(node -> node.isRunning).toList();
      running.forEach(SimulatedNode::update);
      everAlarmed.addAll(alarmed());
      if (steps % STEPS_PER_HEARTBEAT == 0) {
        running.forEach(from -> running.forEach(to -> heartbeat(from, to)));
      }
    }
  }

  private void heartbeat(SimulatedNode from, SimulatedNode to) {
    if (!from.equals(to) && !cutLinks.contains(Set.of(from, to))) {
      from.replies.put(to, new Reply(now(), to.report));
    }
  }

  private long now() {
    return steps * STEP_NANOS;
  }
}
