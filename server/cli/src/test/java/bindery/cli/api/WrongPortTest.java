package bindery.cli.api;

import static bindery.cli.OneShotLeasequeryServer.reply;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.TestThreads;
import bindery.apiclient.AdminClient;
import bindery.apiclient.ApiException;
import bindery.apiclient.ServerList;
import bindery.argument.ServerArguments;
import bindery.base.NodeApi;
import bindery.cli.CommandRun;
import bindery.cli.StubApiNode;
import bindery.cli.StubLeasequeryServer;
import bindery.cli.feed.FeedJsonCommandTest;
import bindery.model.HostPort;
import bindery.util.DevPorts;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the errors for a command that is pointed at the port of another service. */
@Tag("slow")
final class WrongPortTest {
  private static final String PUT =
      "{\"op\":\"put\",\"client\":\"0003000102005e200001\",\"address\":\"2001:db8:a::1\",\"iaid\":1,\"preferred\":3600,\"valid\":7200,\"cltt\":1764000000}\n";

  @Test
  void apiCommand_atLeasequeryPort_identifiesPort() throws IOException {
    try (StubLeasequeryServer leasequery =
        StubLeasequeryServer.start(query -> List.of(reply(query)))) {
      for (String command : List.of("status", "link list", "hash", "move-leader")) {
        CommandRun run = CommandRun.of((command + " --server " + leasequery.address()).split(" "));

        assertThat(run.err()).as(command).contains("this is a leasequery port", "api.listen");
      }
    }
  }

  @Test
  void feed_atLeasequeryPort_failsBeforeTimeout() throws IOException {
    try (StubLeasequeryServer leasequery =
        StubLeasequeryServer.start(query -> List.of(reply(query)))) {
      CommandRun run =
          CommandRun.with(
              java.util.Map.of(),
              PUT,
              "feed",
              "json",
              "-",
              "--timeout",
              "10m",
              "--server",
              leasequery.address());

      assertThat(run.exit()).isEqualTo(7);
      assertThat(run.err()).contains("this is a leasequery port");
    }
  }

  @Test
  void feed_firstServerIsLeasequeryPort_failsOver() throws IOException {
    try (StubLeasequeryServer leasequery =
            StubLeasequeryServer.start(query -> List.of(reply(query)));
        StubApiNode node = StubApiNode.start()) {
      CommandRun run =
          CommandRun.with(
              java.util.Map.of(),
              PUT,
              "feed",
              "json",
              "-",
              "--server",
              leasequery.address(),
              "--server",
              node.address());

      assertThat(run.exit()).as(run.err()).isZero();
    }
  }

  // A node with TLS would log the probe as a client without TLS.
  @ParameterizedTest
  @ValueSource(strings = {"health", "feed json -"})
  void commandWithCertificate_atSilentPort_sendsNoProbe(String command, @TempDir Path pki)
      throws IOException {
    for (String cert : List.of("ca --cluster c", "client a --role operator")) {
      assertThat(CommandRun.of(("cert " + cert + " --dir " + pki).split(" ")).exit()).isZero();
    }
    try (StubLeasequeryServer silent = StubLeasequeryServer.start(query -> List.of())) {
      String line =
          "%s --timeout 2s --server %s --ca %3$s/ca.crt --cert %3$s/a.crt --key %3$s/a.key"
              .formatted(command, silent.address(), pki);

      CommandRun run = CommandRun.with(java.util.Map.of(), PUT, line.split(" "));

      await().untilAsserted(() -> assertThat(silent.connectionCount()).as(run.err()).isPositive());
      assertThat(silent.receivedQueries()).isEmpty();
    }
  }

  @Test
  void mayProbe_withTls_onlyUsualLeasequeryPorts() {
    WrongPortDiagnoser diagnoser = new WrongPortDiagnoser(/* usesTls= */ true);

    assertThat(List.of(547, 15_471, 15_491)).allMatch(diagnoser::mayProbe);
    assertThat(List.of(5_470, 5_471, 5_473, 15_461, 15_472, 15_561)).noneMatch(diagnoser::mayProbe);
  }

  @Test
  void query_atApiPort_identifiesService() throws IOException {
    try (StubApiNode node = StubApiNode.start()) {
      CommandRun run = query(node.address());

      assertThat(run.exit()).isEqualTo(6);
      assertThat(run.err())
          .as("the query is not retried")
          .doesNotContain("retrying")
          .contains(
              " speaks HTTP/2 (the gRPC API of a node), not bulk",
              "leasequery.listen, usually port 547");
    }
  }

  @Test
  void query_atHttpOrTlsPort_identifiesProtocol() throws IOException {
    byte[] http = "HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
    byte[] alert = {21, 3, 3, 0, 2, 2, 70};

    assertThat(queryServerThatSends(http).err()).contains(" speaks HTTP, not bulk");
    assertThat(queryServerThatSends(alert).err()).contains(" speaks TLS, not bulk");
  }

  private static CommandRun query(String server) {
    return CommandRun.of(
        "query",
        "client",
        "0003000102005e20000b",
        "--duid",
        "0003000102005e10000a",
        "--server",
        server);
  }

  private static CommandRun queryServerThatSends(byte[] response) throws IOException {
    try (ServerSocket listener = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      CompletableFuture<Void> served =
          CompletableFuture.runAsync(
              () -> {
                try (Socket socket = listener.accept()) {
                  int unread = socket.getInputStream().read(new byte[1_000]);
                  assertThat(unread).isPositive();
                  OutputStream out = socket.getOutputStream();
                  out.write(response);
                  out.flush();
                } catch (IOException e) {
                  throw new java.io.UncheckedIOException(e);
                }
              },
              TestThreads.NEW_THREAD);
      CommandRun run = query("127.0.0.1:" + listener.getLocalPort());
      served.join();
      return run;
    }
  }

  // The default ports may be in use on the test machine, so do not connect to them.
  @Test
  void defaultServer_unreachable_suggestsOptionAndDevPort() {
    WrongPortDiagnoser diagnoser = new WrongPortDiagnoser(/* usesTls= */ false);

    assertThat(diagnoser.unreachableHint(new HostPort("127.0.0.1", NodeApi.PORT)))
        .contains("--server HOST:PORT", "bindery dev", "--server 127.0.0.1:15472");
    assertThat(diagnoser.unreachableHint(new HostPort("127.0.0.1", 7))).isEmpty();
    assertThat(new ServerArguments().unreachableHint()).isEmpty();
  }

  @Test
  void call_serverUnreachable_appendsHint() throws Exception {
    ServerList.Diagnoser diagnoser =
        new ServerList.Diagnoser() {
          @Override
          public Optional<String> diagnoseSilent(HostPort server) {
            return Optional.empty();
          }

          @Override
          public String unreachableHint(HostPort server) {
            return " (try another server)";
          }
        };
    HostPort closed = HostPort.parse(FeedJsonCommandTest.closedPort());
    try (ServerList servers =
        new ServerList(List.of(closed), null, diagnoser, Duration.ofSeconds(30))) {
      Throwable failure =
          org.assertj.core.api.Assertions.catchThrowable(
              () -> new AdminClient(servers, Duration.ofSeconds(5)).status());

      assertThat(failure)
          .isInstanceOf(ApiException.class)
          .hasMessageEndingWith("(try another server)");
    }
  }

  @Test
  void ports_ofADevelopmentCluster_areKnown() {
    assertThat(NodeApi.portBeside(15_471)).isEqualTo("port 15472 of the same host");
    assertThat(NodeApi.portBeside(15_494)).isEqualTo("port 15492 of the same host");
    assertThat(DevPorts.leasequeryBeside(15_482)).isEqualTo("port 15481 of the same host");
    for (int port : new int[] {15_470, 15_475, 15_561, 5_470, 547}) {
      assertThat(NodeApi.portBeside(port)).isEqualTo("api.listen, usually port 5470");
    }
  }
}
