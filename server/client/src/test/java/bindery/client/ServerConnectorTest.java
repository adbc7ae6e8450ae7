package bindery.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.FreePorts;
import bindery.TestThreads;
import bindery.model.HostPort;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the connect timeout, aborting a connect, and connect error messages. */
@Timeout(60)
final class ServerConnectorTest {
  /** A layer that reads forever, like a handshake that the peer trickles. */
  private static final SocketLayer ENDLESS_HANDSHAKE =
      new SocketLayer() {
        @Override
        public Socket over(Socket connected, HostPort server) throws IOException {
          while (connected.getInputStream().read() >= 0) {
            // each byte arrives well within a per-read timeout
          }
          throw new SocketException("closed");
        }

        @Override
        public String explain(IOException failure) {
          return failure.getClass().getSimpleName();
        }
      };

  private static void trickleBytes(ScriptedLeasequeryServer.Session session) throws IOException {
    try {
      while (true) {
        session.sendRaw(new byte[1]);
      }
    } catch (SocketException e) {
      // the client gave up, as expected
    }
  }

  @Test
  @DisplayName("R-03 the connect timeout ends a handshake that arrives byte by byte")
  void connect_trickledHandshake_timesOut() throws Exception {
    ClientOptions options =
        ClientOptions.DEFAULTS
            .withConnectTimeout(Duration.ofMillis(300))
            .withLayer(ENDLESS_HANDSHAKE);
    try (ScriptedLeasequeryServer server =
        ScriptedLeasequeryServer.start(ServerConnectorTest::trickleBytes)) {
      assertThatThrownBy(() -> LeasequeryClient.connect(server.addresses(), options))
          .isInstanceOf(UnreachableException.class)
          .hasMessage("cannot connect to " + server.address() + ": SocketTimeoutException");
    }
  }

  @Test
  void close_whileConnecting_abortsConnect() throws Exception {
    CountDownLatch handshakeStarted = new CountDownLatch(1);
    SocketLayer layer =
        new SocketLayer() {
          @Override
          public Socket over(Socket connected, HostPort server) throws IOException {
            handshakeStarted.countDown();
            return ENDLESS_HANDSHAKE.over(connected, server);
          }

          @Override
          public String explain(IOException failure) {
            return ENDLESS_HANDSHAKE.explain(failure);
          }
        };
    try (ScriptedLeasequeryServer server =
            ScriptedLeasequeryServer.start(ServerConnectorTest::trickleBytes);
        Requestor requestor =
            new Requestor(
                server.addresses(),
                ClientOptions.DEFAULTS.withLayer(layer),
                RetryOptions.DEFAULTS,
                ExchangeObserver.NONE)) {
      RecordingAnswerReceiver receiver = new RecordingAnswerReceiver();
      CompletableFuture<Void> queryTask =
          CompletableFuture.runAsync(
              () -> {
                try {
                  requestor.ask(List.of(LeasequeryClientTest.query(1)).iterator(), receiver);
                } catch (InterruptedException e) {
                  Thread.currentThread().interrupt();
                }
              },
              TestThreads.NEW_THREAD);
      assertThat(handshakeStarted.await(20, TimeUnit.SECONDS)).isTrue();
      CompletableFuture.runAsync(requestor::close, TestThreads.NEW_THREAD)
          .get(20, TimeUnit.SECONDS);

      queryTask.get(20, TimeUnit.SECONDS);
      assertThat(receiver.retries).isEmpty();
      assertThat(receiver.result(1).reason()).contains("the requestor was closed");
    }
  }

  @Test
  void connect_failure_namesResolvedAddress() throws IOException {
    int port = FreePorts.next();

    assertThatThrownBy(() -> connect("localhost", port))
        .hasMessageContaining("localhost:" + port + " at 127.0.0.1: ");
    assertThatThrownBy(() -> connect("::1", port)).hasMessageContaining("[::1]:" + port + ": ");
    assertThatThrownBy(() -> connect("fe80::1%nosuch0", port))
        .hasMessageContaining("the network interface does not exist");
  }

  private static Optional<LeasequeryClient> connect(String host, int port) throws IOException {
    return Optional.of(
        LeasequeryClient.connect(List.of(new HostPort(host, port)), ClientOptions.DEFAULTS));
  }
}
