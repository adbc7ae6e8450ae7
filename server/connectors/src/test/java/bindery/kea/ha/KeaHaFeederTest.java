package bindery.kea.ha;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.apiclient.ApiException;
import bindery.kea.FakeCluster;
import bindery.kea.ha.options.BasicAuthCredentials;
import bindery.model.DhcpTime;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.grpc.Status;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the HA feeder between a fake Kea server and a fake cluster. */
class KeaHaFeederTest {
  @TempDir private Path directory = Path.of("");

  private FakeKeaHaServer kea;
  private HaFeederFixture fixture;
  private FakeCluster cluster;

  @BeforeEach
  void start() throws Exception {
    kea = new FakeKeaHaServer();
    fixture = new HaFeederFixture(directory);
    cluster = fixture.cluster();
  }

  @AfterEach
  void stop() throws Exception {
    fixture.close();
    kea.close();
  }

  private void connect(Optional<BasicAuthCredentials> credentials) throws IOException {
    fixture.connect(List.of(kea.uri()), HaFeederFixture.LONG_INTERVAL, credentials);
  }

  private void connectAndReconcile() throws IOException {
    fixture.connectAndReconcile(List.of(kea.uri()));
  }

  @Test
  void apply_overOneConnection_respondsAfterCommit() throws Exception {
    connectAndReconcile();
    try (Socket socket = fixture.socket()) {
      JsonNode first =
          HaFeederFixture.body(
              HaFeederFixture.exchange(
                  socket,
                  "",
                  HaFeederFixture.bulkApply(
                      List.of(), List.of(FakeKeaHaServer.lease(1), FakeKeaHaServer.lease(2)))));
      assertThat(first.path("result").asInt()).isZero();
      assertThat(first.path("text").asText()).isEqualTo("Bulk apply of 2 IPv6 leases completed.");
      assertThat(cluster.activeLeases()).containsExactlyInAnyOrder(1, 2);

      HaFeederFixture.body(
          HaFeederFixture.exchange(
              socket, "", HaFeederFixture.bulkApply(List.of(FakeKeaHaServer.lease(1)), List.of())));
      assertThat(cluster.activeLeases()).containsExactly(2);
    }
  }

  @Test
  void apply_rejectedOrInvalidLease_isReportedAndOthersAreStored() throws Exception {
    connectAndReconcile();
    ObjectNode broken = FakeKeaHaServer.lease(3).put("ip-address", "nowhere");
    JsonNode response =
        HaFeederFixture.body(
            fixture.post(
                "",
                HaFeederFixture.bulkApply(
                    List.of(),
                    List.of(
                        FakeKeaHaServer.lease(0xbad & 0xffff), broken, FakeKeaHaServer.lease(4)))));
    assertThat(response.path("result").asInt()).isZero();
    assertThat(response.path("arguments").path("failed-leases").findValuesAsText("ip-address"))
        .containsExactlyInAnyOrder("nowhere", "2001:db8::bad");
    assertThat(cluster.activeLeases()).containsExactly(4);
  }

  @Test
  void apply_withoutAcknowledgements_isAnsweredAndRepairedLater() throws Exception {
    connectAndReconcile();
    long syncsBefore = cluster.syncs();
    cluster.pauseAcks();
    for (int number = 1; number <= 3; number++) {
      kea.addLease(number);
      JsonNode response =
          HaFeederFixture.body(
              fixture.post(
                  "",
                  HaFeederFixture.bulkApply(List.of(), List.of(FakeKeaHaServer.lease(number)))));
      assertThat(response.path("result").asInt()).isZero();
    }
    await()
        .atMost(HaFeederFixture.TIMEOUT)
        .untilAsserted(
            () ->
                assertThat(directory.resolve("gap"))
                    .content()
                    .contains("did not acknowledge a lease update within 300 ms"));
    cluster.resumeAcks();
    fixture.awaitNoGap();
    assertThat(cluster.syncs()).isGreaterThan(syncsBefore);
    assertThat(cluster.activeLeases()).containsExactlyInAnyOrder(1, 2, 3);
  }

  @Test
  void start_shortDuidAndClientOverItsLimit_doNotBlockTheResync() throws Exception {
    kea.addLease(1);
    kea.addLease(0xbad);
    kea.leases.put(FakeKeaHaServer.address(2), FakeKeaHaServer.lease(2).put("duid", "00:02"));
    cluster.rejectAsOverLimit();
    connectAndReconcile();

    assertThat(cluster.lastEndSyncAfter(0).orElseThrow().getIncomplete()).isFalse();
    assertThat(cluster.activeLeases()).containsExactly(1);
    assertThat(cluster.items())
        .as("the marker of the rejected lease")
        .anyMatch(item -> item.getExchange().getCltt() == DhcpTime.EPOCH_UNIX_SECONDS);
  }

  @Test
  void start_rejectionAckLost_removesNothing() throws Exception {
    kea.addLease(1);
    connectAndReconcile();
    fixture.disconnect();
    long syncsBefore = cluster.syncs();
    kea.leases.clear();
    kea.addLease(2);
    kea.addLease(0xbad);
    cluster.loseRejection();
    connect(Optional.empty());
    await()
        .atMost(HaFeederFixture.TIMEOUT)
        .until(() -> cluster.lastEndSyncAfter(syncsBefore).isPresent());

    assertThat(cluster.lastEndSyncAfter(syncsBefore).orElseThrow().getIncomplete()).isTrue();
    assertThat(cluster.activeLeases()).containsExactlyInAnyOrder(1, 2);
  }

  @Test
  void apply_whileNothingIsAcknowledged_rejectionsAreCountedLater() throws Exception {
    connectAndReconcile();
    cluster.pauseAcks();
    fixture.sendUpdate(List.of(), List.of(FakeKeaHaServer.lease(1)));
    // answered immediately, before the commit
    ObjectNode rejected = FakeKeaHaServer.lease(0xbad);
    ObjectNode ofSameExchange = rejected.deepCopy().put("ip-address", FakeKeaHaServer.address(2));
    fixture.sendUpdate(List.of(), List.of(rejected, ofSameExchange));
    cluster.resumeAcks();

    await().atMost(HaFeederFixture.TIMEOUT).until(() -> fixture.leaseCount("rejected") == 2);
  }

  private void awaitPage(String path, String... fragments) {
    await()
        .atMost(HaFeederFixture.TIMEOUT)
        .untilAsserted(
            () ->
                assertThat(send("GET " + path + " HTTP/1.1\r\nConnection: close", ""))
                    .contains(fragments));
  }

  @Test
  void requestedReconciliation_correctsLeases_andReportsTheResult() throws Exception {
    kea.addLease(1);
    kea.addLease(2);
    kea.addLease(3);
    connectAndReconcile();
    kea.leases.remove(FakeKeaHaServer.address(1));
    kea.leases.put(
        FakeKeaHaServer.address(2),
        FakeKeaHaServer.lease(2).put("cltt", System.currentTimeMillis() / 1_000 + 1));
    kea.addLease(4);

    fixture.feeder().reload();

    awaitPage(
        "/metrics",
        "bindery_kea_reconciliations_total{outcome=\"whole\"} 2.0",
        "bindery_kea_last_reconciliation_failed 0.0",
        "bindery_kea_last_reconciliation_corrected_leases{change=\"updated\"} 2.0",
        "bindery_kea_corrected_leases_total{change=\"updated\"} 5.0",
        "bindery_kea_gaps_total 1.0");
    awaitPage("/status", "last reconciliation: complete\n", "added or changed: 2\n", "gap: none");
    assertThat(cluster.activeLeases()).containsExactlyInAnyOrder(2, 3, 4);
  }

  @Test
  void requestedReconciliation_afterARefusedLease_doesNotWaitForTheNextInterval() throws Exception {
    kea.addLease(0xbad);
    connect(Optional.empty());
    awaitPage("/status", "failed, because some leases were refused", "gap: since ");
    awaitPage("/metrics", "bindery_kea_last_reconciliation_failed 1.0");
    kea.leases.clear();

    fixture.feeder().reload();

    awaitPage("/status", "last reconciliation: complete\n", "gap: none");
  }

  @Test
  void requestedReconciliation_whileKeaIsDown_runsWhenItReturns() throws Exception {
    connectAndReconcile();
    kea.setFailing(true);

    fixture.feeder().reload();

    awaitPage("/metrics", "bindery_kea_up 0.0", "bindery_kea_unreachable_servers 1.0");
    awaitPage("/status", "next reconciliation: requested");
    kea.addLease(1);
    kea.setFailing(false);
    awaitPage("/status", "added or changed: 1\n");
  }

  @Test
  void start_reconciles_removesLeasesMissingInKea() throws Exception {
    for (int number = 1; number <= 5; number++) {
      kea.addLease(number);
    }
    kea.leases.put(FakeKeaHaServer.address(6), FakeKeaHaServer.lease(6).put("state", 2));
    kea.leases.put(
        FakeKeaHaServer.address(7),
        FakeKeaHaServer.lease(7).put("cltt", 1_700_000_000).put("valid-lft", 10));
    connectAndReconcile();
    // Lease 7 is sent too, because only the cluster judges expiry.
    assertThat(cluster.activeLeases()).containsExactlyInAnyOrder(1, 2, 3, 4, 5, 7);
    kea.leases.remove(FakeKeaHaServer.address(2));
    kea.restart();
    await()
        .atMost(HaFeederFixture.TIMEOUT)
        .until(() -> cluster.activeLeases().equals(Set.of(1, 3, 4, 5, 7)));
  }

  @Test
  @Tag("slow")
  void reconcile_pagesFail_removesNothingAndRetries() throws Exception {
    kea.addLease(1);
    connectAndReconcile();
    kea.failPages(true);
    kea.restart();
    long requestsBefore = kea.commandCount("lease6-get-page");
    await()
        .atMost(HaFeederFixture.TIMEOUT)
        .until(() -> kea.commandCount("lease6-get-page") >= requestsBefore + 2);
    assertThat(cluster.activeLeases()).containsExactly(1);
    assertThat(directory.resolve("gap")).content().contains("restarted at");
    kea.failPages(false);
    fixture.awaitNoGap();
    assertThat(cluster.activeLeases()).containsExactly(1);
  }

  @Test
  @Tag("slow")
  void cluster_restored_isResynced() throws Exception {
    kea.addLease(1);
    connectAndReconcile();
    cluster.restore();
    await().atMost(HaFeederFixture.TIMEOUT).until(() -> cluster.activeLeases().contains(1));
    fixture.awaitNoGap();
  }

  @Test
  void feeder_fenced_reportsFatalError() throws Exception {
    connectAndReconcile();
    cluster.fence();
    await().atMost(HaFeederFixture.TIMEOUT).until(fixture.fatalError()::isDone);
    assertThat(fixture.fatalError().get().kind()).isEqualTo(ApiException.Kind.FENCED);
  }

  @Test
  void unauthenticated_isRetried_butPermissionDeniedIsFinal() throws Exception {
    kea.addLease(1);
    cluster.refuse(Status.UNAUTHENTICATED);
    FutureTask<Boolean> connecting =
        new FutureTask<>(
            () -> {
              connectAndReconcile();
              return true;
            });
    new Thread(connecting, "feeder").start();
    await().until(() -> cluster.refusedStreams() >= 2);
    cluster.accept();
    assertThat(connecting.get(2, TimeUnit.MINUTES)).isTrue();
    assertThat(cluster.activeLeases()).contains(1);
    assertThat(fixture.fatalError()).isNotDone();

    cluster.refuse(Status.PERMISSION_DENIED);
    await().until(fixture.fatalError()::isDone);
    assertThat(fixture.fatalError().get().kind()).isEqualTo(ApiException.Kind.REFUSED);
  }

  @Test
  void updates_sameSecondOnTwoConnections_triggerRecheck() throws Exception {
    connectAndReconcile();
    ObjectNode lease = FakeKeaHaServer.lease(9);
    kea.leases.put(FakeKeaHaServer.address(9), lease);
    fixture.post("", HaFeederFixture.bulkApply(List.of(), List.of(lease)));
    // arrived out of order: Kea holds the lease
    fixture.post("", HaFeederFixture.bulkApply(List.of(lease), List.of()));
    await().atMost(HaFeederFixture.TIMEOUT).until(() -> cluster.activeLeases().contains(9));
  }

  @Test
  void links_areImportedFromKeaBeforeLeases() throws Exception {
    kea.configure("{ \"subnet6\": [ { \"id\": 5, \"subnet\": \"2001:db8:5::/64\" } ] }");
    connectAndReconcile();
    assertThat(cluster.links()).containsExactly("kea1/5");
    assertThat(kea.commands.indexOf("config-get"))
        .isNotNegative()
        .isLessThan(kea.commands.indexOf("lease6-get-page"));
  }

  @Test
  void links_configGetRefused_leasesAreStillFed() throws Exception {
    kea.addLease(1);
    connectAndReconcile();
    assertThat(kea.commandCount("config-get")).isEqualTo(1);
    assertThat(cluster.activeLeases()).containsExactly(1);
    assertThat(cluster.links()).isEmpty();
  }

  @Test
  void credentials_configured_areRequired() throws Exception {
    connect(
        Optional.of(
            BasicAuthCredentials.read(
                "kea1", Files.writeString(directory.resolve("password"), "secret"))));
    String body = "{ \"command\": \"ha-heartbeat\" }";
    assertThat(fixture.post("", body)).startsWith("HTTP/1.1 401").contains("Basic realm");
    assertThat(fixture.post("Authorization: Basic a2VhMTpndWVzcw==\r\n", body))
        .startsWith("HTTP/1.1 401");
    assertThat(fixture.post("Authorization: Basic a2VhMTpzZWNyZXQ=\r\n", body))
        .startsWith("HTTP/1.1 200")
        .contains("\"state\":\"backup\"");
  }

  private String send(String head, String body) throws IOException {
    try (Socket socket = fixture.socket()) {
      socket.setSoTimeout((int) HaFeederFixture.TIMEOUT.toMillis());
      socket
          .getOutputStream()
          .write(
              (head + "\r\nContent-Length: " + body.length() + "\r\n\r\n" + body)
                  .getBytes(StandardCharsets.US_ASCII));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  // A web page can send these without a preflight request, or through DNS rebinding.
  @Test
  void requests_thatABrowserSends_areRefusedAndChangeNothing() throws Exception {
    connectAndReconcile();
    String lease = HaFeederFixture.bulkApply(List.of(), List.of(FakeKeaHaServer.lease(1)));
    String post = "POST / HTTP/1.1\r\nHost: 127.0.0.1:8765";
    String json = "\r\nContent-Type: application/json";
    Map<String, String> refused =
        Map.of(
            post + "\r\nContent-Type: text/plain",
            "415",
            post + "\r\nContent-Type: text/plain; application/json",
            "415",
            post,
            "415",
            post + json + "\r\nOrigin: http://127.0.0.1:8765",
            "403",
            post + json + "\r\nOrigin: null",
            "403",
            "POST / HTTP/1.1\r\nHost: evil.example:8765" + json,
            "421",
            "GET /metrics HTTP/1.1\r\nHost: evil.example:8765",
            "421",
            "OPTIONS / HTTP/1.1\r\nHost: 127.0.0.1\r\nOrigin: http://evil.example"
                + "\r\nAccess-Control-Request-Method: POST",
            "403");
    for (Map.Entry<String, String> entry : refused.entrySet()) {
      String response = send(entry.getKey(), lease);
      assertThat(response).as(entry.getKey()).startsWith("HTTP/1.1 " + entry.getValue());
      assertThat(response).doesNotContainIgnoringCase("access-control");
      assertThat(HaFeederFixture.body(response).path("result").asInt())
          .isEqualTo(Integer.parseInt(entry.getValue()));
      assertThat(HaFeederFixture.body(response).path("text").asText()).contains("expected");
    }
    assertThat(cluster.activeLeases()).isEmpty();
    assertThat(directory.resolve("gap")).doesNotExist();
  }

  // Kea sends no Host before 1.6, a bracketed address before 2.1.2, and a bare address since.
  @Test
  void requests_fromEveryKeaVersion_areAccepted() throws Exception {
    connectAndReconcile();
    int number = 0;
    for (String host : List.of("", "\r\nHost: 127.0.0.1", "\r\nHost: [::1]", "\r\nHost: ::1")) {
      String response =
          send(
              "POST / HTTP/1.1\r\nConnection: close" + host + "\r\nContent-Type: application/json",
              HaFeederFixture.bulkApply(List.of(), List.of(FakeKeaHaServer.lease(++number))));
      assertThat(HaFeederFixture.body(response).path("result").asInt()).as(host).isZero();
    }
    assertThat(cluster.activeLeases()).containsExactlyInAnyOrder(1, 2, 3, 4);
  }

  @Test
  void otherCommands_areAnsweredAsABackupWould() throws Exception {
    connect(Optional.empty());
    assertThat(HaFeederFixture.body(fixture.post("", "{ \"command\": \"status-get\" }")).toString())
        .contains("\"ha-mode\":\"passive-backup\"", "\"role\":\"backup\"", "\"uptime\":");
    assertThat(
            HaFeederFixture.body(fixture.post("", "{ \"command\": \"list-commands\" }")).toString())
        .contains("lease6-bulk-apply");
    assertThat(
            HaFeederFixture.body(fixture.post("", "{ \"command\": \"dhcp-disable\" }"))
                .path("result")
                .asInt())
        .isZero();
    assertThat(
            HaFeederFixture.body(fixture.post("", "{ \"command\": \"lease6-wipe\" }")).toString())
        .isEqualTo("{\"result\":2,\"text\":\"'lease6-wipe' command not supported.\"}");
    for (String invalid :
        List.of(
            "",
            "[",
            "7",
            "\u0000",
            "{ \"command\": \"lease6-bulk-apply\", \"arguments\": { \"leases\": 7 } }")) {
      assertThat(HaFeederFixture.body(fixture.post("", invalid)).path("result").asInt())
          .as(invalid)
          .isPositive();
    }
  }
}
