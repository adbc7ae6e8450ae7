package bindery.deploy.relay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.process.RestartableProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Runs the rounds of {@link RoutesLong}. Each round grants, renews, moves and ends leases while a
 * node, the relay or its route service is killed. The relay must then have exactly the routes of
 * the live leases.
 */
final class RoutesSoakRun {
  private static final int CHANGES = 40;
  private static final int PREFIXES = 200;
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final Testbed testbed;
  private final RelayTestNetwork site;
  private final Random random;

  /** The client number of each prefix, which is also the last part of the client's address. */
  private final Map<Integer, Integer> holders = new TreeMap<>();

  private long cltt = System.currentTimeMillis() / 1_000 - 10_000;
  private int clients;
  private int killedNode;
  private @Nullable RestartableProcess routeService;

  private RoutesSoakRun(Testbed testbed, RelayTestNetwork site, long seed) {
    this.testbed = testbed;
    this.site = site;
    this.random = new Random(seed);
  }

  static void run(Testbed testbed, int rounds, long seed) throws Exception {
    System.out.println("seed " + seed);
    RelayTestNetwork site = new RelayTestNetwork(testbed);
    RoutesSoakRun loop = new RoutesSoakRun(testbed, site, seed);
    testbed.bindery("link", "put", "a", "2001:db8:a::/64");
    loop.routeService = site.startRouteService();
    for (int round = 1; round <= rounds; round++) {
      loop.round(round);
    }
  }

  private void round(int number) {
    List<String> lines = changes();
    CompletableFuture<Void> feeding =
        CompletableFuture.runAsync(() -> feed(lines), task -> new Thread(task).start());
    String fault = injectFaults();
    feeding.join();
    long startNanos = System.nanoTime();
    await("round " + number + ", " + fault)
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(100))
        .untilAsserted(() -> assertThat(routes()).isEqualTo(expectedRoutes()));
    System.out.printf(
        "round %d: %s; %d routes correct after %.1f s%n",
        number, fault, holders.size(), (System.nanoTime() - startNanos) / 1e9);
  }

  private List<String> changes() {
    List<String> lines = new ArrayList<>();
    for (int i = 0; i < CHANGES; i++) {
      int prefix = random.nextInt(PREFIXES);
      Integer holder = holders.get(prefix);
      cltt++;
      if (holder != null && random.nextInt(3) == 0) {
        lines.add(
            "{\"op\":\"end\",\"client\":\"00030001%04x\",\"prefix\":\"%s\",\"cltt\":%d}"
                .formatted(holder, prefix(prefix), cltt));
        holders.remove(prefix);
      } else {
        // Each client has one prefix: an end without relay data would clear the relay data of a
        // second.
        int client = holder != null && random.nextBoolean() ? holder : ++clients;
        lines.add(
            ("{\"op\":\"put\",\"client\":\"00030001%04x\",\"prefix\":\"%s\",\"iaid\":%d,"
                    + "\"preferred\":90000,\"valid\":90000,\"cltt\":%d,"
                    + "\"relays\":[{\"hop\":0,\"link\":\"2001:db8:a::1\",\"peer\":\"fe80::%x\"}]}")
                .formatted(client, prefix(prefix), prefix + 1, cltt, client));
        holders.put(prefix, client);
      }
    }
    return lines;
  }

  private static String prefix(int number) {
    return number == 0 ? "3fff::/56" : "3fff:0:%x00::/56".formatted(number);
  }

  private void feed(List<String> lines) {
    try {
      Path file = testbed.directory().resolve("lines");
      Files.writeString(file, String.join("\n", lines) + "\n");
      testbed.bindery("feed", "json", file.toString(), "--source", "test");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Restarts the node that was killed earlier, injects random faults, and describes them. */
  private String injectFaults() {
    List<String> descriptions = new ArrayList<>();
    if (killedNode > 0) {
      testbed.cluster().node(killedNode).start().awaitReady();
      killedNode = 0;
    }
    if (random.nextBoolean()) {
      killedNode = 1 + random.nextInt(RelayTestNetwork.NODES);
      testbed.cluster().node(killedNode).kill();
      descriptions.add("n" + killedNode + " killed");
    }
    int choice = random.nextInt(3);
    if (choice > 0 && routeService != null) {
      routeService.kill();
      if (choice == 1) {
        site.bootRelay();
      }
      routeService = site.startRouteService();
      descriptions.add(choice == 1 ? "the relay rebooted" : "bindery-routes killed");
    }
    return descriptions.isEmpty() ? "nothing" : String.join(", ", descriptions);
  }

  private Map<String, String> expectedRoutes() {
    Map<String, String> expectedRoutes = new TreeMap<>();
    holders.forEach(
        (prefix, client) ->
            expectedRoutes.put(prefix(prefix), "fe80::" + Integer.toHexString(client)));
    return expectedRoutes;
  }

  /** Returns the next hop of each prefix that the relay has a route for. */
  private Map<String, String> routes() {
    Map<String, String> routes = new TreeMap<>();
    for (String line : site.routes()) {
      String[] words = line.split(" ", -1);
      assertThat(routes.put(words[0], words[2])).as("duplicate route: %s", line).isNull();
    }
    return routes;
  }
}
