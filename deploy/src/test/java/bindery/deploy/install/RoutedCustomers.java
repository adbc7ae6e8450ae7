package bindery.deploy.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.client.DhcpLease;
import bindery.deploy.testbed.client.RawDhcpMessage;
import bindery.deploy.testbed.router.ParsedClientData;
import bindery.deploy.testbed.router.SocketRequestor;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/**
 * Plays the customers of a {@link ReleasedSite}, and checks their routes on the relay. In the
 * background, the pair's customers come, renew and leave, and a router queries the nodes. The
 * kernel reports each route that is deleted, so a short loss is found too. Thread-safe.
 */
final class RoutedCustomers {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final long PAUSE_MILLIS = 1_000;
  private static final int PERMANENT_CLIENTS = 30;
  private static final int IMPORTED_CLIENTS = 30;

  // No connected route of the relay leads to it.
  private static final String ADDRESS = "2001:db8:c::1";

  private static final String HEADER =
      "address,duid,valid_lifetime,expire,subnet_id,pref_lifetime,lease_type,iaid,prefix_len,"
          + "fqdn_fwd,fqdn_rev,hostname,hwaddr,state,user_context,hwtype,hwaddr_source,pool_id\n";
  private static final String ROW =
      """
      %s,00:03:00:01:02:00:5e:30:00:%02x,86400,%d,1,43200,%d,1,%d,0,0,,,0,\
      { "ISC": { "relay-info": [ { "hop": 0&#x2c "link": "%s"&#x2c "peer": "fe80::%d" } ] } },,,0
      """;

  private final SystemdContainer admin;
  private final SystemdContainer relay;
  private final PilotRouter router = new PilotRouter();
  private final FutureTask<Integer> background = new FutureTask<>(this::runInBackground);

  // The keys are those of DhcpLease.
  private final Map<String, String> nextHops = new HashMap<>();
  private final Set<String> ended = new HashSet<>();
  private int newestClient;
  private int lastReleasedClient = PERMANENT_CLIENTS;
  private int night;
  private int answers;

  RoutedCustomers(GuideMachines machines) {
    admin = machines.get("admin");
    relay = machines.get("relay");
  }

  /** Gives the first customers their routes, and starts the background activity. */
  void start() throws Exception {
    relay.runChecked("systemd-run --unit route-monitor sh -c 'ip -6 monitor route > /root/routes'");
    for (int i = 0; i < PERMANENT_CLIENTS; i++) {
      addClient();
    }
    runNightlyImport();
    awaitRoutes();
    new Thread(background, "customers").start();
  }

  private int runInBackground() throws IOException, InterruptedException {
    int round = 0;
    for (; !background.isCancelled(); round++) {
      exchange(round);
      checkAnswer(round);
      TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
    }
    return round;
  }

  private synchronized void exchange(int round) throws IOException {
    addClient();
    router.grantPrefix(1 + round % PERMANENT_CLIENTS, KeaPair.PRIMARY);
    if (round % 3 == 2) {
      end(router.prefixOf(++lastReleasedClient));
      router.relay(lastReleasedClient, RawDhcpMessage.RELEASE, KeaPair.PRIMARY);
    }
  }

  private synchronized void addClient() throws IOException {
    router.grantPrefix(++newestClient, KeaPair.PRIMARY);
    nextHops.put(router.prefixOf(newestClient), "fe80::" + newestClient);
  }

  private synchronized void end(String lease) {
    nextHops.remove(lease);
    ended.add(lease);
  }

  // A router that lists all nodes must get an answer with the customers that never leave.
  private void checkAnswer(int round) {
    List<String> failures = new ArrayList<>();
    for (int i = 0; i < GuideMachines.NODES.size(); i++) {
      String node = GuideMachines.NODES.get((round + i) % GuideMachines.NODES.size());
      try {
        SocketRequestor.Answer answer = router.query(GuideMachines.queryAddress(node));
        if (answer.finalStatus() == 0) {
          checkPermanentClients(answer);
          return;
        }
        failures.add(node + ": status " + answer.finalStatus());
      } catch (IOException e) {
        failures.add(node + ": " + e);
      }
    }
    throw new AssertionError("no node answers at " + Instant.now() + ": " + failures);
  }

  private synchronized void checkPermanentClients(SocketRequestor.Answer answer) {
    List<String> clients = answer.clientData().stream().map(ParsedClientData::client).toList();
    for (int client = 1; client <= PERMANENT_CLIENTS; client++) {
      assertThat(clients).contains(PilotRouter.duid(client));
    }
    answers++;
  }

  /** Copies a new lease file, in which one customer has left and one has come, and runs the job. */
  void runNightlyImport() {
    admin.runChecked(
        "cat > %s <<'END'\n%sEND\nsystemctl start bindery-import"
            .formatted(ReleasedSite.IMPORTED_FILE, nextLeaseFile()));
  }

  private synchronized String nextLeaseFile() {
    end(DhcpLease.keyOf(importedPrefix(night++) + "/56"));
    long expiry = Instant.now().plus(Duration.ofHours(23)).getEpochSecond();
    String link = ReleasedSite.IMPORTED_LINK;
    StringBuilder file = new StringBuilder(HEADER);
    file.append(ROW.formatted(ADDRESS, 0, expiry, 0, 128, link, 9999));
    for (int client = night; client < night + IMPORTED_CLIENTS; client++) {
      file.append(ROW.formatted(importedPrefix(client), client, expiry, 2, 56, link, client));
      nextHops.put(DhcpLease.keyOf(importedPrefix(client) + "/56"), "fe80::" + client);
    }
    return file.toString();
  }

  private static String importedPrefix(int client) {
    return "3fff:b:" + client + "::";
  }

  /** Checks that no route was lost so far, and waits until exactly the leases have routes. */
  synchronized void checkRoutes() throws Exception {
    if (background.isDone()) {
      background.get();
    }
    awaitRoutes();
    List<String> deleted =
        relay
            .runChecked("cat routes")
            .lines()
            .filter(line -> line.startsWith("Deleted ") && line.contains(" proto bindery "))
            .toList();
    assertThat(deleted)
        .isNotEmpty()
        .allMatch(line -> ended.contains(DhcpLease.keyOf(line.split(" ", -1)[1])), "has ended");
    System.out.printf(
        "%d routes, %d deleted after their leases had ended, %d answers%n",
        nextHops.size(), deleted.size(), answers);
  }

  private synchronized void awaitRoutes() {
    Map<String, String> expected = Map.copyOf(nextHops);
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(() -> assertThat(routes()).containsExactlyInAnyOrderEntriesOf(expected));
  }

  private Map<String, String> routes() {
    Map<String, String> routes = new HashMap<>();
    relay
        .runChecked("ip -6 route show proto bindery")
        .lines()
        .map(line -> line.split(" ", -1))
        .forEach(words -> routes.put(DhcpLease.keyOf(words[0]), words[2]));
    return routes;
  }

  /** Waits until the leased address has, or lacks, the host route that 2.0.0 adds. */
  void awaitHostRoute(boolean isExpected) {
    await()
        .atMost(TIMEOUT)
        .until(
            () -> relay.runChecked("ip -6 route show proto 164").contains(ADDRESS) == isExpected);
  }

  void stop() {
    background.cancel(false);
  }
}
