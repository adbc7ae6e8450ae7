package bindery.kea.link;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.apiclient.LinkClient;
import bindery.apiclient.ServerList;
import bindery.base.Scheduler;
import bindery.base.TestSchedulers;
import bindery.kea.FakeCluster;
import bindery.kea.check.KeaChecker;
import bindery.kea.check.LeaseFileChecks;
import bindery.kea.config.FakeKeaControlSocket;
import bindery.kea.config.KeaConfigMonitor;
import bindery.kea.config.KeaConfigParser;
import bindery.kea.config.KeaEndpoint;
import bindery.kea.config.KeaRefusedException;
import bindery.kea.config.KeaRequirement;
import bindery.model.Ipv6Address;
import bindery.tls.CapturedLog;
import bindery.v1.Finding;
import bindery.v1.Link;
import bindery.v1.Prefix;
import bindery.v1.SourceSubnet;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.google.protobuf.ByteString;
import io.grpc.Status;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests syncing links from a Kea configuration, with a fake clock. */
@Tag("slow")
final class KeaLinkSyncTest {
  private final Path file;
  private final FakeCluster cluster = new FakeCluster();
  private final ServerList servers = new ServerList(List.of(cluster.address()));
  private final List<String> reported = new ArrayList<>();
  private final KeaLinkSync linkSync;
  private long nanos = 1;
  private int fetchCount;
  private boolean isKeaDown;
  private KeaResponse response = () -> configuration(1);

  private interface KeaResponse {
    String get() throws IOException;
  }

  KeaLinkSyncTest(@TempDir Path directory) throws IOException {
    file = directory.resolve("kea-dhcp6.conf");
    linkSync = createSync(Optional.empty(), Optional.of(file));
  }

  private KeaLinkSync createSync(Optional<Path> socket, Optional<Path> configFile) {
    LinkClient client = new LinkClient(servers, Duration.ofSeconds(5));
    return new KeaLinkSync(
        new KeaConfigMonitor(
            socket,
            configFile,
            List.of(new FakeListener()),
            Map.of(),
            TestSchedulers.withNanoTime(() -> nanos)),
        "kea1",
        new LinkImporter(client, reported::add),
        reported::add,
        () -> nanos);
  }

  private KeaLinkSync syncFromKea() {
    return createSync(Optional.empty(), Optional.empty());
  }

  private final class FakeListener implements KeaEndpoint {
    @Override
    public String name() {
      return "kea";
    }

    @Override
    public JsonNode execute(String command) throws IOException {
      if (isKeaDown) {
        throw new ConnectException("kea: cannot connect");
      }
      return MissingNode.getInstance();
    }

    @Override
    public KeaConfigParser.Response fetchConfig() throws IOException {
      fetchCount++;
      return KeaConfigParser.parseResponse(
          new ByteArrayInputStream(response.get().getBytes(StandardCharsets.UTF_8)), name());
    }
  }

  // Like Kea 2.2, it has no hash.
  private static String configuration(int id) {
    return """
        { "result": 0, "arguments": { "Dhcp6": {
          "hooks-libraries": [ { "library": "libdhcp_subnet_cmds.so" } ],
          "subnet6": [ { "id": %d, "subnet": "2001:db8:%d::/64" } ] } } }
        """
        .formatted(id, id);
  }

  private void advanceClock(Duration time) {
    nanos += time.toNanos();
  }

  @Test
  void poll_unauthenticated_retriesOnNextPoll() throws Exception {
    KeaLinkSync serverSync = syncFromKea();
    cluster.refuse(Status.UNAUTHENTICATED);
    assertThat(serverSync.poll()).isFalse();

    cluster.accept();
    assertThat(serverSync.poll()).isTrue();
    assertThat(cluster.links()).containsExactly("kea1/1");
  }

  @Test
  void poll_smallConfigWithSubnetCommands_importsChangesEvery30Seconds() throws Exception {
    KeaLinkSync serverSync = syncFromKea();
    assertThat(serverSync.poll()).isTrue();
    assertThat(serverSync.poll()).isTrue();
    assertThat(fetchCount).isEqualTo(1);
    assertThat(cluster.links()).containsExactly("kea1/1");

    advanceClock(Duration.ofSeconds(30));
    assertThat(serverSync.poll()).isTrue();
    assertThat(fetchCount).isEqualTo(2);
    assertThat(reported).hasSize(2); // unchanged

    response = () -> configuration(2);
    advanceClock(Duration.ofSeconds(30));
    assertThat(serverSync.poll()).isTrue();
    assertThat(cluster.links()).containsExactlyInAnyOrder("kea1/1", "kea1/2");
  }

  @Test
  void poll_keaRefuses_retriesAfterAnHour() throws Exception {
    response =
        () -> {
          throw new KeaRefusedException(403, "kea: result 403");
        };
    KeaLinkSync serverSync = syncFromKea();
    assertThat(serverSync.poll()).isTrue();
    advanceClock(Duration.ofMinutes(59));
    assertThat(serverSync.poll()).isTrue();
    assertThat(fetchCount).isEqualTo(1);

    response = () -> configuration(1);
    advanceClock(Duration.ofMinutes(1));
    assertThat(serverSync.poll()).isTrue();
    assertThat(cluster.links()).containsExactly("kea1/1");
  }

  // Kea serializes its whole configuration for each request.
  @Test
  void poll_clusterUnreachable_fetchesConfigOnce() throws Exception {
    cluster.close();
    KeaLinkSync serverSync = syncFromKea();
    assertThat(serverSync.poll()).isFalse();
    assertThat(serverSync.poll()).isFalse();
    assertThat(fetchCount).isEqualTo(1);
  }

  @Test
  void poll_keaUnreachable_requestsRetry() throws Exception {
    isKeaDown = true;
    KeaLinkSync serverSync = syncFromKea();
    assertThat(serverSync.poll()).isFalse();
    isKeaDown = false;
    assertThat(serverSync.poll()).isTrue();
    assertThat(cluster.links()).containsExactly("kea1/1");
  }

  @Test
  void poll_keaFails_retriesAfterFiveSeconds() throws Exception {
    response =
        () -> {
          throw new IOException("kea: Kea did not respond within 20000 ms");
        };
    KeaLinkSync serverSync = syncFromKea();
    assertThat(serverSync.poll()).isTrue();
    assertThat(serverSync.poll()).isTrue();
    assertThat(fetchCount).isEqualTo(1);
    response = () -> configuration(1);
    advanceClock(Duration.ofSeconds(5));
    assertThat(serverSync.poll()).isTrue();
    assertThat(cluster.links()).containsExactly("kea1/1");
  }

  @AfterEach
  void close() {
    servers.close();
    cluster.close();
  }

  private void write(int id, String prefix) throws IOException {
    Files.writeString(
        file,
        "{ \"Dhcp6\": { \"subnet6\": [ { \"id\": %d, \"subnet\": \"%s\" } ] } }"
            .formatted(id, prefix));
  }

  @Test
  void poll_unchangedContent_importsOnce() throws Exception {
    write(1, "2001:db8:1::/64");
    assertThat(linkSync.poll()).isTrue();
    assertThat(reported).hasSize(2).contains("new kea1/1");
    Files.setLastModifiedTime(file, FileTime.fromMillis(1));
    assertThat(linkSync.poll()).isTrue();

    assertThat(reported).hasSize(2);
  }

  @Test
  void poll_invalidSubnet_isLoggedOnceAndOthersAreImported() throws Exception {
    try (CapturedLog log = new CapturedLog(KeaLinkSync.class)) {
      for (int id = 1; id <= 2; id++) {
        Files.writeString(
            file,
            """
            { "Dhcp6": { "subnet6": [ { "id": 9, "subnet": "2001:db8:9::" },
              { "id": %d, "subnet": "2001:db8:%d::/64" } ] } }
            """
                .formatted(id, id));
        assertThat(linkSync.poll()).isTrue();
      }
      assertThat(cluster.links()).containsExactlyInAnyOrder("kea1/1", "kea1/2");
      assertThat(log.lines())
          .singleElement()
          .asString()
          .contains(
              "event=subnets_left_out", "subnet 2001:db8:9::, Dhcp6.subnet6[0].subnet: not an");
    }
  }

  @Test
  void poll_deletionRefused_stillMergesLinks() throws Exception {
    cluster.refuseDeletions();
    Files.writeString(
        file,
        """
        { "Dhcp6": { "subnet6": [ { "id": 1, "subnet": "2001:db8:1::/64" },
          { "id": 2, "subnet": "2001:db8:2::/64" }, { "id": 3, "subnet": "2001:db8:3::/64" } ] } }
        """);
    assertThat(linkSync.poll()).isTrue();
    Files.writeString(
        file,
        """
        { "Dhcp6": { "shared-networks": [ { "name": "net", "subnet6": [
          { "id": 1, "subnet": "2001:db8:1::/64" },
          { "id": 2, "subnet": "2001:db8:2::/64" }, { "id": 3, "subnet": "2001:db8:3::/64" } ] } ] } }
        """);
    try (CapturedLog log = new CapturedLog(KeaLinkSync.class)) {
      assertThat(linkSync.poll()).isTrue();
      assertThat(reported).last().asString().contains("0 new, 3 changed, 0 unchanged, 2 refused");
      assertThat(log.lines())
          .hasSize(2)
          .allSatisfy(
              line -> assertThat(line).contains("event=link_refused", "bindery link delete"));

      advanceClock(Duration.ofMinutes(1));
      assertThat(linkSync.poll()).isTrue();
      assertThat(reported).last().asString().contains("0 new, 3 changed");
    }
  }

  @Test
  void poll_fileWithConfigDatabase_fetchesFromKea() throws Exception {
    Files.writeString(
        file,
        """
        { "Dhcp6": { "config-control": { "config-databases": [ { "type": "mysql" } ] },
          "subnet6": [ { "id": 1, "subnet": "2001:db8:1::/64" } ] } }
        """);
    Path socket = file.resolveSibling("socket");
    KeaLinkSync combinedSync = createSync(Optional.of(socket), Optional.of(file));
    try (CapturedLog log = new CapturedLog(KeaLinkSync.class)) {
      assertThat(combinedSync.poll()).isTrue();
      assertThat(cluster.links()).containsExactly("kea1/1");
      assertThat(log.lines())
          .singleElement()
          .asString()
          .contains("event=subnets_left_out " + file + " uses config-databases");

      try (FakeKeaControlSocket kea = new FakeKeaControlSocket(socket, "{ \"result\": 0 }")) {
        kea.setConfigResponse(configuration(2));
        assertThat(combinedSync.poll()).isTrue();
      }
      assertThat(cluster.links()).containsExactlyInAnyOrder("kea1/1", "kea1/2");
    }
  }

  @Test
  void poll_refusedLink_isLoggedOnceAndOthersAreImported() throws Exception {
    List<String> put = new ArrayList<>();
    cluster.validateLinksWith(
        link -> {
          put.add(link.getName());
          return link.getName().equals("kea1/1")
              ? Optional.of("may not put link kea1/1")
              : Optional.empty();
        });
    Files.writeString(
        file,
        """
        { "Dhcp6": { "subnet6": [ { "id": 1, "subnet": "2001:db8:1::/64" },
          { "id": 2, "subnet": "2001:db8:2::/64" } ] } }
        """);
    try (CapturedLog log = new CapturedLog(KeaLinkSync.class)) {
      assertThat(linkSync.poll()).isTrue();
      assertThat(cluster.links()).containsExactly("kea1/2");
      assertThat(reported).contains("new kea1/2").last().asString().contains("1 new", "1 refused");
      assertThat(linkSync.problems()).containsOnlyKeys(KeaRequirement.LINK_IMPORT);

      // Retried after one minute, then after two.
      advanceClock(Duration.ofMinutes(1));
      assertThat(linkSync.poll()).isTrue();
      advanceClock(Duration.ofMinutes(1));
      assertThat(linkSync.poll()).isTrue();
      assertThat(put).containsExactly("kea1/1", "kea1/2", "kea1/1");
      assertThat(log.lines())
          .singleElement()
          .asString()
          .contains("event=link_refused link kea1/1: ", "may not put", "bindery link put");

      cluster.validateLinksWith(link -> Optional.empty());
      advanceClock(Duration.ofMinutes(1));
      assertThat(linkSync.poll()).isTrue();
      assertThat(cluster.links()).containsExactlyInAnyOrder("kea1/1", "kea1/2");
      assertThat(linkSync.problems()).isEmpty();
    }
  }

  @Test
  void poll_partnerImportsFirst_mergesIntoItsLink() throws Exception {
    write(1, "2001:db8:1::/64");
    Link partnerLink =
        Link.newBuilder()
            .setName("kea2/1")
            .addPrefixes(
                Prefix.newBuilder()
                    .setAddress(ByteString.copyFrom(Ipv6Address.parse("2001:db8:1::").toArray()))
                    .setLength(64))
            .addSubnets(SourceSubnet.newBuilder().setSource("kea2").setSubnetId(1))
            .build();
    cluster.validateLinksWith(
        link -> {
          boolean isNew = link.getName().equals("kea1/1");
          if (isNew) {
            cluster.addLink(partnerLink);
          }
          return isNew ? Optional.of("overlaps link kea2/1") : Optional.empty();
        });

    assertThat(linkSync.poll()).isTrue();
    assertThat(cluster.links()).containsExactly("kea2/1");
    assertThat(reported).containsExactly("changed kea2/1", reported.get(1));
    assertThat(reported.get(1)).endsWith("0 new, 1 changed, 0 unchanged");
  }

  @Test
  void poll_allLinksRefusedForSameReason_logsOneError() throws Exception {
    List<String> put = new ArrayList<>();
    cluster.validateLinksWith(
        link -> {
          put.add(link.getName());
          return Optional.of("viewer wall may not PutLink");
        });
    Files.writeString(
        file,
        """
        { "Dhcp6": { "subnet6": [ { "id": 1, "subnet": "2001:db8:1::/64" },
          { "id": 2, "subnet": "2001:db8:2::/64" }, { "id": 3, "subnet": "2001:db8:3::/64" } ] } }
        """);
    try (CapturedLog log = new CapturedLog(KeaLinkSync.class)) {
      assertThat(linkSync.poll()).isTrue();
      assertThat(put).hasSize(2);
      assertThat(log.lines())
          .singleElement()
          .asString()
          .contains("event=links_not_imported", "viewer wall may not PutLink");
    }
  }

  @Test
  void poll_missingFile_importsOnceItExists() throws Exception {
    assertThat(linkSync.poll()).isTrue();
    write(1, "2001:db8:1::/64");
    assertThat(linkSync.poll()).isTrue();

    assertThat(cluster.links()).containsExactly("kea1/1");
  }

  @Test
  void poll_clusterUnreachable_requestsRetry() throws Exception {
    write(1, "2001:db8:1::/64");
    cluster.close();

    assertThat(linkSync.poll()).isFalse();
    assertThat(linkSync.poll()).isFalse();
  }

  // The fake cluster fails each call of CheckLinkUsage.
  @Test
  void poll_usageUnknown_removesNothingAndWarns() throws Exception {
    KeaChecker checker =
        new KeaChecker(
            new KeaConfigMonitor(
                Optional.empty(), Optional.of(file), List.of(), Map.of(), Scheduler.system()),
            new LeaseFileChecks(file, Map.of()),
            Set.of(),
            Optional.empty(),
            () -> nanos);
    checker.includeProblems(linkSync::problems);
    write(1, "2001:db8:1::/64");
    assertThat(linkSync.poll()).isTrue();
    assertThat(checker.check()).extracting(Finding::getName).doesNotContain("removed-subnets");

    write(1, "2001:db8:22::/64");
    assertThat(linkSync.poll()).isTrue();

    assertThat(new LinkClient(servers, Duration.ofSeconds(60)).list().getLinks(0).getPrefixesList())
        .hasSize(2);
    assertThat(checker.check()).extracting(Finding::getName).contains("removed-subnets");
  }
}
