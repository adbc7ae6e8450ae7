package bindery.deploy.soak;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.cluster.Node;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Restarts nodes and saves backups on a schedule, while the run's own thread keeps serving
 * customers. Nodes 1 and 2 are stopped and killed in turn, as leader and as follower. Node 3 never
 * restarts, so that a leak has the whole run to show. It leads between the restarts, so that all
 * samples of a node are from the same role.
 *
 * <p>One thread runs the schedule. Any thread may ask for its state.
 */
final class SoakMaintenance {
  // Long enough for the other nodes to truncate their logs, so that the node needs a checkpoint.
  private static final Duration DOWNTIME_AFTER_KILL = Duration.ofSeconds(90);
  private static final Duration WARNINGS_END_WITHIN = Duration.ofMinutes(3);
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofMinutes(1);
  private static final int RESTARTS_PER_BACKUP = 4;

  private final Testbed testbed;
  private final Instant start = Instant.now();
  private final Duration length;
  private final Duration interval;
  private @Nullable Node restarting;
  private volatile Instant quietFrom = start.plus(WARNINGS_END_WITHIN);

  SoakMaintenance(Testbed testbed, Duration length, Duration interval) {
    this.testbed = testbed;
    this.length = length;
    this.interval = interval;
  }

  /** An action on nodes that are ready. */
  interface NodesAction {
    void run(List<Node> nodes) throws IOException;
  }

  /** Runs the whole schedule. Each restart is in the middle of its interval. */
  void run() throws InterruptedException {
    moveLeader(lastingNode());
    for (int round = 0; round < length.dividedBy(interval); round++) {
      sleepUntil(start.plus(interval.multipliedBy(round)).plus(interval.dividedBy(2)));
      restart(round);
      if (round % RESTARTS_PER_BACKUP == 1) {
        sleepUntil(start.plus(interval.multipliedBy(round + 1L)));
        saveBackup();
      }
    }
  }

  /** Runs an action on the nodes that must answer. None of them is stopped before it returns. */
  synchronized void withServingNodes(NodesAction action) throws IOException {
    action.run(testbed.nodes().stream().filter(node -> !node.equals(restarting)).toList());
  }

  /** Returns true if the start or a restart explains a warning now. */
  boolean explainsWarnings() {
    return Instant.now().isBefore(quietFrom);
  }

  private void restart(int round) throws InterruptedException {
    Node node = testbed.cluster().node(1 + round % 2);
    boolean isKilled = round / 2 % 2 == 1;
    boolean isLeader = (round + round / 4) % 2 == 0;
    quietFrom = Instant.MAX;
    if (isLeader) {
      moveLeader(node);
    }
    SoakRun.log(
        "%s %s, %s"
            .formatted(
                isKilled ? "killing" : "stopping",
                node.name(),
                isLeader ? "the leader" : "a follower"));
    setRestarting(node);
    if (isKilled) {
      node.kill();
      sleepUntil(Instant.now().plus(DOWNTIME_AFTER_KILL));
    } else {
      assertThat(node.stop()).as("the exit code of %s", node.name()).isZero();
    }
    node.start().awaitReady();
    setRestarting(null);
    // Ratis starts eight timer threads when a node first leads, and keeps them. Without this term,
    // a node's thread count would depend on whether it happens to win a later election.
    moveLeader(node);
    moveLeader(lastingNode());
    quietFrom = Instant.now().plus(WARNINGS_END_WITHIN);
    SoakRun.log(node.name() + " is ready");
  }

  // A node is ready a moment before the others see it running. Until then they refuse the transfer.
  private void moveLeader(Node node) {
    await("the transfer of leadership to " + node.name())
        .atMost(CATCH_UP_TIMEOUT)
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(() -> testbed.bindery("move-leader", node.name()));
  }

  private Node lastingNode() {
    return testbed.cluster().node(Testbed.NODE_COUNT);
  }

  private synchronized void setRestarting(@Nullable Node node) {
    restarting = node;
  }

  private void saveBackup() {
    String file = testbed.directory() + "/backup-" + Instant.now().getEpochSecond();
    String server = lastingNode().apiAddress();
    testbed.program().runSuccessfully("snapshot", "save", file, "--server", server);
    testbed.program().runSuccessfully("snapshot", "verify", file);
    SoakRun.log("saved and verified a backup");
  }

  private static void sleepUntil(Instant time) throws InterruptedException {
    TimeUnit.MILLISECONDS.sleep(Duration.between(Instant.now(), time).toMillis());
  }
}
