package bindery.deploy.kea;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.PackagedProgram;
import bindery.deploy.ParsedClientData;
import bindery.deploy.SocketRequestor;
import bindery.deploy.kea.BadDayCustomers.Grant;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Compares each running node's answers, and the kernel routes of a router that boots from it, with
 * the {@link RouteOracle}.
 */
final class RouteJudge {
  private static final Duration BOOT_TIMEOUT = Duration.ofSeconds(60);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(400);
  private static final int EXAMPLES_MAX = 2;

  private final PackagedProgram program;
  private final Path directory;
  private final BadDayCluster cluster;
  private final RouteOracle oracle;
  private int nextTable = 101;

  /** The leases that a node returns for all ports, and the errors that ended its answers. */
  private record Answers(Map<String, ParsedClientData.Lifetimes> leases, List<String> errors) {}

  RouteJudge(PackagedProgram program, Path directory, BadDayCluster cluster, RouteOracle oracle) {
    this.program = program;
    this.directory = directory;
    this.cluster = cluster;
    this.oracle = oracle;
  }

  /**
   * Waits until the cluster has every grant, if it is being fed. So a working feeder never has an
   * excuse.
   */
  void awaitDelivery() {
    if (oracle.isFed()) {
      BadDayRun.waitFor("Kea's grants to reach the cluster")
          .until(
              () -> {
                oracle.recordAnswer(ask(cluster.runningNodes().get(0)).leases());
                return describe("never answered", oracle.undelivered().stream());
              },
              List::isEmpty);
    }
  }

  /** Checks that routers get every required route. Routes of ended leases are allowed. */
  void judgeDuringFailure() {
    if (oracle.mustAnswer()) {
      bootRouters(List.of());
    }
  }

  /**
   * Checks that the ended leases disappear, and that routers then get the required routes and no
   * ended one.
   */
  void judgeAfterRepair() {
    List<Grant> ended = oracle.ended();
    assertThat(ended).as("ended leases to judge").isNotEmpty();
    for (KeaTestbedNode node : cluster.runningNodes()) {
      BadDayRun.waitFor("right answers from " + node.process().name())
          .pollInterval(POLL_INTERVAL)
          .until(() -> answerFaults(node, ended), List::isEmpty);
    }
    bootRouters(ended);
  }

  private void bootRouters(List<Grant> ended) {
    assertThat(oracle.required()).as("live leases to judge").isNotEmpty();
    Map<KeaTestbedNode, BootedRouter> routers = new LinkedHashMap<>();
    cluster
        .runningNodes()
        .forEach(
            node -> routers.put(node, new BootedRouter(program, directory, node, nextTable++)));
    try {
      BadDayRun.waitFor("right routes")
          .atMost(BOOT_TIMEOUT)
          .pollInterval(POLL_INTERVAL)
          .until(() -> faults(routers, ended), List::isEmpty);
    } finally {
      routers.values().forEach(BootedRouter::close);
    }
  }

  private List<String> faults(Map<KeaTestbedNode, BootedRouter> routers, List<Grant> ended) {
    List<String> faults = new ArrayList<>();
    routers.forEach(
        (node, router) ->
            Stream.concat(routeFaults(router, ended).stream(), answerFaults(node, ended).stream())
                .forEach(fault -> faults.add(node.process().name() + ": " + fault)));
    return faults;
  }

  private List<String> routeFaults(BootedRouter router, List<Grant> ended) {
    List<String> faults = new ArrayList<>();
    if (!router.hasAnswer()) {
      faults.add("the router has no successful answer");
    }
    Map<String, String> routes = router.routes();
    faults.addAll(
        describe(
            "without the right route",
            oracle.required().stream()
                .filter(grant -> !grant.route().equals(routes.get(grant.prefix())))));
    faults.addAll(
        describe(
            "ended but routed",
            ended.stream().filter(grant -> routes.containsKey(grant.prefix()))));
    return faults;
  }

  // Other routers discard an answer that ends with an error, so the routes alone are not enough.
  private List<String> answerFaults(KeaTestbedNode node, List<Grant> ended) {
    Answers answers = ask(node);
    Set<String> prefixes = answers.leases().keySet();
    List<String> faults = new ArrayList<>(answers.errors());
    faults.addAll(
        describe(
            "missing from the answer",
            oracle.required().stream().filter(grant -> !prefixes.contains(grant.prefix()))));
    faults.addAll(
        describe(
            "ended but answered",
            ended.stream().filter(grant -> prefixes.contains(grant.prefix()))));
    return faults;
  }

  private static Answers ask(KeaTestbedNode node) {
    Answers answers = new Answers(new HashMap<>(), new ArrayList<>());
    for (int port : BootedRouter.PORTS) {
      String link = BootedRouter.linkAddress(port);
      try {
        SocketRequestor.Answer answer =
            BadDayCluster.query(
                node, SocketRequestor.byLink(SimulatedRelayHop.parseAddress(link), false));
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

  // Returns one line about the grants, or none if there are no grants.
  private static List<String> describe(String fault, Stream<Grant> grants) {
    List<Grant> all = grants.toList();
    return all.isEmpty()
        ? List.of()
        : List.of(
            "%d leases %s, such as %s"
                .formatted(all.size(), fault, all.stream().limit(EXAMPLES_MAX).toList()));
  }
}
