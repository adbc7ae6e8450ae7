package bindery.deploy.outage;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.outage.BadDayCustomers.Grant;
import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.client.SimulatedRelayHop;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.network.Haproxy;
import bindery.deploy.testbed.router.ParsedClientData;
import bindery.deploy.testbed.router.Router;
import bindery.deploy.testbed.router.SocketRequestor;
import bindery.model.HostPort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compares answers and kernel routes with the {@link RouteOracle}. It queries each running node and
 * HAProxy, boots a router from each of them, and watches the router that keeps running.
 */
final class RouteJudge {
  private static final Duration BOOT_TIMEOUT = Duration.ofSeconds(60);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(400);
  private static final Duration SEVERAL_ROUTER_POLLS = Router.POLL_INTERVAL.multipliedBy(3);

  private final Testbed testbed;
  private final BadDayCluster cluster;
  private final RouteOracle oracle;
  private @Nullable Haproxy proxy;
  private @Nullable Router runningRouter;
  // The prefixes that the running router had to have, and had, when it was last judged.
  private Set<String> installed = Set.of();
  private int nextTable = 101;

  /** A node or HAProxy, and the grants that its answers must contain. */
  private record Server(String name, String address, Supplier<List<Grant>> required) {}

  /** The leases that a server returns for all ports, and the errors that ended its answers. */
  private record Answers(Map<String, ParsedClientData.Lifetimes> leases, List<String> errors) {}

  RouteJudge(Testbed testbed, BadDayCluster cluster, RouteOracle oracle) {
    this.testbed = testbed;
    this.cluster = cluster;
    this.oracle = oracle;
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
      String node = cluster.runningNodes().get(0).leasequeryAddress();
      BadDayRun.waitFor("Kea's grants to reach the cluster")
          .until(
              () -> {
                oracle.recordAnswer(ask(node).leases());
                return RouteExpectation.describe("never answered", oracle.undelivered().stream());
              },
              List::isEmpty);
    }
  }

  /**
   * Checks that a node's answers have the last grant of every live lease, without any excuse, and
   * keep it for this real time.
   *
   * @param when names the situation in the failure message
   */
  void judgeAnswersStayComplete(String when, Duration duration) {
    String node = cluster.runningNodes().get(0).leasequeryAddress();
    BadDayRun.waitFor("complete answers " + when).until(() -> missingAt(node), List::isEmpty);
    long end = System.nanoTime() + duration.toNanos();
    // Unlike during(), this does not forgive a fault that ends by itself.
    BadDayRun.waitFor("the end of the check " + when)
        .pollInterval(Duration.ofSeconds(1))
        .until(
            () -> {
              assertThat(missingAt(node)).as("faults of the answers %s", when).isEmpty();
              return System.nanoTime() - end >= 0;
            });
  }

  private List<String> missingAt(String node) {
    Answers answers = ask(node);
    oracle.recordAnswer(answers.leases());
    List<String> faults = new ArrayList<>(answers.errors());
    faults.addAll(
        RouteExpectation.describe(
            "missing or outdated", oracle.missingFrom(answers.leases()).stream()));
    return faults;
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
    List<Grant> ended = oracle.ended();
    assertThat(ended).as("ended leases to judge").isNotEmpty();
    awaitProxy();
    for (Server server : servers()) {
      BadDayRun.waitFor("right answers from " + server.name())
          .pollInterval(POLL_INTERVAL)
          .until(() -> answerFaults(server, ended), List::isEmpty);
    }
    bootRouters(ended);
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
        assertThat(answerFaults(server, List.of()))
            .as("faults of %s after %d s", server.name(), oracle.unfedSeconds())
            .isEmpty();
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
    BadDayRun.waitFor("right routes of the running router")
        .pollInterval(POLL_INTERVAL)
        .during(stableFor)
        .until(
            () ->
                new RouteExpectation(requiredWhileRunning(), List.of())
                    .routeFaults(router.nextHops()),
            List::isEmpty);
    installed = requiredWhileRunning().stream().map(Grant::prefix).collect(toSet());
  }

  private List<Grant> requiredWhileRunning() {
    List<Grant> answered = proxy != null ? oracle.requiredThroughProxy() : oracle.required();
    Stream<Grant> kept =
        oracle.requiredOnceInstalled().stream().filter(grant -> installed.contains(grant.prefix()));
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

  private void bootRouters(List<Grant> ended) {
    Map<Server, Router> routers = new LinkedHashMap<>();
    try {
      for (Server server : servers()) {
        assertThat(server.required().get()).as("live leases to judge").isNotEmpty();
        routers.put(server, boot("of-" + server.name(), List.of(server.address())));
      }
      BadDayRun.waitFor("right routes")
          .atMost(BOOT_TIMEOUT)
          .pollInterval(POLL_INTERVAL)
          .until(() -> faults(routers, ended), List::isEmpty);
    } finally {
      routers.values().forEach(router -> router.service().kill());
    }
  }

  private static List<String> faults(Map<Server, Router> routers, List<Grant> ended) {
    List<String> faults = new ArrayList<>();
    routers.forEach(
        (server, router) -> {
          if (!router.hasAnswer()) {
            faults.add(server.name() + ": the router has no successful answer");
          }
          RouteExpectation expected = new RouteExpectation(server.required().get(), ended);
          Stream.concat(
                  expected.routeFaults(router.nextHops()).stream(),
                  answerFaults(server, ended).stream())
              .forEach(fault -> faults.add(server.name() + ": " + fault));
        });
    return faults;
  }

  // Other routers discard an answer that ends with an error, so the routes alone are not enough.
  private static List<String> answerFaults(Server server, List<Grant> ended) {
    Answers answers = ask(server.address());
    List<String> faults = new ArrayList<>(answers.errors());
    faults.addAll(
        new RouteExpectation(server.required().get(), ended)
            .answerFaults(answers.leases().keySet()));
    return faults;
  }

  private static Answers ask(String server) {
    HostPort address = HostPort.parse(server);
    Answers answers = new Answers(new HashMap<>(), new ArrayList<>());
    for (int port : BadDay.PORTS) {
      String link = Router.linkAddress(port);
      try {
        SocketRequestor.Answer answer =
            BadDayCluster.query(
                new InetSocketAddress(address.host(), address.port()),
                SocketRequestor.byLink(SimulatedRelayHop.parseAddress(link), false));
        answer.clientData().forEach(client -> answers.leases().putAll(client.leases()));
        if (answer.finalStatus() != 0) {
          answers.errors().add("status " + answer.finalStatus() + " for " + link);
        }
      } catch (IOException e) {
        answers.errors().add(e + " for " + link);
      }
    }
    return answers;
  }
}
