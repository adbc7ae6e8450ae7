package bindery.deploy.kea;

import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.load.DhcpLoadGenerator;
import bindery.deploy.testbed.process.RestartableProcess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/**
 * Kills and restarts the processes of a testbed under load, one at a time in a seeded random order.
 * The victims are the leader, a follower, Kea and the feeders.
 */
final class RandomProcessKiller {
  private static final long HEALTHY_EXCHANGES = 800;
  private static final long NODE_DOWN_EXCHANGES = 800;
  private static final long RECOVERY_EXCHANGES = 200;
  private static final int MAX_DOWNTIME_MILLIS = 1_500;

  private final Testbed testbed;
  private final DhcpLoadGenerator load;
  private final Random random;
  private final List<Victim> victims;
  private final Throughput healthy = new Throughput();
  private final Throughput nodeDown = new Throughput();

  /** The kinds of process to kill. */
  enum Victim {
    LEADER,
    FOLLOWER,
    KEA,
    FEEDER
  }

  /** Accumulates exchanges and the time that they took. */
  private static final class Throughput {
    private double exchanges;
    private double seconds;

    private void add(long count, double perSecond) {
      exchanges += count;
      seconds += count / perSecond;
    }

    private double perSecond() {
      return exchanges / seconds;
    }
  }

  /**
   * Creates a killer.
   *
   * @param victims the processes to kill in each round, once per occurrence
   */
  RandomProcessKiller(Testbed testbed, DhcpLoadGenerator load, long seed, Victim... victims) {
    this.testbed = testbed;
    this.load = load;
    this.random = new Random(seed);
    this.victims = List.of(victims);
  }

  /** Kills every victim once per round, in a new random order each round. */
  void run(int rounds) throws IOException, InterruptedException {
    healthy.add(HEALTHY_EXCHANGES, load.awaitExchanges(HEALTHY_EXCHANGES));
    for (int round = 0; round < rounds; round++) {
      List<Victim> order = new ArrayList<>(victims);
      Collections.shuffle(order, random);
      for (Victim victim : order) {
        killAndRestart(victim);
      }
      healthy.add(HEALTHY_EXCHANGES, load.awaitExchanges(HEALTHY_EXCHANGES));
    }
  }

  private void killAndRestart(Victim victim) throws IOException, InterruptedException {
    switch (victim) {
      case LEADER, FOLLOWER -> {
        Node node = findNode(victim == Victim.LEADER);
        terminate(node.process());
        nodeDown.add(NODE_DOWN_EXCHANGES, load.awaitExchanges(NODE_DOWN_EXCHANGES));
        node.process().start();
        node.awaitReady();
      }
      case KEA -> {
        terminate(testbed.kea().process());
        sleepRandomDowntime();
        testbed.kea().start();
      }
      case FEEDER -> {
        RestartableProcess feeder =
            testbed.cluster().feeders().get(random.nextInt(testbed.cluster().feeders().size()));
        terminate(feeder);
        sleepRandomDowntime();
        feeder.start();
      }
    }
    load.awaitExchanges(RECOVERY_EXCHANGES);
  }

  private Node findNode(boolean isLeader) throws IOException {
    for (Node node : testbed.nodes()) {
      if (node.isLeader() == isLeader) {
        return node;
      }
    }
    return testbed.nodes().get(random.nextInt(Testbed.NODE_COUNT)); // leadership just changed
  }

  // Uses SIGKILL three times out of four, and SIGTERM otherwise.
  private void terminate(RestartableProcess process) {
    boolean isKill = random.nextInt(4) > 0;
    System.err.println((isKill ? "kill -9 " : "stop ") + process.name() + " " + load.summary());
    if (isKill) {
      process.kill();
    } else {
      process.stop();
    }
  }

  private void sleepRandomDowntime() throws InterruptedException {
    TimeUnit.MILLISECONDS.sleep(random.nextInt(MAX_DOWNTIME_MILLIS));
  }

  /** Returns the throughput with one node down, divided by the throughput with all nodes up. */
  double throughputRatio() {
    return nodeDown.perSecond() / healthy.perSecond();
  }

  String summary() {
    return "calm=%.0f/s node_down=%.0f/s".formatted(healthy.perSecond(), nodeDown.perSecond());
  }
}
