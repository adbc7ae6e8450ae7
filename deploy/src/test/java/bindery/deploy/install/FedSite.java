package bindery.deploy.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.DocCommands;
import bindery.deploy.testbed.router.SocketRequestor;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Holds the machines of docs/install.md on Debian 13, with a running Kea that has its default
 * configuration. This process is the router.
 */
final class FedSite {
  static final String KEA = "2001:db8:ff::1";

  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final long QUERY_PAUSE_MILLIS = 50;

  // The default configuration listens nowhere.
  private static final String KEA_SETUP =
      """
      ip address add 2001:db8:ff::1/64 dev eth0 nodad
      for _ in $(seq 100); do [ -z "$(ip address show tentative)" ] && break; sleep 0.1; done
      sed -i 's|"interfaces": \\[ ]|"interfaces": [ "eth0/2001:db8:ff::1" ]|' /etc/kea/kea-dhcp6.conf
      systemctl start kea-dhcp6-server
      """;

  interface Change {
    void run() throws IOException;
  }

  final GuideMachines machines;
  final PilotRouter router;

  private final Path docs;
  private int clients;

  /** Takes the arguments of a run: {@code DIR DOCS PACKAGES}. */
  FedSite(String[] arguments) throws IOException {
    Path deb = InstallRun.find(Path.of(arguments[2]), "bindery_.*");
    machines = new GuideMachines(SystemdContainer.DEBIAN_13, Path.of(arguments[0]), deb, Map.of());
    docs = Path.of(arguments[1]);
    router = new PilotRouter();
    machines.get("kea1").runChecked(KEA_SETUP);
  }

  Path page(String name) {
    return docs.resolve(name);
  }

  /** Adds the settings of docs/install.md to Kea's configuration file. */
  void editKeaConfig() throws IOException {
    KeaGuide.addToKeaConfig(
        machines.get("kea1"), DocCommands.jsonBlocks(page("install.md")).get(0));
  }

  /** Gives a new client a prefix, and waits until these nodes answer with all clients. */
  void checkFeed(List<String> nodes) throws IOException {
    router.grantPrefix(++clients, KEA);
    for (String node : nodes) {
      await()
          .atMost(TIMEOUT)
          .ignoreExceptions()
          .untilAsserted(
              () ->
                  assertThat(router.query(GuideMachines.queryAddress(node)).clientData())
                      .hasSize(clients)
                      .allMatch(client -> !client.relayData().isEmpty()));
    }
  }

  /** Queries the three nodes in turn during a change, and fails if an answer is incomplete. */
  void queryDuring(Change change) throws Exception {
    int expected = clients;
    AtomicBoolean isDone = new AtomicBoolean();
    FutureTask<Integer> queries =
        new FutureTask<>(
            () -> {
              int count = 0;
              for (; !isDone.get(); count++) {
                String node = GuideMachines.NODES.get(count % GuideMachines.NODES.size());
                SocketRequestor.Answer answer = router.query(GuideMachines.queryAddress(node));
                assertThat(answer.finalStatus()).as(node).isZero();
                assertThat(answer.clientData()).as(node).hasSizeGreaterThanOrEqualTo(expected);
                TimeUnit.MILLISECONDS.sleep(QUERY_PAUSE_MILLIS);
              }
              return count;
            });
    new Thread(queries, "router").start();
    try {
      change.run();
    } finally {
      isDone.set(true);
    }
    assertThat(queries.get()).isGreaterThan(GuideMachines.NODES.size());
    System.out.println(queries.get() + " queries during the change, none failed");
  }

  /** Shortens all certificates in the CA directory, so that the next run renews them. */
  void ageCertificates() {
    machines.get("admin").runChecked("cd edge-north && bindery cert renew --all --days 59");
  }

  void awaitReloadedCertificates() {
    for (SystemdContainer node : machines.nodes()) {
      await()
          .atMost(TIMEOUT)
          .until(
              () -> node.runChecked("journalctl -u bindery -o cat").contains("event=tls_reloaded"));
    }
  }

  List<String> nodeProcesses() {
    return machines.nodes().stream().map(node -> node.property("bindery", "MainPID")).toList();
  }
}
