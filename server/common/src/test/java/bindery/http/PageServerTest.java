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
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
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
        request -> {
          reading.countDown();
          Awaitility.await().atMost(TIMEOUT).until(() -> disk.getCount() == 0);
          return PageResponse.text(PageResponse.OK, "read\n");
        };
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    List<Socket> waiting = new ArrayList<>();
    try (PageServer server = PageServer.start(any, Optional.empty(), slow, TIMEOUT)) {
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

  private static PageServer start(PageProvider pages) throws IOException {
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    return PageServer.start(any, Optional.empty(), pages, TIMEOUT);
  }

  @Test
  void streamedPage_complete_endsWithTheLastChunk() throws IOException {
    try (PageServer server =
        start(request -> new StreamedPage("text/plain", output -> output.write("one")))) {
      assertThat(readResponse(sendGet(server, "/")))
          .contains("cache-control: no-store")
          .endsWith("\r\n\r\n3\r\none\r\n0\r\n\r\n");
    }
  }

  @Test
  void deferredPage_choosesItsStatus_andEndsWhenTheClientDisconnects() throws IOException {
    AtomicInteger running = new AtomicInteger();
    DeferredPage missing = isClosed -> PageResponse.NOT_FOUND;
    DeferredPage endless =
        isClosed -> {
          running.incrementAndGet();
          Awaitility.await().atMost(TIMEOUT).until(isClosed::getAsBoolean);
          running.decrementAndGet();
          return PageResponse.NOT_FOUND;
        };
    try (PageServer server = start(request -> request.path().equals("/scan") ? endless : missing)) {
      Socket client = sendGet(server, "/scan");
      Awaitility.await().atMost(TIMEOUT).until(() -> running.get() == 1);
      assertThat(readResponse(sendGet(server, "/"))).startsWith("HTTP/1.1 404");

      client.close();
      Awaitility.await().atMost(TIMEOUT).until(() -> running.get() == 0);
    }
  }

  @Test
  void streamedPage_failing_omitsTheLastChunk() throws IOException {
    StreamedPage.Body failing =
        output -> {
          output.write("one");
          throw new IllegalStateException("expected by the test");
        };
    try (PageServer server = start(request -> new StreamedPage("text/plain", failing))) {
      assertThat(readResponse(sendGet(server, "/"))).endsWith("\r\n\r\n3\r\none\r\n");
    }
  }

  @Test
  void streamedPages_atTheirLimit_delayNoOtherPage_andEndWhenClientsDisconnect()
      throws IOException {
    AtomicInteger running = new AtomicInteger();
    StreamedPage endless =
        new StreamedPage(
            "text/plain",
            output -> {
              running.incrementAndGet();
              Awaitility.await().atMost(TIMEOUT).until(output::isClosed);
              running.decrementAndGet();
            });
    PageResponse ready = PageResponse.text(PageResponse.OK, "ready\n");
    try (PageServer server = start(request -> request.path().equals("/scan") ? endless : ready)) {
      List<Socket> clients = new ArrayList<>();
      for (int i = 0; i < PageWorkers.STREAMS_MAX; i++) {
        clients.add(sendGet(server, "/scan"));
      }
      Awaitility.await().atMost(TIMEOUT).until(() -> running.get() == PageWorkers.STREAMS_MAX);

      assertThat(readResponse(sendGet(server, "/scan"))).startsWith("HTTP/1.1 503");
      assertThat(readResponse(sendGet(server, "/readyz"))).endsWith("ready\n");

      for (Socket client : clients) {
        client.close();
      }
      Awaitility.await().atMost(TIMEOUT).until(() -> running.get() == 0);
    }
  }
}
