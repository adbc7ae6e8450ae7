package bindery.deploy.outage;

import static bindery.deploy.outage.BadDayTraffic.STEP;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.kea.KeaHostNamespaces;
import bindery.deploy.testbed.process.SimulatedTime;
import bindery.deploy.testbed.router.Router;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.core.ConditionFactory;

/**
 * Plays one {@link BadDay}. Routers boot after the last event, and again after everything is
 * repaired. The day ends with a backup and its restore.
 *
 * <p>To boot a router, {@code bindery routes} starts against each running node. Its kernel routes
 * must match Kea's replies to the customers, with only the exceptions in
 * docs/reference/guarantees.md#when-a-route-may-be-missing. After the repair, no ended lease may
 * remain. The clocks skip in steps of 30 s, so leases within 40 s of their end are not judged. If
 * two customers got one prefix, the later reply counts.
 *
 * <p>A day continues after a fault in the routes. At its end, it prints the numbers of {@code
 * missing}, {@code wrong}, {@code surplus} and {@code outdated} prefixes and of {@code failed}
 * queries ({@code Fault}), and fails unless all are 0. The documented costs of a guest feeder and
 * of a slow clock are counted as {@code accepted}, and do not fail the day ({@code
 * RouteOracle.isAccepted}).
 */
final class BadDayRun {
  /**
   * In real time. A second feeder takes over 5 s after the other has stopped, and a running one
   * notices an import within a few seconds.
   */
  static final Duration FEEDER_REACTION_TIME = Duration.ofSeconds(12);

  // Longer than the time for which the cluster trusts a clock report.
  private static final Duration BETWEEN_EVENTS = Duration.ofMinutes(2);
  private static final Duration OUTAGE = Duration.ofMinutes(6);
  private static final Duration LARGE_CLOCK_ERROR = Duration.ofHours(2);
  // Less than a lifetime, so that Kea regards only some of the live leases as expired.
  private static final Duration SMALL_CLOCK_ERROR = Duration.ofMinutes(20);
  // P-28 promises right answers two minutes after the clocks are steady.
  private static final Duration WAIT_TIMEOUT = Duration.ofMinutes(2);
  // In real time. A node saves its commit index every second.
  private static final Duration COMMIT_INDEX_DELAY = Duration.ofSeconds(2);
  // Longer than half of a lifetime, so that leases of renewing customers expire in the cluster.
  private static final Duration ON_OUTDATED_FILE = Duration.ofMinutes(20);
  private static final long DAY_TIMEOUT_MINUTES = 15;
  private static final int EARLY_CUSTOMERS = 10;

  private final long startNanos = System.nanoTime();
  private final SimulatedTime time = new SimulatedTime();
  private final BadDay day;
  // The hosts that serve the customers. A move replaces the first.
  private final List<BadDayKeaHost> hosts = new ArrayList<>();
  private final BadDayCluster cluster;
  private final BadDayCustomers customers;
  private final RouteOracle oracle;
  private final BadDayChecks checks;
  private final BadDayTraffic traffic;
  private final BadDayTwoHosts twoHosts;

  private BadDayRun(BadDay day, Testbed testbed) throws IOException {
    this.day = day;
    KeaHostNamespaces.create(day.hostCount());
    Router.createPorts(BadDay.PORTS);
    cluster = new BadDayCluster(testbed, day, time);
    for (int number = 1; number <= day.setup().serverCount(); number++) {
      hosts.add(new BadDayKeaHost(testbed, day, number, time));
    }

    customers = new BadDayCustomers(time, day);
    oracle = new RouteOracle(day, time, customers, cluster, hosts);
    checks = new BadDayChecks(testbed, cluster, oracle);
    traffic = new BadDayTraffic(time, cluster, customers, hosts, checks);
    twoHosts = new BadDayTwoHosts(testbed, day, traffic, oracle);
  }

  /** Runs a day in a new process, and prints its result. */
  static void launch(String name, Path directory) throws Exception {
    System.out.println("day " + name + ": " + BadDay.named(name));
    String result =
        "FAILED; logs: %s; replay: %sdeploy/fault days %s"
            .formatted(
                directory,
                BadDay.IS_QUICK ? "QUICK=true " : "",
                name.matches("\\d+") ? "1 " + name : name);
    try {
      Testbed.run(
          directory,
          DAY_TIMEOUT_MINUTES,
          testbed -> new BadDayRun(BadDay.named(name), testbed).run());
      result = "passed";
    } finally {
      System.out.println("day " + name + ": " + result);
    }
  }

  /** Begins a wait that polls in the calling thread. */
  static ConditionFactory waitFor(String what) {
    return await(what)
        .atMost(WAIT_TIMEOUT)
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(200));
  }

  private BadDayKeaHost primary() {
    return hosts.get(0);
  }

  private void run() throws IOException, InterruptedException {
    // Kea first runs alone, so that it has leases of every age.
    startKeaServers();
    traffic.pass(BadDayKeaConfig.LIFETIME.plus(OUTAGE));
    cluster.startAll();
    hosts.forEach(BadDayKeaHost::resync);
    checks.awaitDelivery();
    if (day.has(BadDay.Feature.HAPROXY)) {
      checks.startProxy();
    }
    if (day.has(BadDay.Feature.RUNNING_ROUTER)) {
      checks.startRunningRouter();
    }
    for (BadDayEvent event : day.events()) {
      log(event.toString());
      play(event);
      traffic.pass(BETWEEN_EVENTS);
      checks.judgeRunningRouter();
    }
    // Only after this wait could HAProxy turn to Kea too early.
    if (day.has(BadDay.Feature.HAPROXY)
        && primary().isKeaRunning()
        && cluster.hasQuorum()
        && !oracle.isFed()) {
      cluster.awaitSourcesDisconnected();
    }
    log("routers boot: " + expectation());
    checks.judgeDuringFailure();
    log("repair");
    repair();
    log("routers boot: " + expectation() + ", " + oracle.ended().size() + " ended");
    checks.judgeAfterRepair();
    if (!BadDay.IS_QUICK) {
      log("backup");
      cluster.checkBackup();
    }
    log("routes: " + checks.counter());
    assertThat(checks.counter().hasFaults())
        .withFailMessage("routes: %s", checks.counter())
        .isFalse();
  }

  private void play(BadDayEvent event) throws IOException, InterruptedException {
    switch (event) {
      case CLUSTER_OUTAGE -> {
        passOutage();
        cluster.startAll();
      }
      case ONLY_ONE_NODE_RETURNS -> restartOneNodeAlone();
      case LEADER_LOSES_POWER -> cluster.killLeader();
      case KEA_LOSES_POWER -> hosts.forEach(BadDayKeaHost::powerOff);
      case PRIMARY_LOSES_POWER -> primary().powerOff();
      case NODE_CLOCKS_AHEAD -> cluster.clock().setError(LARGE_CLOCK_ERROR);
      case NODE_CLOCKS_BEHIND -> cluster.clock().setError(LARGE_CLOCK_ERROR.negated());
      case KEA_CLOCK_AHEAD -> primary().clock().setError(SMALL_CLOCK_ERROR);
      case KEA_CLOCK_BEHIND -> {
        primary().clock().setError(SMALL_CLOCK_ERROR.negated());
        oracle.recordClockSetBack(SMALL_CLOCK_ERROR);
      }
      case KEA_BOOTS_AHEAD -> {
        primary().powerOff();
        grantWhileAhead();
        primary().clock().setError(Duration.ZERO);
      }
      case KEA_STOPS_WHILE_AHEAD -> {
        grantWhileAhead();
        primary().killKea();
        primary().clock().setError(Duration.ZERO);
      }
      case STANDBY_CLOCK_AHEAD -> {
        hosts.get(1).clock().setError(LARGE_CLOCK_ERROR);
        primary().awaitHaState("terminated");
        hosts.forEach(BadDayKeaHost::resync);
      }
      case FEEDERS_STOP -> hosts.forEach(BadDayKeaHost::killFeeders);
      case LONG_FEEDER_OUTAGE -> passLongFeederOutage();
      case FEEDERS_LOSE_STATE -> {
        hosts.forEach(BadDayKeaHost::killFeeders);
        hosts.forEach(BadDayKeaHost::deleteFeederState);
        hosts.forEach(BadDayKeaHost::resync);
      }
      case UNLOADED_CONFIGURATION -> primary().saveConfig(BadDay.PORTS.subList(0, 1));
      case SHARED_NETWORK_SPLIT -> {
        for (BadDayKeaHost host : hosts) {
          host.config().separatePorts();
          host.killKea();
          host.startKea();
          awaitPair();
        }
      }
      case LEASE_FILE_LOST -> loseLeaseFile();
      case PREFIX_LENGTH_CHANGES -> changePrefixLength();
      case RESTORE -> restore();
      case NEW_SOURCE -> {
        primary().addFeeder("second", false);
        primary().resync();
      }
      case RETIRED_SOURCE -> {
        for (BadDayKeaHost host : hosts) {
          host.replaceFeeders("successor");
          host.resync();
        }
      }
      case FEEDER_OUTLIVES_KEA -> {
        primary().killKea();
        twoHosts.moveKea();
      }
      case MOVE_AFTER_LONG_OVERLAP -> {
        twoHosts.passLongOverlap();
        primary().powerOff();
        twoHosts.moveKea();
      }
      case MOVE_BACK -> {
        primary().powerOff();
        twoHosts.moveKea();
      }
      case COPY_WAITS_DURING_REBOOT -> twoHosts.rebootBesideCopy();
      case LOAD_TEST_ON_COPY -> twoHosts.runLoadTestOnCopy();
      case SPARE_WITH_OLDER_FILE -> twoHosts.failOverToOlderFile();
      case MOVE_BY_ROUTERS -> twoHosts.moveByRouters();
      case IMPORT -> importLeaseFile();
    }
  }

  private void importLeaseFile() throws IOException {
    if (!day.setup().usesHaHook()) {
      primary().renameLeaseFile();
      traffic.pass(ON_OUTDATED_FILE);
    }
    primary().importLeaseFile();
    checks.judgeAnswersStayComplete("after the import", FEEDER_REACTION_TIME);
    if (!primary().isFeeding()) {
      primary().killFeeders();
      primary().startFeeders();
    }
  }

  private void passOutage() throws IOException {
    cluster.killAll();
    checks.judgeFallbackToKea();
    traffic.pass(OUTAGE);
  }

  private void passLongFeederOutage() throws IOException, InterruptedException {
    hosts.forEach(BadDayKeaHost::killFeeders);
    cluster.awaitSourcesDisconnected();
    while (oracle.unfedSeconds() < day.shortestLifetime().plus(OUTAGE).toSeconds()) {
      checks.judgeWithoutFeeders();
      traffic.pass(Duration.ofMinutes(1));
    }
    hosts.forEach(BadDayKeaHost::startFeeders);
    checks.awaitDelivery();
  }

  private void restartOneNodeAlone() throws IOException {
    Node survivor = cluster.runningNodes().get(0);
    waitFor("the stored grants to age").during(COMMIT_INDEX_DELAY).until(cluster::hasQuorum);
    oracle.recordCommitIndexSaved();
    traffic.pass(STEP);
    passOutage();
    cluster.start(survivor);
  }

  // The second grant follows the feeder's report of the wrong clock, and so confirms it.
  private void grantWhileAhead() throws IOException {
    primary().clock().setError(LARGE_CLOCK_ERROR);
    primary().startKea();
    customers.add(primary());
    primary().startFeeders();
    checks.awaitDelivery();
    primary().resync();
    customers.add(primary());
    checks.awaitDelivery();
  }

  private void loseLeaseFile() throws IOException {
    primary().powerOff();
    primary().deleteLeaseFile();
    oracle.recordLostByServer(customers.grants());
    primary().startKea();
    customers.add(primary());
    primary().resync();
  }

  // Some customers return before the resync whose sweep is held, and most after it.
  private void changePrefixLength() throws IOException {
    hosts.forEach(BadDayKeaHost::powerOff);
    for (BadDayKeaHost host : hosts) {
      host.deleteLeaseFile();
      host.config().setPrefixLength(BadDayKeaConfig.CHANGED_PREFIX_LENGTH);
    }
    time.skip(STEP);
    startKeaServers();
    List<Integer> returning = customers.changePrefixLength();
    for (int customer : returning.subList(0, EARLY_CUSTOMERS)) {
      customers.connect(primary(), customer);
    }
    hosts.forEach(BadDayKeaHost::resync);
    for (int customer : returning.subList(EARLY_CUSTOMERS, returning.size())) {
      customers.connect(primary(), customer);
    }
  }

  private void restore() throws IOException {
    cluster.saveSnapshot();
    oracle.recordSnapshot();
    traffic.pass(STEP);
    passOutage();
    cluster.restoreSnapshot();
    oracle.recordRestore();
  }

  private void repair() throws IOException {
    cluster.clock().setError(Duration.ZERO);
    for (BadDayKeaHost host : hosts) {
      host.clock().setError(Duration.ZERO);
    }
    cluster.startAll();
    startKeaServers();
    hosts.forEach(BadDayKeaHost::startFeeders);
    traffic.pass(STEP);
  }

  private void startKeaServers() throws IOException {
    if (!hosts.stream().allMatch(BadDayKeaHost::isKeaRunning)) {
      for (BadDayKeaHost host : hosts) {
        host.startKea();
      }
      awaitPair();
    }
  }

  private void awaitPair() {
    if (hosts.size() > 1) {
      hosts.forEach(host -> host.awaitHaState("hot-standby"));
    }
  }

  private String expectation() {
    Map<RouteExcuse, Long> excused =
        oracle.live().stream()
            .flatMap(grant -> oracle.excuse(grant).stream())
            .collect(groupingBy(excuse -> excuse, counting()));
    return oracle.required().size()
        + " routes required"
        + (excused.isEmpty() ? "" : ", excused " + excused);
  }

  private void log(String text) {
    System.out.printf(
        "  %3d s  %s  %s%n",
        Duration.ofNanos(System.nanoTime() - startNanos).toSeconds(),
        Instant.ofEpochSecond(time.now()),
        text);
  }
}
