package bindery.kea.ha.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.kea.ha.FakeKeaHaServer;
import bindery.kea.ha.HaFeederFixture;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the HA endpoint's limits. Each refusal must trigger a reconciliation, since an update may
 * be lost.
 */
class HaEndpointTest {
  private static final int CONNECTIONS_MAX = 128;
  private static final int BODY_BYTES_MAX = 4 << 20;

  @TempDir private Path directory = Path.of("");

  private FakeKeaHaServer kea;
  private HaFeederFixture fixture;
  private long syncs;

  @BeforeEach
  void start() throws Exception {
    kea = new FakeKeaHaServer();
    fixture = new HaFeederFixture(directory);
    fixture.connectAndReconcile(List.of(kea.uri()));
    syncs = fixture.cluster().syncs();
  }

  @AfterEach
  void stop() throws Exception {
    fixture.close();
    kea.close();
  }

  private void awaitReconciliation() {
    await().atMost(HaFeederFixture.TIMEOUT).until(() -> fixture.cluster().syncs() > syncs);
  }

  @Test
  void connections_overLimit_areClosed() throws Exception {
    List<Socket> open = new ArrayList<>();
    try {
      for (int i = 0; i <= CONNECTIONS_MAX; i++) {
        open.add(fixture.socket());
      }
      Socket last = open.get(CONNECTIONS_MAX);
      last.setSoTimeout((int) HaFeederFixture.TIMEOUT.toMillis());
      assertThat(last.getInputStream().read()).isEqualTo(-1);
      assertThat(HaFeederFixture.exchange(open.get(0), "", "{\"command\": \"ha-heartbeat\"}"))
          .startsWith("HTTP/1.1 200");
    } finally {
      for (Socket socket : open) {
        socket.close();
      }
    }
    awaitReconciliation();
  }

  @Test
  void request_thatIsTooLarge_isRefusedBeforeItIsRead() throws Exception {
    String head =
        "POST / HTTP/1.1\r\nHost: ::1\r\nContent-Type: application/json\r\nContent-Length: "
            + (BODY_BYTES_MAX + 1)
            + "\r\n\r\n";
    String status = "HTTP/1.1 413";
    try (Socket socket = send(head)) {
      assertThat(socket.getInputStream().readNBytes(status.length()))
          .asString(StandardCharsets.US_ASCII)
          .isEqualTo(status);
    }
    awaitReconciliation();
  }

  @Test
  void requests_tooManyPipelined_closeConnection() throws Exception {
    int requests = 50;
    String request = "GET /metrics HTTP/1.1\r\nHost: ::1\r\n\r\n";
    // The requests queue behind an update whose response waits for the commit.
    fixture.cluster().pauseAcks();
    String update = HaFeederFixture.bulkApply(List.of(), List.of(FakeKeaHaServer.lease(1)));
    String first =
        "POST / HTTP/1.1\r\nHost: ::1\r\nContent-Type: application/json\r\nContent-Length: "
            + update.length()
            + "\r\n\r\n"
            + update;
    assertThat(sendRaw(first + request.repeat(requests)).split("HTTP/1.1 200", -1))
        .hasSizeLessThan(requests + 1);
    fixture.cluster().resumeAcks();
    awaitReconciliation();
  }

  // Sends the text and returns everything received until the connection closes.
  private String sendRaw(String text) throws IOException {
    try (Socket socket = send(text)) {
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
    }
  }

  private Socket send(String text) throws IOException {
    Socket socket = fixture.socket();
    socket.setSoTimeout((int) HaFeederFixture.TIMEOUT.toMillis());
    socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
    return socket;
  }
}
