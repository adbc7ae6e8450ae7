package bindery.deploy.relay;

import static bindery.deploy.relay.SingleNodeRelay.eventually;
import static bindery.deploy.relay.SingleNodeRelay.hop;
import static bindery.deploy.relay.SingleNodeRelay.port;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.router.Router;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Runs the steps of {@link RoutingDaemonsLong}, and checks each one at a BGP neighbor. */
final class RoutingDaemonsRun {
  private static final int CLIENTS_PER_PORT = 20;

  private final SingleNodeRelay relay;
  private final Router router;
  private final BgpNeighbor neighbor;
  private final List<Client> clients = new ArrayList<>();

  private record Client(int number, int port) {
    String prefix() {
      return "3fff:0:" + number + "::/56";
    }
  }

  /** Prepares a relay with two ports, of which the second has no carrier yet. */
  RoutingDaemonsRun(Testbed testbed) throws IOException {
    relay = new SingleNodeRelay(testbed, "any");
    router = relay.router();
    neighbor = new BgpNeighbor(testbed);
    sysctl("conf/all/forwarding", 1);
    // BIRD rejects a route without onlink while the port's link-local address is tentative. That
    // state now outlasts the test, so BIRD's periodic scan cannot hide a rejection.
    sysctl("conf/default/dad_transmits", 3_600);
    relay.ip(
        port("port1", 11, "2001:db8:1::1/64")
            + port("port2", 12, "2001:db8:2::1/64").replace("link set port2-cpe up\n", ""));
    relay.links(List.of("2001:db8:1::/64", "2001:db8:2::/64"));
    connect(CLIENTS_PER_PORT, 1);
  }

  void run() throws IOException {
    router.start();
    awaitAllPrefixes();

    connect(CLIENTS_PER_PORT, 2);
    awaitKernelRoutes();
    relay.ip("link set port2-cpe up\n");
    awaitAllPrefixes();

    loseCarrier();
    restartPort();
    sysctl("route/skip_notify_on_dev_down", 1);
    restartPort();

    int updates = neighbor.updateCount();
    int known = clients.size();
    assertThat(router.service().stop()).isZero();
    router.start().awaitLog("event=routes_complete");
    renewAll();
    awaitAllPrefixes();
    assertThat(neighbor.updateCount())
        .as("updates after a restart and renewals")
        .isEqualTo(updates + clients.size() - known);

    int withdrawals = neighbor.withdrawalCount();
    rollBackAndUpgrade();
    assertThat(neighbor.withdrawalCount())
        .as("withdrawals after a rollback and an upgrade")
        .isEqualTo(withdrawals);
  }

  private void loseCarrier() throws IOException {
    relay.ip("link set port2-cpe down\n");
    eventually(() -> assertThat(router.ip("route show dev port2")).contains("linkdown"));
    connect(1, 1);
    awaitKernelRoutes();
    relay.ip("link set port2-cpe up\n");
    awaitAllPrefixes();
  }

  private void restartPort() throws IOException {
    relay.ip(
        "link set port2 down\nlink set port2 up\naddress add 2001:db8:2::1/64 dev port2 nodad\n");
    awaitAllPrefixes();
  }

  // Versions up to 0.7.0 renew a route without onlink. BIRD announces it again when that changes.
  private void rollBackAndUpgrade() throws IOException {
    relay.ip(
        "address add fe80::ffff/64 dev port1 nodad\naddress add fe80::ffff/64 dev port2 nodad\n");
    awaitAllPrefixes();
    router.service().kill();
    relay.ip(
        router.routes().stream()
            .map(route -> "route replace " + route + " proto 154 metric 2048 expires 600\n")
            .collect(Collectors.joining()));
    router.start().awaitLog("event=routes_complete");
    assertThat(router.ip("route show proto 154").lines()).allMatch(line -> line.contains("onlink"));
    awaitAllPrefixes();
  }

  private void renewAll() throws IOException {
    long latestExpiry = expiries().max().orElseThrow();
    relay.tickToNow();
    grant(clients);
    eventually(() -> assertThat(expiries()).allMatch(expiry -> expiry > latestExpiry));
  }

  private IntStream expiries() {
    return router
        .ip("route show proto 154")
        .lines()
        .mapToInt(line -> Integer.parseInt(line.replaceAll(".* expires |sec .*", "")));
  }

  // A new client's prefix shows that the daemon has processed all earlier changes.
  private void awaitAllPrefixes() throws IOException {
    awaitKernelRoutes();
    // The neighbor must get none of these host routes.
    eventually(() -> assertThat(router.ip("route show proto 164").lines()).hasSameSizeAs(clients));
    connect(1, 1);
    neighbor.awaitPrefixes(clients.stream().map(Client::prefix).toList());
  }

  private void awaitKernelRoutes() {
    eventually(() -> assertThat(router.routes()).hasSameSizeAs(clients));
  }

  private void connect(int count, int port) throws IOException {
    List<Client> added =
        IntStream.rangeClosed(1, count)
            .mapToObj(i -> new Client(clients.size() + i, port))
            .toList();
    clients.addAll(added);
    grant(added);
  }

  private void grant(List<Client> granted) throws IOException {
    List<String> lines = new ArrayList<>();
    for (Client client : granted) {
      String hop = hop(0, Router.linkAddress(client.port()), "fe80::" + client.number(), "");
      lines.add(relay.put(client.number(), client.prefix(), hop));
      lines.add(relay.put(client.number(), "2001:db8:aa::" + client.number(), hop));
    }
    relay.feed(lines);
  }

  private static void sysctl(String name, int value) throws IOException {
    Files.writeString(Path.of("/proc/sys/net/ipv6", name), value + "\n");
  }
}
