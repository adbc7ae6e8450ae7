package bindery.cli.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.FreePorts;
import bindery.apiclient.LinkClient;
import bindery.apiclient.ServerList;
import bindery.feeder.FeedOptions;
import bindery.feeder.FeedStream;
import bindery.feeder.FeederId;
import bindery.kea.ha.FakeKeaHaServer;
import bindery.kea.ha.RunningHaFeeder;
import bindery.model.HostPort;
import bindery.node.Node;
import bindery.node.config.ConfigSource;
import bindery.node.config.NodeConfig;
import bindery.node.config.NodeSettings;
import bindery.raft.storage.BootstrapPermit;
import bindery.v1.Link;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code feed kea-ha} with a real node on loopback. */
final class HaFeederClusterTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final HttpClient http = HttpClient.newHttpClient();

  @TempDir private Path directory = Path.of("");

  private ConfigSource source() throws IOException {
    Map<String, String> flags = new HashMap<>();
    for (String listener : List.of("raft", "api", "http", "leasequery")) {
      flags.put(listener + ".listen", FreePorts.nextAddress());
    }
    flags.put("data", directory.resolve("data").toString());
    BootstrapPermit.write(directory.resolve("data"));
    flags.put("raft.election-timeout", "300ms");
    return new ConfigSource(flags, Map.of(), null);
  }

  private String get(String address, String path) throws IOException, InterruptedException {
    return http.send(
            HttpRequest.newBuilder(URI.create("http://" + address + path)).build(),
            HttpResponse.BodyHandlers.ofString())
        .body();
  }

  private String bulkApply(String address) throws IOException, InterruptedException {
    String body =
        """
        { "command": "lease6-bulk-apply", "service": [ "dhcp6" ],
          "arguments": { "origin": "ha-partner", "deleted-leases": [], "leases": [
            { "ip-address": "2001:db8:5::1", "type": "IA_NA", "iaid": 1,
              "duid": "00:03:00:01:00:11:22:33:44:55", "subnet-id": 5, "expire": 4102444800,
              "preferred-lft": 4500, "valid-lft": 7200, "fqdn-fwd": false, "fqdn-rev": false,
              "hostname": "", "state": 0 } ] } }
        """;
    return http.send(
            HttpRequest.newBuilder(URI.create("http://" + address + "/"))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build(),
            HttpResponse.BodyHandlers.ofString())
        .body();
  }

  @Test
  @Tag("slow")
  void feeder_feedsUpdatesReloadsAndSurvivesBeingFenced() throws Exception {
    try (FakeKeaHaServer kea = new FakeKeaHaServer()) {
      kea.configure("{ \"subnet6\": [ { \"id\": 5, \"subnet\": \"2001:db8:5::/64\" } ] }");
      kea.addLease(7);
      ConfigSource source = source();
      NodeConfig config = source.load();
      HostPort address =
          HostPort.parse(NodeConfig.formatAddress(config.get(NodeSettings.API_LISTEN)));

      try (Node node = Node.start(source, config);
          ServerList servers = new ServerList(List.of(address));
          RunningHaFeeder feeder =
              new RunningHaFeeder(directory.resolve("kea-ha"), kea.uri(), servers)) {
        String listen = NodeConfig.formatAddress(feeder.address());
        await()
            .atMost(TIMEOUT)
            .untilAsserted(
                () ->
                    assertThat(get(listen, "/metrics"))
                        .contains("bindery_kea_reconciliations_total{outcome=\"whole\"} 1.0"));
        kea.addLease(8);
        feeder.reload();
        await()
            .atMost(TIMEOUT)
            .untilAsserted(
                () ->
                    assertThat(get(listen, "/metrics"))
                        .contains("bindery_kea_corrected_leases_total{change=\"updated\"} 2.0"));
        assertThat(bulkApply(listen)).contains("Bulk apply of 1 IPv6 leases completed.");
        await()
            .atMost(TIMEOUT)
            .untilAsserted(
                () ->
                    assertThat(get(listen, "/metrics"))
                        .contains(
                            "bindery_kea_leases_total{outcome=\"committed\"} 1.0",
                            "bindery_kea_up 1.0"));

        try (ServerList api = new ServerList(List.of(address));
            FeedStream other =
                FeedStream.open(
                    api,
                    new FeederId("kea1", "kea-ha", Long.MAX_VALUE / 2),
                    FeedOptions.DEFAULT,
                    acked -> {})) {
          assertThat(other.opened().getLastSequence()).isZero();
          assertThat(new LinkClient(api, TIMEOUT).list().getLinksList())
              .extracting(Link::getName)
              .containsExactly("kea1/5");
          // The feeder waits for its name, and still acknowledges Kea.
          await()
              .atMost(TIMEOUT)
              .until(
                  () -> {
                    assertThat(bulkApply(listen))
                        .contains("Bulk apply of 1 IPv6 leases completed.");
                    return get(listen, "/metrics").matches("(?s).*outcome=\"not_taken\"} [1-9].*");
                  });
        }
        await()
            .atMost(TIMEOUT)
            .untilAsserted(() -> assertThat(get(listen, "/status")).contains("gap: none"));

        // No epoch can follow this one, so the cluster refuses the feeder permanently.
        try (ServerList api = new ServerList(List.of(address))) {
          FeedStream.open(
                  api,
                  new FeederId("kea1", "kea-ha", Long.MAX_VALUE),
                  FeedOptions.DEFAULT,
                  acked -> {})
              .close();
          await().atMost(TIMEOUT).until(feeder.fatalError()::isDone);
        }
        assertThat(node.exitCode()).isZero();
      }
    }
  }
}
