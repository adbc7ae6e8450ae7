package bindery.deploy.outage;

import static bindery.deploy.outage.BadDayKeaConfig.CHANGED_PREFIX_LENGTH;
import static bindery.deploy.outage.BadDayKeaConfig.INITIAL_PREFIX_LENGTH;
import static bindery.deploy.outage.BadDayKeaConfig.INNER_PREFIX_LENGTH;
import static bindery.deploy.outage.BadDayTraffic.STEP;

import bindery.deploy.testbed.Testbed;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Plays the events of a {@link BadDay} in which a single Kea server has a second host. The feeders
 * of both hosts have the same source and name. The spare is the host that serves no customers.
 */
final class BadDayTwoHosts {
  // In real time, because a feeder measures its waits of one minute with the monotonic clock.
  private static final Duration LONG_OVERLAP = Duration.ofSeconds(65);
  // In real time. The sweep follows the end of a resync.
  private static final Duration SWEEP_TIME = Duration.ofSeconds(4);
  // This adds 16 customers, which are too few for a hold because of their number.
  private static final Duration FILE_AGE = Duration.ofMinutes(4);
  // Ten customers renew in this time, even after a clock that is behind has caught up.
  private static final Duration SERVICE_TIME = Duration.ofMinutes(6);
  // A feeder takes over after ten clients.
  private static final int MANY_CLIENTS = 12;
  private static final int FEW_CLIENTS = 3;
  private static final int CUSTOMERS_AFTER_MOVE = 20;
  private static final int MOVED_PORT = 2;

  private final Testbed testbed;
  private final BadDay day;
  private final BadDayTraffic traffic;
  private final BadDayCustomers customers;
  private final RouteOracle oracle;
  private final BadDayChecks checks;
  private @Nullable BadDayKeaHost spare;
  private Set<PrefixGrant> copied = Set.of();
  private long bootNanos;

  BadDayTwoHosts(Testbed testbed, BadDay day, BadDayTraffic traffic, RouteOracle oracle) {
    this.testbed = testbed;
    this.day = day;
    this.traffic = traffic;
    this.oracle = oracle;
    customers = traffic.customers();
    checks = traffic.checks();
  }

  /** Moves the current leases of a stopped Kea to the spare. Nobody reloads a feeder. */
  void moveKea() throws IOException {
    traffic.pass(STEP); // no server runs, so the grants of the two hosts are not in the same second
    bootSpare();
    swapHosts();
    for (int count = 0; count < CUSTOMERS_AFTER_MOVE; count++) {
      customers.add(active());
    }
    checks.redirectProxy(active());
    // The renewals continue, because a feeder may take the first ones for part of the copied file.
    BadDayRun.waitFor("the takeover")
        .pollInterval(Duration.ofSeconds(2))
        .until(
            () -> {
              customers.renewOldest(active(), MOVED_PORT, FEW_CLIENTS);
              return active().ownsFeederName();
            });
    checks.awaitDelivery();
  }

  /** Runs both hosts. The original keeps serving, so it has leases that the copy lacks. */
  void passLongOverlap() throws IOException {
    bootSpare();
    traffic.pass(FILE_AGE.minus(STEP));
    Duration remaining = LONG_OVERLAP.minusNanos(System.nanoTime() - bootNanos);
    checks.judgeAnswersStayComplete("while both hosts run", remaining);
    traffic.pass(STEP);
  }

  /** Plays {@link BadDayEvent#COPY_WAITS_DURING_REBOOT}. */
  void rebootBesideCopy() throws IOException {
    passLongOverlap();
    customers.addTestClients(spare(), FEW_CLIENTS);
    active().powerOff();
    customers.addTestClients(spare(), FEW_CLIENTS);
    checks.judgeAnswersStayComplete("while only the copy runs", BadDayRun.FEEDER_REACTION_TIME);
    active().startKea();
    active().startFeeders();
  }

  /** Plays {@link BadDayEvent#LOAD_TEST_ON_COPY}. */
  void runLoadTestOnCopy() throws IOException {
    List<String> ownFeeders = traffic.cluster().feederNames();
    bootSpare();
    int past = customers.nextNumber();
    traffic.pass(FILE_AGE);
    traffic.serve(STEP, port -> Optional.empty());
    int future = customers.nextNumber();
    for (int length : List.of(CHANGED_PREFIX_LENGTH, INNER_PREFIX_LENGTH, INITIAL_PREFIX_LENGTH)) {
      spare().reloadWithPrefixLength(length);
      customers.addTestClientInPlaceOf(past++, spare());
      customers.addTestClientInPlaceOf(future++, spare());
    }
    customers.addTestClients(spare(), MANY_CLIENTS);
    checks.judgeTwoHosts("while production is quiet", LONG_OVERLAP);

    traffic.serve(SERVICE_TIME, port -> Optional.of(active()));
    customers.addTestClients(spare(), MANY_CLIENTS);
    spare().reclaimLeases();
    checks.judgeTwoHosts("while both hosts serve", Duration.ZERO);

    spare().powerOff();
    traffic.cluster().removeFeedersExcept(ownFeeders);
    active().resync();
    oracle.recordTestLeasesRemoved();
    checks.judgeTwoHosts("after the load test", Duration.ZERO);
  }

  /** Plays {@link BadDayEvent#SPARE_WITH_OLDER_FILE}. */
  void failOverToOlderFile() throws IOException {
    passLongOverlap();
    active().powerOff();
    traffic.pass(STEP);
    swapHosts();
    checks.redirectProxy(active());
    oracle.recordLostByServer(unknownToActiveHost());
    grantUnknownPrefixesAgain();
    traffic.serve(SERVICE_TIME, port -> Optional.of(active()));
    BadDayRun.waitFor("the takeover").until(active()::ownsFeederName);
    judgeAfterTakeover();
  }

  /** Plays {@link BadDayEvent#MOVE_BY_ROUTERS}. Each port stands for one router. */
  void moveByRouters() throws IOException {
    bootSpare();
    traffic.pass(FILE_AGE);
    traffic.serve(STEP, port -> Optional.empty());
    BadDayKeaHost old = active();
    swapHosts();
    // This is first, because its reloads drop the updates that Kea has not yet sent to kea-ha.
    grantUnknownPrefixesAgain();
    customers.renewOldest(active(), MOVED_PORT, MANY_CLIENTS);
    checks.judgeTwoHosts("while the old host is quiet", LONG_OVERLAP);

    traffic.serve(FILE_AGE, port -> Optional.of(port == MOVED_PORT ? active() : old));
    old.reclaimLeases();
    checks.judgeTwoHosts("while both hosts serve", Duration.ZERO);

    old.powerOff();
    checks.redirectProxy(active());
    oracle.recordLostByServer(unknownToActiveHost());
    active().resync();
    BadDayRun.waitFor("the takeover").until(active()::ownsFeederName);
    judgeAfterTakeover();
  }

  // Kea takes the prefixes that its file lacks for free ones.
  private void grantUnknownPrefixesAgain() throws IOException {
    var unknown =
        unknownToActiveHost().stream()
            .filter(grant -> grant.version() == 0 && grant.port() == MOVED_PORT)
            .iterator();
    for (int length : List.of(CHANGED_PREFIX_LENGTH, INITIAL_PREFIX_LENGTH)) {
      active().reloadWithPrefixLength(length);
      oracle.recordContested(customers.displace(unknown.next(), active()));
    }
  }

  private void judgeAfterTakeover() {
    checks.judgeTwoHosts("after the takeover", SWEEP_TIME);
    oracle.recordTakeover();
    checks.awaitDelivery();
  }

  private List<PrefixGrant> unknownToActiveHost() {
    return customers.grants().stream()
        .filter(grant -> !copied.contains(grant) && !grant.server.equals(active().address()))
        .toList();
  }

  /** Starts or restarts Kea with the active host's leases, and starts the feeder unless it runs. */
  private void bootSpare() throws IOException {
    spare().killKea();
    spare().copyLeaseFileFrom(active());
    copied = Set.copyOf(customers.grants());
    spare().startKea();
    spare().startFeedersBesideAnotherHost();
    bootNanos = System.nanoTime();
  }

  private void swapHosts() throws IOException {
    spare = traffic.hosts().set(0, spare());
  }

  private BadDayKeaHost active() {
    return traffic.hosts().get(0);
  }

  private BadDayKeaHost spare() throws IOException {
    if (spare == null) {
      spare = new BadDayKeaHost(testbed, day, 2, traffic.time());
      spare.clock().setError(day.secondClockError());
    }
    return spare;
  }
}
