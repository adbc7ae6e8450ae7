package bindery.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import bindery.FreePorts;
import bindery.node.config.ConfigSource;
import bindery.node.config.LeasequerySettings;
import bindery.node.config.NodeConfig;
import bindery.node.config.NodeSettings;
import bindery.raft.storage.BootstrapPermit;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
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

/** Tests when a node starts accepting leasequery connections. */
@Tag("slow")
final class NodeListenTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir private Path directory = Path.of("");

  private ConfigSource source(String name, Map<String, String> extraFlags) throws IOException {
    Map<String, String> flags = new HashMap<>();
    for (String listener : List.of("raft", "api", "http", "leasequery")) {
      flags.put(listener + ".listen", FreePorts.nextAddress());
    }
    flags.put("node", name);
    flags.put("data", directory.resolve(name).toString());
    flags.put("raft.election-timeout", "300ms");
    flags.put("leasequery.barrier-timeout", "500ms");
    flags.putAll(extraFlags);
    return new ConfigSource(flags, Map.of(), null);
  }

  private static HttpResponse<String> get(NodeConfig config, String path) throws Exception {
    return HttpClient.newHttpClient()
        .send(
            HttpRequest.newBuilder(
                    URI.create(
                        "http://"
                            + NodeConfig.formatAddress(config.get(NodeSettings.HTTP_LISTEN))
                            + path))
                .build(),
            HttpResponse.BodyHandlers.ofString());
  }

  private static void connect(NodeConfig config) throws IOException {
    InetSocketAddress listen = config.get(LeasequerySettings.LISTEN);
    new Socket(listen.getAddress(), listen.getPort()).close();
  }

  @Test
  void requestors_areRefusedUntilAMajorityIsUp_andAcceptedAfterwards() throws Exception {
    String first = FreePorts.nextAddress();
    String second = FreePorts.nextAddress();
    String members = "n1=" + first + ",n2=" + second;
    ConfigSource one = source("n1", Map.of("members", members, "raft.listen", first));
    ConfigSource two = source("n2", Map.of("members", members, "raft.listen", second));
    NodeConfig config = one.load();
    BootstrapPermit.write(directory.resolve("n1"));
    BootstrapPermit.write(directory.resolve("n2"));
    try (Node early = Node.start(one, config)) {
      assertThat(early.exitCode()).isZero();
      // By then a barrier has failed, so the node knows that it cannot answer.
      await()
          .atMost(TIMEOUT)
          .until(() -> get(config, "/readyz?verbose").body().contains("[-]quorum failed"));
      assertThatThrownBy(() -> connect(config)).isInstanceOf(ConnectException.class);
      assertThat(get(config, "/readyz?verbose").body())
          .contains("[-]start failed: ")
          .contains("leasequery");

      try (Node late = Node.start(two, two.load())) {
        assertThat(late.exitCode()).isZero();
        await().atMost(TIMEOUT).until(() -> get(config, "/readyz").statusCode() == 200);
        connect(config); // a ready node listens
      }
      await().atMost(TIMEOUT).until(() -> get(config, "/readyz").statusCode() == 503);
      connect(config); // and keeps listening; its replies report the problem
    }
  }

  @Test
  void port_inUse_isReportedBeforeTheReplicaStarts() throws Exception {
    for (String option : List.of("leasequery.listen", "leasequery.udp-listen")) {
      try (ServerSocket occupied = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
          var datagrams =
              new java.net.DatagramSocket(
                  new InetSocketAddress(occupied.getInetAddress(), occupied.getLocalPort()))) {
        assertThat(datagrams.isBound()).isTrue();
        String address = "127.0.0.1:" + occupied.getLocalPort();
        ConfigSource source = source("n1", Map.of(option, address));

        assertThatThrownBy(() -> Node.start(source, source.load()))
            .isInstanceOf(NodeStartException.class)
            .hasMessageContaining("cannot listen for leasequery on")
            .hasMessageContaining(address)
            .hasMessageContaining(option);
        assertThat(directory.resolve("n1")).doesNotExist();
      }
    }
  }
}
