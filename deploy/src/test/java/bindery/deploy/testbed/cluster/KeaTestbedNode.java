package bindery.deploy.testbed.cluster;

import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.kea.KeaTestbed;
import bindery.deploy.testbed.process.RestartableProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * Runs one of the three Bindery nodes of the Kea tests, on the ports that {@code bindery dev} would
 * use.
 */
public final class KeaTestbedNode {
  private static final int BASE_PORT = 15_470;
  private static final int LEASEQUERY_PORT = 547;
  private static final int LEASEQUERY = 1;
  private static final int API = 2;
  private static final int RAFT = 3;
  private static final int HTTP = 4;
  private static final Duration READY_TIMEOUT = Duration.ofMinutes(3);
  private static final HttpClient CLIENT = HttpClient.newHttpClient();

  private final int number;
  private final Path config;
  private final RestartableProcess process;

  private KeaTestbedNode(int number, Path config, RestartableProcess process) {
    this.config = config;
    this.number = number;
    this.process = process;
  }

  /**
   * Writes a node's configuration into its own directory, without starting the node.
   *
   * @param apiHost the address on which its API listens
   */
  public static KeaTestbedNode create(
      PackagedProgram program, Path directory, int number, String apiHost) throws IOException {
    return create(program, directory, number, apiHost, Map.of());
  }

  /** Creates a node whose process has additional environment variables. */
  public static KeaTestbedNode create(
      PackagedProgram program,
      Path directory,
      int number,
      String apiHost,
      Map<String, String> environment)
      throws IOException {
    Path home = Files.createDirectories(directory.resolve("n" + number));
    Path file = home.resolve("bindery.yaml");
    Files.writeString(
        file,
        """
        node: n%d
        data: %s
        insecure: true
        members: { n1: "%s", n2: "%s", n3: "%s" }
        api: { listen: "%s" }
        http: { listen: "%s" }
        store: { cache: 64MiB, memtables: 16MiB }
        leasequery:
          listen: "%s"
          max-connections: 100
          max-connections-per-requestor: 100
          requestors: [ "127.0.0.1", "2001:db8::/32" ]
        """
            .formatted(
                number,
                home.resolve("data"),
                endpoint(1, RAFT),
                endpoint(2, RAFT),
                endpoint(3, RAFT),
                apiAddress(apiHost, number),
                endpoint(number, HTTP),
                leasequeryAddress(number)));
    return new KeaTestbedNode(
        number,
        file,
        new RestartableProcess(
            "n" + number,
            program.commandLine("node", "--config", file.toString()),
            environment,
            home.resolve("log")));
  }

  // The last node listens where relays send queries: at Kea's address, on TCP port 547.
  private static String leasequeryAddress(int number) {
    return number == KeaTestbed.NODE_COUNT
        ? "[" + KeaTestbed.KEA_ADDRESS + "]:" + LEASEQUERY_PORT
        : endpoint(number, LEASEQUERY);
  }

  private static String endpoint(int number, int service) {
    return "127.0.0.1:" + port(number, service);
  }

  private static int port(int number, int service) {
    return BASE_PORT + 10 * (number - 1) + service;
  }

  /** Returns the host and port of a node's API, given the address on which it listens. */
  public static String apiAddress(String address, int number) {
    return address + ":" + port(number, API);
  }

  /** Returns the leasequery address in command-line form. */
  public String leasequeryAddress() {
    return leasequeryAddress(number);
  }

  public InetSocketAddress leasequerySocketAddress() {
    return number == KeaTestbed.NODE_COUNT
        ? new InetSocketAddress(KeaTestbed.KEA_ADDRESS, LEASEQUERY_PORT)
        : new InetSocketAddress(InetAddress.getLoopbackAddress(), port(number, LEASEQUERY));
  }

  public String apiAddress() {
    return endpoint(number, API);
  }

  public String raftAddress() {
    return endpoint(number, RAFT);
  }

  public void editConfig(UnaryOperator<String> edit) throws IOException {
    Files.writeString(config, edit.apply(Files.readString(config)));
  }

  public String httpAddress() {
    return endpoint(number, HTTP);
  }

  public RestartableProcess process() {
    return process;
  }

  /** Waits until the node reports ready over HTTP. */
  public void awaitReady() {
    await()
        .atMost(READY_TIMEOUT)
        .pollInterval(Duration.ofMillis(100))
        .failFast(process::requireAlive)
        .until(() -> passes("/readyz"));
  }

  /** Returns true if the node listens, and a health endpoint returns 200. */
  public boolean passes(String path) throws InterruptedException {
    try {
      return get(path).statusCode() == 200;
    } catch (IOException notListening) {
      return false;
    }
  }

  /** Returns true if the node's metrics report that it is the leader. */
  public boolean isLeader() throws IOException, InterruptedException {
    return hasMetric("bindery_raft_is_leader", 1);
  }

  /** Returns true if the metric has this value for any labels. */
  public boolean hasMetric(String name, int value) throws IOException, InterruptedException {
    String sample = name + "\\S* " + value + "(\\.0)?";
    return get("/metrics").body().lines().anyMatch(line -> line.matches(sample));
  }

  private HttpResponse<String> get(String path) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + httpAddress() + path)).build();
    return CLIENT.send(request, HttpResponse.BodyHandlers.ofString());
  }
}
