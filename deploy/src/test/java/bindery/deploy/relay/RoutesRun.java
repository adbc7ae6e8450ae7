package bindery.deploy.relay;

import static bindery.deploy.relay.RelayTestNetwork.RELAY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.process.RestartableProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;

/** Plays the scenario of {@link RoutesIT}. */
final class RoutesRun {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String FOREIGN = "3fff:0:300::/56 via fe80::7 dev eth1";

  private final Testbed testbed;
  private final RelayTestNetwork site;

  private RoutesRun(Testbed testbed, RelayTestNetwork site) {
    this.testbed = testbed;
    this.site = site;
  }

  static void run(Testbed testbed) throws Exception {
    new RoutesRun(testbed, new RelayTestNetwork(testbed)).play();
  }

  private void play() throws Exception {
    testbed.bindery("link", "put", "a", "2001:db8:a::/64");
    long now = System.currentTimeMillis() / 1_000;
    feed(put(1, "fe80::1", now), put(2, "fe80::2", now), put(3, "fe80::3", now));
    RELAY.ip("-6 route add " + FOREIGN + " proto static");
    assertThat(site.isClientReachable()).as("without a route").isFalse();

    testbed.cluster().node(1).kill(); // the first server that the relay queries
    RestartableProcess routeService = site.startRouteService();
    until("the host behind the prefix is reachable", site::isClientReachable);
    assertThat(site.routes())
        .hasSize(3)
        .anyMatch(line -> line.startsWith("3fff:0:100::/56 via fe80::1 dev eth1 proto 154 "))
        .anyMatch(line -> line.startsWith("3fff:0:200::/56 via fe80::2 dev eth1 proto 154 "))
        .anyMatch(line -> line.startsWith(FOREIGN + " proto 4 "));

    routeService.kill();
    site.bootRelay();
    assertThat(site.routes()).isEmpty();
    RELAY.ip("-6 route add " + FOREIGN + " proto static");
    RestartableProcess restarted = site.startRouteService();
    until("the host is reachable after a reboot of the relay", site::isClientReachable);

    feed(
        "{\"op\":\"end\",\"client\":\"000300010002\",\"prefix\":\"3fff:0:200::/56\",\"cltt\":%d}"
            .formatted(now + 1));
    until(
        "the route of the ended lease is removed",
        () -> site.routes().stream().noneMatch(line -> line.startsWith("3fff:0:200::/56")));
    RELAY.ip("link set eth1 down");
    RELAY.ip("link set eth1 up");
    RELAY.ip("address replace fe80::ffff/64 dev eth1 nodad");
    RELAY.ip("address replace 2001:db8:a::1/64 dev eth1 nodad");
    until("the host is reachable after the interface was down", site::isClientReachable);

    assertThat(restarted.stop()).as("exit code after SIGTERM").isZero();
    assertThat(site.routes()).anyMatch(line -> line.startsWith("3fff:0:100::/56 via fe80::1 "));
  }

  private static String put(int client, String nextHop, long now) {
    return ("{\"op\":\"put\",\"client\":\"00030001000%d\",\"prefix\":\"3fff:0:%d00::/56\",\"iaid\":1,"
            + "\"preferred\":3600,\"valid\":7200,\"cltt\":%d,"
            + "\"relays\":[{\"hop\":0,\"link\":\"2001:db8:a::1\",\"peer\":\"%s\"}]}")
        .formatted(client, client, now, nextHop);
  }

  private void feed(String... lines) throws IOException {
    Path file = testbed.directory().resolve("lines");
    Files.writeString(file, String.join("\n", lines) + "\n");
    testbed.bindery("feed", "json", file.toString(), "--source", "test");
  }

  private static void until(String description, Callable<Boolean> condition) {
    await(description).atMost(TIMEOUT).pollInterval(Duration.ofMillis(100)).until(condition);
  }
}
