package bindery.deploy.outage;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.client.SimulatedRelayHop;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.network.Haproxy;
import bindery.deploy.testbed.router.ParsedClientData;
import bindery.deploy.testbed.router.Router;
import bindery.deploy.testbed.router.SocketRequestor;
import bindery.model.HostPort;
import bindery.simulator.world.Fault;
import bindery.simulator.world.Judge;
import bindery.simulator.world.Sighting;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Has answers and kernel routes judged by what the {@link RouteOracle} requires. It queries each
 * running node and HAProxy, boots a router from each of them, and watches the router that keeps
 * running. A fault that outlasts its wait is counted, and the day continues.
 */
final class BadDayChecks {
  private static final Duration BOOT_TIMEOUT = Duration.ofSeconds(60);
  // Much less than the minute after which a takeover could hide that a host was not fed.
  private static final Duration TWO_HOSTS_TIMEOUT = Duration.ofSeconds(25);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(400);
  private static final Duration SEVERAL_ROUTER_POLLS = Router.POLL_INTERVAL.multipliedBy(3);

  private final Testbed testbed;
  private final BadDayCluster cluster;
  private final RouteOracle oracle;
  private final RouteFaultCounter counter;
  private @Nullable Haproxy proxy;
  private @Nullable Router runningRouter;
  // The prefixes that the running router had to have, and had, when it was last judged.
  private Set<String> installed = Set.of();
  private int nextTable = 101;

  /** A node or HAProxy, and the grants that its answers must contain. */
  private record Server(String name, String address, Supplier<List<PrefixGrant>> required) {}

  /** The leases that a server returns for all ports, and the errors that ended its answers. */
  private record Answers(List<Sighting> leases, List<Fault> errors) {}

  BadDayChecks(Testbed testbed, BadDayCluster cluster, RouteOracle oracle) {
    this.testbed = testbed;
    this.cluster = cluster;
    this.oracle = oracle;
    counter = new RouteFaultCounter(oracle::isAccepted);
  }

  RouteFaultCounter counter() {
    return counter;
  }

  void startProxy() throws IOException {
    proxy = new Haproxy(testbed);
  }

  /** Makes HAProxy, if it runs, fall back to the Kea server on this host. */
  void redirectProxy(BadDayKeaHost host) throws IOException {
    if (proxy != null) {
      proxy.restartWithKeaAt(host.address());
    }
  }

  /** Starts the router that runs all day. It polls HAProxy if that runs, and else the nodes. */
  void startRunningRouter() {
    List<String> servers =
        proxy != null
            ? List.of(proxy.address())
            : cluster.nodes().stream().map(Node::leasequeryAddress).toList();
    runningRouter = boot("running", servers);
    judgeRunningRouter();
  }

  /**
   * Waits until the cluster has every grant, if it is being fed. So a working feeder never has an
   * excuse.
   */
  void awaitDelivery() {
    if (oracle.isFed()) {
      String check = "the delivery of Kea's grants";
      await(
          check,
          BadDayRun.waitFor(check),
          () -> faultsOf(askAndRecord().leases(), oracle.undelivered(), List.of()));
    }
  }

  /**
   * Checks that a node's answers have the last grant of every live lease, without any excuse, and
   * keep it for this real time.
   *
   * @param when names the situation in the failure message
   */
  void judgeAnswersStayComplete(String when, Duration duration) {
    String check = "the answers " + when;
    await(check, BadDayRun.waitFor(check), () -> completenessFaults(oracle.live()));
    watch(check, duration, () -> completenessFaults(oracle.live()));
  }

  /**
   * Checks that the answers soon have the grants of both hosts, and keep them until this real time
   * has passed. Only a server's wrong clock is an excuse. Then checks the running router.
   */
  void judgeTwoHosts(String when, Duration duration) {
    String check = "the answers " + when;
    long start = System.nanoTime();
    Supplier<List<Fault>> faults = () -> completenessFaults(oracle.liveAtServer());
    await(check, BadDayRun.waitFor(check).atMost(TWO_HOSTS_TIMEOUT), faults);
    watch(check, duration.minusNanos(System.nanoTime() - start), faults);
    judgeRunningRouter();
  }

  /** Waits until there is no new fault, and counts those that remain at the timeout. */
  private void await(String check, ConditionFactory wait, Supplier<List<Fault>> faults) {
    List<Fault> lastFailure = new ArrayList<>();
    try {
      List<Fault> remaining =
          wait.until(
              faults::get,
              found -> {
                boolean hasNew = found.stream().anyMatch(counter::isNew);
                if (hasNew) {
                  lastFailure.clear();
                  lastFailure.addAll(found);
                }
                return !hasNew;
              });
      counter.add(check, remaining);
    } catch (ConditionTimeoutException e) {
      if (lastFailure.isEmpty()) {
        throw e;
      }
      counter.add(check, lastFailure);
    }
  }

  /** Counts every fault during this real time, even one that ends by itself. */
  private void watch(String check, Duration duration, Supplier<List<Fault>> faults) {
    long end = System.nanoTime() + duration.toNanos();
    BadDayRun.waitFor("the end of the check of " + check)
        .pollInterval(Duration.ofSeconds(1))
        .until(
            () -> {
              counter.add(check, faults.get());
              return System.nanoTime() - end >= 0;
            });
  }

  private List<Fault> completenessFaults(List<PrefixGrant> required) {
    Answers answers = askAndRecord();
    List<Fault> faults = new ArrayList<>(answers.errors());
    faults.addAll(faultsOf(answers.leases(), required, oracle.testGrants()));
    return faults;
  }

  private List<Fault> faultsOf(
      List<Sighting> seen, List<PrefixGrant> required, List<PrefixGrant> unwanted) {
    return new Judge(seen).judgeRoutes(required, oracle.allExcept(unwanted));
  }

  private Answers askAndRecord() {
    Answers answers = ask(cluster.runningNodes().get(0).leasequeryAddress());
    oracle.recordAnswer(new Judge(answers.leases()));
    return answers;
  }

  /** Checks that routers get every required route. Routes of ended leases are allowed. */
  void judgeDuringFailure() {
    awaitProxy();
    bootRouters(List.of());
    judgeRunningRouter(SEVERAL_ROUTER_POLLS);
  }

  /**
   * Checks that the ended leases disappear, and that routers then get the required routes and no
   * ended one.
   */
  void judgeAfterRepair() {
    List<PrefixGrant> ended = oracle.ended();
    assertThat(ended).as("ended leases to judge").isNotEmpty();
    List<PrefixGrant> unwanted =
        Stream.concat(ended.stream(), oracle.testGrants().stream()).toList();
    awaitProxy();
    for (Server server : servers()) {
      String check = "the answers of " + server.name();
      await(
          check,
          BadDayRun.waitFor(check).pollInterval(POLL_INTERVAL),
          () -> answerFaults(server, unwanted));
    }
    bootRouters(unwanted);
    judgeRunningRouter();
  }

  /**
   * Checks that Kea's first answers cost the running router no route. Call it before time skips:
   * together with expired leases, the omitted ones would exceed the router's limit on removals,
   * which would hide a fault.
   */
  void judgeFallbackToKea() {
    if (proxy != null && oracle.mustKeaAnswer()) {
      proxy.awaitHealthChecks();
      judgeRunningRouter(SEVERAL_ROUTER_POLLS);
    }
  }

  /** Checks the health endpoints, the answers and the running router while no feeder runs. */
  void judgeWithoutFeeders() throws InterruptedException {
    for (Node node : cluster.runningNodes()) {
      Answers answers = ask(node.leasequeryAddress());
      if (answers.errors().isEmpty()) {
        assertThat(answers.leases()).as("a successful answer").isNotEmpty();
      }
      assertThat(node.passes("/queryz")).as("/queryz passes").isTrue();
      if (oracle.mayBeOutdated() == oracle.isOutdated()) {
        assertThat(node.passes("/queryz?quorum"))
            .as("/queryz?quorum passes after %d s", oracle.unfedSeconds())
            .isEqualTo(!oracle.isOutdated());
      }
    }
    awaitProxy();
    for (Server server : servers()) {
      if (!server.required().get().isEmpty()) {
        counter.add(
            "the answers of %s after %d s".formatted(server.name(), oracle.unfedSeconds()),
            answerFaults(server, List.of()));
      }
    }
    judgeRunningRouter();
  }

  /**
   * Checks that the running router, if there is one, has kept its routes and learned the new ones.
   * Routes of ended leases are allowed, because the kernel's timers do not follow skipped time.
   */
  void judgeRunningRouter() {
    judgeRunningRouter(Duration.ZERO);
  }

  private void judgeRunningRouter(Duration stableFor) {
    Router router = runningRouter;
    if (router == null) {
      return;
    }
    String check = "the routes of the running router";
    await(
        check,
        BadDayRun.waitFor(check).pollInterval(POLL_INTERVAL).during(stableFor),
        () -> faultsOf(router.sightings(), requiredWhileRunning(), List.of()));
    installed = requiredWhileRunning().stream().map(PrefixGrant::lease).collect(toSet());
  }

  private List<PrefixGrant> requiredWhileRunning() {
    List<PrefixGrant> answered = proxy != null ? oracle.requiredThroughProxy() : oracle.required();
    Stream<PrefixGrant> kept =
        oracle.requiredOnceInstalled().stream().filter(grant -> installed.contains(grant.lease()));
    return Stream.concat(answered.stream(), kept).distinct().toList();
  }

  private void awaitProxy() {
    if (proxy != null) {
      proxy.awaitHealthChecks();
    }
  }

  // Returns the servers that must answer now.
  private List<Server> servers() {
    List<Server> servers = new ArrayList<>();
    if (oracle.mustAnswer()) {
      for (Node node : cluster.runningNodes()) {
        servers.add(new Server(node.process().name(), node.leasequeryAddress(), oracle::required));
      }
    }
    if (proxy != null && (oracle.mustAnswer() || oracle.mustKeaAnswer())) {
      servers.add(new Server("haproxy", proxy.address(), oracle::requiredThroughProxy));
    }
    return servers;
  }

  // Each router starts with a table that no earlier one has used.
  private Router boot(String label, List<String> servers) {
    int table = nextTable++;
    Router router =
        new Router(testbed, "router-" + table + "-" + label, servers)
            .inTable(table)
            .poll(BadDay.PORTS);
    router.start();
    return router;
  }

  private void bootRouters(List<PrefixGrant> unwanted) {
    Map<Server, Router> routers = new LinkedHashMap<>();
    try {
      for (Server server : servers()) {
        assertThat(server.required().get()).as("live leases to judge").isNotEmpty();
        routers.put(server, boot("of-" + server.name(), List.of(server.address())));
      }
      String check = "the routes of booted routers";
      await(
          check,
          BadDayRun.waitFor(check).atMost(BOOT_TIMEOUT).pollInterval(POLL_INTERVAL),
          () -> faults(routers, unwanted));
    } finally {
      routers.values().forEach(router -> router.service().kill());
    }
  }

  private List<Fault> faults(Map<Server, Router> routers, List<PrefixGrant> unwanted) {
    List<Fault> faults = new ArrayList<>();
    routers.forEach(
        (server, router) -> {
          if (!router.hasAnswer()) {
            faults.add(Fault.failure(server.name() + ": the router has no successful answer"));
          }
          Stream.concat(
                  faultsOf(router.sightings(), server.required().get(), unwanted).stream(),
                  answerFaults(server, unwanted).stream())
              .forEach(fault -> faults.add(fault.at(server.name())));
        });
    return faults;
  }

  // Other routers discard an answer that ends with an error, so the routes alone are not enough.
  private List<Fault> answerFaults(Server server, List<PrefixGrant> unwanted) {
    Answers answers = ask(server.address());
    List<Fault> faults = new ArrayList<>(answers.errors());
    faults.addAll(faultsOf(answers.leases(), server.required().get(), unwanted));
    // An earlier grant is enough here, because the last one may have an excuse.
    faults.removeIf(fault -> fault.kind() == Fault.Kind.OUTDATED);
    return faults;
  }

  private static Answers ask(String server) {
    HostPort address = HostPort.parse(server);
    Answers answers = new Answers(new ArrayList<>(), new ArrayList<>());
    for (int port : BadDay.PORTS) {
      String link = Router.linkAddress(port);
      try {
        SocketRequestor.Answer answer =
            BadDayCluster.query(
                new InetSocketAddress(address.host(), address.port()),
                SocketRequestor.byLink(SimulatedRelayHop.parseAddress(link), false));
        for (ParsedClientData client : answer.clientData()) {
          client
              .leases()
              .forEach(
                  (prefix, left) -> {
                    long serial = left.valid() - left.preferred();
                    answers
                        .leases()
                        .add(new Sighting(prefix, client.client(), null, serial, serial));
                  });
        }
        if (answer.finalStatus() != 0) {
          answers.errors().add(Fault.failure("status " + answer.finalStatus() + " for " + link));
        }
      } catch (IOException e) {
        answers.errors().add(Fault.failure(e + " for " + link));
      }
    }
    return answers;
  }
}
