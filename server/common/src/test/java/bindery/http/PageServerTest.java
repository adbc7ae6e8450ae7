package bindery.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpVersion;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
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

  private static void send(StreamedPage.Output output, String text) throws IOException {
    output.body().write(text.getBytes(StandardCharsets.US_ASCII));
    output.body().flush();
  }

  @Test
  void streamedPage_shorterThanAChunk_hasAContentLength() throws IOException {
    try (PageServer server =
        start(request -> new StreamedPage("text/plain", output -> output.body().write('a')))) {
      assertThat(readResponse(sendGet(server, "/"))).contains("content-length: 1").endsWith("\na");
    }
  }

  @Test
  void streamedPage_forHttp10_hasNoChunks() throws IOException {
    String body = "0123456789".repeat(20_000);
    try (PageServer server =
            start(request -> new StreamedPage("text/plain", output -> send(output, body)));
        Socket socket = new Socket(server.address().getAddress(), server.address().getPort())) {
      socket.setSoTimeout((int) TIMEOUT.toMillis());
      socket
          .getOutputStream()
          .write("GET / HTTP/1.0\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
      assertThat(readResponse(socket)).doesNotContain("chunked").endsWith("\r\n\r\n" + body);
    }
  }

  @Test
  void streamedPage_forAClientThatKeepsReadingSlowly_endsAtTheTotalWait() throws Exception {
    ChannelOutboundHandlerAdapter slow =
        new ChannelOutboundHandlerAdapter() {
          @Override
          public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
            var unused =
                context.executor().schedule(() -> promise.trySuccess(), 20, TimeUnit.MILLISECONDS);
          }
        };
    CompletableFuture<Channel> accepted = new CompletableFuture<>();
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (HttpListener listener =
            HttpListener.start(
                any,
                "test",
                1,
                () -> {},
                pipeline -> accepted.complete(pipeline.addLast(slow).channel()));
        Socket client = new Socket(any.getAddress(), listener.address().getPort())) {
      client.setSoTimeout((int) TIMEOUT.toMillis());
      Channel channel = accepted.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      StreamedPage page =
          new StreamedPage("text/plain", output -> output.body().write(new byte[4 << 20]));
      ResponseWriter writer = new ResponseWriter(channel, new AtomicLong());
      PageStream stream =
          new PageStream(channel, writer, page, HttpVersion.HTTP_1_1, Duration.ofMillis(200));

      assertThatThrownBy(stream::run).hasMessageContaining("reads too slowly");
      assertThat(readResponse(client)).isEmpty();
    }
  }

  @Test
  void largePages_thatClientsLeaveUnread_areLimited() throws IOException {
    PageResponse large = PageResponse.text(PageResponse.OK, "a".repeat(17 << 20));
    try (PageServer server =
        start(request -> request.path().equals("/large") ? large : PageResponse.NOT_FOUND)) {
      try (Socket first = sendGet(server, "/large");
          Socket second = sendGet(server, "/large")) {
        assertThat(first.getInputStream().read()).isPositive();
        assertThat(second.getInputStream().read()).isPositive();

        assertThat(readResponse(sendGet(server, "/large")).substring(0, 12)).endsWith("503");
        assertThat(readResponse(sendGet(server, "/small"))).startsWith("HTTP/1.1 404");
      }
      Awaitility.await()
          .atMost(TIMEOUT)
          .until(() -> readResponse(sendGet(server, "/large")).startsWith("HTTP/1.1 200"));
    }
  }

  @Test
  void streamedPage_complete_endsWithTheLastChunk() throws IOException {
    try (PageServer server =
        start(request -> new StreamedPage("text/plain", output -> send(output, "one")))) {
      assertThat(readResponse(sendGet(server, "/")))
          .contains("cache-control: no-store")
          .endsWith("\r\n\r\n3\r\none\r\n0\r\n\r\n");
    }
  }

  @Test
  void streamedPage_choosesItsStatus_andEndsWhenTheClientDisconnects() throws IOException {
    AtomicInteger running = new AtomicInteger();
    StreamedPage missing =
        new StreamedPage("text/plain", output -> output.fail(PageResponse.NOT_FOUND));
    StreamedPage endless =
        new StreamedPage(
            "text/plain",
            output -> {
              running.incrementAndGet();
              Awaitility.await().atMost(TIMEOUT).until(output::isClosed);
              running.decrementAndGet();
            });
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
          send(output, "one");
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

  @Test
  void oversizedRequest_isRefusedWithTheLimits() throws IOException {
    try (PageServer server = start(request -> PageResponse.NOT_FOUND);
        Socket longLine = sendGet(server, "/" + "a".repeat(4_096));
        Socket longBody = sendGet(server, "/ HTTP/1.1\r\nContent-Length: 1025\r\nRest:")) {
      assertThat(readResponse(longLine)).startsWith("HTTP/1.1 400").contains("4 KiB", "8 KiB");
      assertThat(readResponse(longBody)).startsWith("HTTP/1.1 413").contains("1 KiB");
    }
  }
}
