package bindery.node;

import static org.awaitility.Awaitility.await;

import bindery.FreePorts;
import bindery.apiclient.ApiSecurity;
import bindery.apiclient.ServerList;
import bindery.feeder.FeedOptions;
import bindery.feeder.FeedStream;
import bindery.feeder.FeederId;
import bindery.model.HostPort;
import bindery.node.config.ConfigSource;
import bindery.node.config.LeasequerySettings;
import bindery.node.config.NodeConfig;
import bindery.node.config.NodeSettings;
import bindery.raft.storage.BootstrapPermit;
import bindery.raft.storage.DirectoryMarker;
import bindery.tls.ReloadingTls;
import bindery.tls.TlsFiles;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Runs a complete single-node cluster on loopback and waits until it is ready. */
final class SingleNodeCluster implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final HttpClient http = HttpClient.newHttpClient();
  private final NodeConfig config;
  private final Node node;

  private SingleNodeCluster(NodeConfig config, Node node) {
    this.config = config;
    this.node = node;
  }

  static SingleNodeCluster start(Path directory) throws Exception {
    return start(directory, Map.of());
  }

  /** Starts a node that uses TLS if files are given. */
  static SingleNodeCluster start(Path directory, @Nullable TlsFiles tls) throws Exception {
    Map<String, String> flags = new HashMap<>();
    if (tls != null) {
      flags.put("tls.ca", tls.ca().toString());
      flags.put("tls.cert", tls.certificate().toString());
      flags.put("tls.key", tls.key().toString());
    }
    return start(directory, flags);
  }

  /** Starts a node with additional options. */
  static SingleNodeCluster start(Path directory, Map<String, String> options) throws Exception {
    Map<String, String> flags = new HashMap<>(options);
    for (String listener : List.of("raft", "api", "http", "leasequery")) {
      flags.putIfAbsent(listener + ".listen", FreePorts.nextAddress());
    }
    flags.put("data", directory.resolve("data").toString());
    if (DirectoryMarker.read(directory.resolve("data")).isEmpty()) {
      BootstrapPermit.write(directory.resolve("data"));
    }
    flags.put("raft.election-timeout", "300ms");
    ConfigSource source = new ConfigSource(flags, Map.of(), null);
    NodeConfig config = source.load();
    SingleNodeCluster cluster = new SingleNodeCluster(config, Node.start(source, config));
    await().atMost(TIMEOUT).until(() -> cluster.response("/readyz").statusCode() == 200);
    return cluster;
  }

  String apiAddress() {
    return NodeConfig.formatAddress(config.get(NodeSettings.API_LISTEN));
  }

  String raftAddress() {
    return NodeConfig.formatAddress(config.get(NodeSettings.RAFT_LISTEN));
  }

  String leasequeryAddress() {
    return NodeConfig.formatAddress(config.get(LeasequerySettings.LISTEN));
  }

  /** Registers a source by opening a feed session. */
  void registerSource(String source) throws Exception {
    @Nullable ApiSecurity security =
        config.tls().isPresent()
            ? ApiSecurity.verifyingHostNames(ReloadingTls.open(config.tls().get()))
            : null;
    try (ServerList api =
            new ServerList(
                List.of(
                    HostPort.parse(NodeConfig.formatAddress(config.get(NodeSettings.API_LISTEN)))),
                security);
        FeedStream stream =
            FeedStream.open(
                api, new FeederId(source, "test", 1), FeedOptions.DEFAULT, acked -> {})) {
      var unused = stream.opened();
    }
  }

  HttpResponse<String> response(String path) throws IOException, InterruptedException {
    return http.send(
        HttpRequest.newBuilder(
                URI.create(
                    "http://"
                        + NodeConfig.formatAddress(config.get(NodeSettings.HTTP_LISTEN))
                        + path))
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  /** Waits until the node stops by itself and returns its exit code. */
  int awaitTermination() throws InterruptedException {
    return node.awaitTermination();
  }

  String get(String path) throws IOException, InterruptedException {
    return response(path).body();
  }

  @Override
  public void close() {
    node.close();
  }
}
