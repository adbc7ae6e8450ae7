package bindery.kea.ha;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.api.ApiException;
import bindery.kea.FakeCluster;
import bindery.model.DhcpTime;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.grpc.Status;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The connector between a Kea and a cluster that both do as they are told. */
class HaConnectorTest {
  @TempDir private Path folder = Path.of("");

  private KeaListener kea;
  private HaScene scene;
  private FakeCluster cluster;

  @BeforeEach
  void start() throws Exception {
    kea = new KeaListener();
    scene = new HaScene(folder);
    cluster = scene.cluster();
  }

  @AfterEach
  void stop() throws Exception {
    scene.close();
    kea.close();
  }

  private void connect(Optional<Credentials> credentials) throws IOException {
    scene.connect(List.of(kea.uri()), HaScene.SELDOM, credentials);
  }

  private void connectAndReconcile() throws IOException {
    scene.connectAndReconcile(List.of(kea.uri()));
  }

  @Test
  void apply_isAnsweredAfterTheCommit_overOneConnection() throws Exception {
    connectAndReconcile();
    try (Socket socket = scene.socket()) {
      JsonNode first =
          HaScene.body(
              HaScene.exchange(
                  socket,
                  "",
                  HaScene.apply(List.of(), List.of(KeaListener.lease(1), KeaListener.lease(2)))));
      assertThat(first.path("result").asInt()).isZero();
      assertThat(first.path("text").asText()).isEqualTo("Bulk apply of 2 IPv6 leases completed.");
      assertThat(cluster.held()).containsExactlyInAnyOrder(1, 2);

      HaScene.body(
          HaScene.exchange(socket, "", HaScene.apply(List.of(KeaListener.lease(1)), List.of())));
      assertThat(cluster.held()).containsExactly(2);
    }
  }

  @Test
  void apply_lease_thatIsRejectedOrBroken_isNamedAndTheRestHolds() throws Exception {
    connectAndReconcile();
    ObjectNode broken = KeaListener.lease(3).put("ip-address", "nowhere");
    JsonNode answer =
        HaScene.body(
            scene.post(
                "",
                HaScene.apply(
                    List.of(),
                    List.of(KeaListener.lease(0xbad & 0xffff), broken, KeaListener.lease(4)))));
    assertThat(answer.path("result").asInt()).isZero();
    assertThat(answer.path("arguments").path("failed-leases").findValuesAsText("ip-address"))
        .containsExactlyInAnyOrder("nowhere", "2001:db8::bad");
    assertThat(cluster.held()).containsExactly(4);
  }

  @Test
  void apply_withoutAcknowledgements_isAnsweredAndRepairedLater() throws Exception {
    connectAndReconcile();
    long compared = cluster.syncs();
    cluster.hold();
    for (int number = 1; number <= 3; number++) {
      kea.hold(number);
      JsonNode answer =
          HaScene.body(
              scene.post("", HaScene.apply(List.of(), List.of(KeaListener.lease(number)))));
      assertThat(answer.path("result").asInt()).isZero();
    }
    await()
        .atMost(HaScene.PATIENCE)
        .untilAsserted(
            () ->
                assertThat(folder.resolve("gap"))
                    .content()
                    .contains("no acknowledgement within 300 ms"));
    cluster.release();
    scene.awaitNoGap();
    assertThat(cluster.syncs()).isGreaterThan(compared);
    assertThat(cluster.held()).containsExactlyInAnyOrder(1, 2, 3);
  }

  @Test
  void start_shortDuidAndClientOverItsLimit_doNotBlockTheResync() throws Exception {
    kea.hold(1);
    kea.hold(0xbad);
    kea.leases.put(KeaListener.address(2), KeaListener.lease(2).put("duid", "00:02"));
    cluster.rejectAsOverLimit();
    connectAndReconcile();

    assertThat(cluster.lastEndBehind(0).orElseThrow().getIncomplete()).isFalse();
    assertThat(cluster.held()).containsExactly(1);
    assertThat(cluster.items())
        .as("the marker of the rejected lease")
        .anyMatch(item -> item.getExchange().getCltt() == DhcpTime.EPOCH_UNIX_SECONDS);
  }

  @Test
  void start_rejectionIsLostWithItsNode_letsGoOfNothing() throws Exception {
    kea.hold(1);
    connectAndReconcile();
    scene.disconnect();
    long compared = cluster.syncs();
    kea.leases.clear();
    kea.hold(2);
    kea.hold(0xbad);
    cluster.loseRejection();
    connect(Optional.empty());
    await().atMost(HaScene.PATIENCE).until(() -> cluster.lastEndBehind(compared).isPresent());

    assertThat(cluster.lastEndBehind(compared).orElseThrow().getIncomplete()).isTrue();
    assertThat(cluster.held()).containsExactlyInAnyOrder(1, 2);
  }

  @Test
  void apply_whileNothingIsAcknowledged_rejectionsAreCountedLater() throws Exception {
    connectAndReconcile();
    cluster.hold();
    scene.tell(List.of(), List.of(KeaListener.lease(1)));
    scene.tell(List.of(), List.of(KeaListener.lease(0xbad))); // answered at once, and late
    cluster.release();

    await().atMost(HaScene.PATIENCE).until(() -> scene.leasesTold("rejected") == 1);
  }

  @Test
  void start_comparesEverything_andLetsGoOfWhatKeaDoesNotHold() throws Exception {
    for (int number = 1; number <= 5; number++) {
      kea.hold(number);
    }
    kea.leases.put(KeaListener.address(6), KeaListener.lease(6).put("state", 2));
    kea.leases.put(
        KeaListener.address(7),
        KeaListener.lease(7).put("cltt", 1_700_000_000).put("valid-lft", 10));
    connectAndReconcile();
    assertThat(cluster.held()).containsExactlyInAnyOrder(1, 2, 3, 4, 5);
    kea.leases.remove(KeaListener.address(2));
    kea.restart();
    await().atMost(HaScene.PATIENCE).until(() -> cluster.held().equals(Set.of(1, 3, 4, 5)));
  }

  @Test
  void reconcile_pagesFail_letsGoOfNothingAndIsTriedAgain() throws Exception {
    kea.hold(1);
    connectAndReconcile();
    kea.failPages(true);
    kea.restart();
    long asked = kea.asked("lease6-get-page");
    await().atMost(HaScene.PATIENCE).until(() -> kea.asked("lease6-get-page") >= asked + 2);
    assertThat(cluster.held()).containsExactly(1);
    assertThat(folder.resolve("gap")).content().contains("was started anew");
    kea.failPages(false);
    scene.awaitNoGap();
    assertThat(cluster.held()).containsExactly(1);
  }

  @Test
  void cluster_thatWasRestored_isToldEverythingAgain() throws Exception {
    kea.hold(1);
    connectAndReconcile();
    cluster.restore();
    await().atMost(HaScene.PATIENCE).until(() -> cluster.held().contains(1));
    scene.awaitNoGap();
  }

  @Test
  void feeder_thatIsFenced_isOver() throws Exception {
    connectAndReconcile();
    cluster.fence();
    await().atMost(HaScene.PATIENCE).until(scene.over()::isDone);
    assertThat(scene.over().get().kind()).isEqualTo(ApiException.Kind.FENCED);
  }

  @Test
  void unauthenticated_isRetried_butPermissionDeniedIsFinal() throws Exception {
    kea.hold(1);
    cluster.refuse(Status.UNAUTHENTICATED);
    FutureTask<Boolean> connecting =
        new FutureTask<>(
            () -> {
              connectAndReconcile();
              return true;
            });
    new Thread(connecting, "connector").start();
    await().until(() -> cluster.refusedStreams() >= 2);
    cluster.accept();
    assertThat(connecting.get(2, TimeUnit.MINUTES)).isTrue();
    assertThat(cluster.held()).contains(1);
    assertThat(scene.over()).isNotDone();

    cluster.refuse(Status.PERMISSION_DENIED);
    await().until(scene.over()::isDone);
    assertThat(scene.over().get().kind()).isEqualTo(ApiException.Kind.REFUSED);
  }

  @Test
  void updatesOfOneSecond_overTwoConnections_haveTheLeaseAskedFor() throws Exception {
    connectAndReconcile();
    ObjectNode lease = KeaListener.lease(9);
    scene.post("", HaScene.apply(List.of(), List.of(lease)));
    scene.post("", HaScene.apply(List.of(lease), List.of())); // came late: Kea holds it
    kea.leases.put(KeaListener.address(9), lease);
    await().atMost(HaScene.PATIENCE).until(() -> cluster.held().contains(9));
  }

  @Test
  void links_areTakenFromKeaItselfBeforeTheLeases() throws Exception {
    kea.configure("{ \"subnet6\": [ { \"id\": 5, \"subnet\": \"2001:db8:5::/64\" } ] }");
    connectAndReconcile();
    assertThat(cluster.links()).containsExactly("kea1/5");
    assertThat(kea.commands.indexOf("config-get"))
        .isNotNegative()
        .isLessThan(kea.commands.indexOf("lease6-get-page"));
  }

  @Test
  void links_keaRefusesToTell_leasesAreFedAllTheSame() throws Exception {
    kea.hold(1);
    connectAndReconcile();
    assertThat(kea.asked("config-get")).isEqualTo(1);
    assertThat(cluster.held()).containsExactly(1);
    assertThat(cluster.links()).isEmpty();
  }

  @Test
  void credentials_areAskedFor() throws Exception {
    connect(Optional.of(new Credentials("kea1", "secret")));
    String body = "{ \"command\": \"ha-heartbeat\" }";
    assertThat(scene.post("", body)).startsWith("HTTP/1.1 401").contains("Basic realm");
    assertThat(scene.post("Authorization: Basic a2VhMTpndWVzcw==\r\n", body))
        .startsWith("HTTP/1.1 401");
    assertThat(scene.post("Authorization: Basic a2VhMTpzZWNyZXQ=\r\n", body))
        .startsWith("HTTP/1.1 200")
        .contains("\"state\":\"backup\"");
  }

  private String send(String head, String body) throws IOException {
    try (Socket socket = scene.socket()) {
      socket.setSoTimeout((int) HaScene.PATIENCE.toMillis());
      socket
          .getOutputStream()
          .write(
              (head + "\r\nContent-Length: " + body.length() + "\r\n\r\n" + body)
                  .getBytes(StandardCharsets.US_ASCII));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  // A page in a browser may send these without asking first, or has its own name lead here.
  @Test
  void requests_thatABrowserSends_areRefusedAndChangeNothing() throws Exception {
    connectAndReconcile();
    String lease = HaScene.apply(List.of(), List.of(KeaListener.lease(1)));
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
    for (Map.Entry<String, String> one : refused.entrySet()) {
      String answer = send(one.getKey(), lease);
      assertThat(answer).as(one.getKey()).startsWith("HTTP/1.1 " + one.getValue());
      assertThat(answer).doesNotContainIgnoringCase("access-control");
      assertThat(HaScene.body(answer).path("result").asInt())
          .isEqualTo(Integer.parseInt(one.getValue()));
      assertThat(HaScene.body(answer).path("text").asText()).contains("expected");
    }
    assertThat(cluster.held()).isEmpty();
    assertThat(folder.resolve("gap")).doesNotExist();
  }

  // No host before Kea 1.6, an address in brackets before 2.1.2, without them since.
  @Test
  void requests_ofEachKea_areTaken() throws Exception {
    connectAndReconcile();
    int number = 0;
    for (String host : List.of("", "\r\nHost: 127.0.0.1", "\r\nHost: [::1]", "\r\nHost: ::1")) {
      String answer =
          send(
              "POST / HTTP/1.1\r\nConnection: close" + host + "\r\nContent-Type: application/json",
              HaScene.apply(List.of(), List.of(KeaListener.lease(++number))));
      assertThat(HaScene.body(answer).path("result").asInt()).as(host).isZero();
    }
    assertThat(cluster.held()).containsExactlyInAnyOrder(1, 2, 3, 4);
  }

  @Test
  void otherCommands_areAnsweredAsABackupWould() throws Exception {
    connect(Optional.empty());
    assertThat(HaScene.body(scene.post("", "{ \"command\": \"status-get\" }")).toString())
        .contains("\"ha-mode\":\"passive-backup\"", "\"role\":\"backup\"", "\"uptime\":");
    assertThat(HaScene.body(scene.post("", "{ \"command\": \"list-commands\" }")).toString())
        .contains("lease6-bulk-apply");
    assertThat(
            HaScene.body(scene.post("", "{ \"command\": \"dhcp-disable\" }"))
                .path("result")
                .asInt())
        .isZero();
    assertThat(HaScene.body(scene.post("", "{ \"command\": \"lease6-wipe\" }")).toString())
        .isEqualTo("{\"result\":2,\"text\":\"'lease6-wipe' command not supported.\"}");
    for (String nonsense :
        List.of(
            "",
            "[",
            "7",
            "\u0000",
            "{ \"command\": \"lease6-bulk-apply\", \"arguments\": { \"leases\": 7 } }")) {
      assertThat(HaScene.body(scene.post("", nonsense)).path("result").asInt())
          .as(nonsense)
          .isPositive();
    }
  }
}
