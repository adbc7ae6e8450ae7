package bindery.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

final class PageServerTest {
  private static final int SLOW_REQUESTS = 8;
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private static Socket sendGet(PageServer server, String path) throws IOException {
    Socket socket = new Socket(server.address().getAddress(), server.address().getPort());
    socket.setSoTimeout((int) TIMEOUT.toMillis());
    String request = "GET " + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n";
    socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
    return socket;
  }

  private static String readResponse(Socket socket) throws IOException {
    return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
  }

  @Test
  void livez_whileAllOtherPagesWait_isAnswered() throws IOException {
    CountDownLatch reading = new CountDownLatch(2);
    CountDownLatch disk = new CountDownLatch(1);
    PageProvider slow =
        (path, query) -> {
          reading.countDown();
          Awaitility.await().atMost(TIMEOUT).until(() -> disk.getCount() == 0);
          return PageResponse.text(PageResponse.OK, "read\n");
        };
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    List<Socket> waiting = new ArrayList<>();
    try (PageServer server = PageServer.start(any, slow, TIMEOUT)) {
      for (int i = 0; i < SLOW_REQUESTS; i++) {
        waiting.add(sendGet(server, "/status.json"));
      }
      Awaitility.await().atMost(TIMEOUT).until(() -> reading.getCount() == 0);

      assertThat(readResponse(sendGet(server, "/livez")))
          .startsWith("HTTP/1.1 200")
          .endsWith("ok\n");

      disk.countDown();
      for (Socket socket : waiting) {
        assertThat(readResponse(socket)).endsWith("read\n");
      }
    }
  }
}
