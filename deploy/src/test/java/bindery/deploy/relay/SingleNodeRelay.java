package bindery.deploy.relay;

import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.kea.KeaConfig;
import bindery.deploy.testbed.kea.KeaSubnet;
import bindery.deploy.testbed.kea.KeaVersion;
import bindery.deploy.testbed.process.RestartableProcess;
import bindery.deploy.testbed.process.SystemCommands;
import bindery.deploy.testbed.router.Router;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import org.awaitility.core.ThrowingRunnable;

/**
 * Gives a {@link Router} in the test's network namespace one node, whose links and leases the test
 * writes itself.
 */
final class SingleNodeRelay {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final String ROUTES_HTTP = "127.0.0.1:15475";
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  private final Testbed testbed;
  private final Node node;
  private final Router router;
  private long cltt = System.currentTimeMillis() / 1_000 - 600;

  /** Starts the node with this value of {@code leasequery.active}. */
  SingleNodeRelay(Testbed testbed, String active) {
    this.testbed = testbed;
    node = testbed.addCluster(1).useSmallStores().set("leasequery.active", active).start().node(1);
    router = new Router(testbed, "relay", List.of(node.leasequeryAddress())).preferRelayPackage();
  }

  Router router() {
    return router;
  }

  /** Returns another router, which always uses the launcher of the main package. */
  Router routerFromMainPackage() {
    return new Router(testbed, "main-relay", List.of(node.leasequeryAddress()));
  }

  /** Writes a file, and returns its path. */
  String write(String name, String text) throws IOException {
    return Files.writeString(testbed.directory().resolve(name), text).toString();
  }

  /** Runs these lines with {@code ip -batch}. */
  void ip(String lines) throws IOException {
    SystemCommands.run("ip -batch " + write("batch", lines));
  }

  /** Returns the lines for {@link #ip} that add an Ethernet interface with one address. */
  static String port(String name, int index, String address) {
    return """
        link add %1$s index %2$d type veth peer name %1$s-cpe index %4$d
        link set %1$s up
        link set %1$s-cpe up
        address add %3$s dev %1$s nodad
        """
        .formatted(name, index, address, index + 100_000);
  }

  /** Runs a command of the API, such as {@code link put}. */
  void api(String arguments) {
    testbed.bindery(arguments.split(" ", -1));
  }

  /** Returns standard output and error of a command of the API. */
  String apiOutput(String arguments) {
    return output("bindery " + arguments + " --server " + node.apiAddress());
  }

  /** Creates one link for each of these networks. */
  void links(List<String> networks) throws IOException {
    KeaConfig config = new KeaConfig(KeaVersion.INSTALLED);
    for (int id = 1; id <= networks.size(); id++) {
      config.subnets(new KeaSubnet(id, networks.get(id - 1)));
    }
    api("link import-kea " + write("kea.json", config.toString()));
  }

  void feed(List<String> lines) throws IOException {
    api("feed json " + write("leases.jsonl", String.join("\n", lines) + "\n") + " --source test");
  }

  /** Advances the CLT of all later feed lines. */
  void tick() {
    cltt++;
  }

  /** Advances the CLT of all later feed lines to the present. */
  void tickToNow() {
    cltt = System.currentTimeMillis() / 1_000;
  }

  /** Returns a line that leases a prefix or address. The relay nearest to the server is first. */
  String put(int client, String lease, String... hops) {
    return ("{\"op\":\"put\",\"client\":\"00030001%012x\",\"%s\":\"%s\",\"iaid\":1,"
            + "\"preferred\":7200,\"valid\":7200,\"cltt\":%d,\"relays\":[%s]}")
        .formatted(
            client,
            lease.contains("/") ? "prefix" : "address",
            lease,
            cltt,
            String.join(",", hops));
  }

  /** Returns a line that releases a prefix. */
  String end(int client, String prefix) {
    return "{\"op\":\"end\",\"client\":\"00030001%012x\",\"prefix\":\"%s\",\"cltt\":%d}"
        .formatted(client, prefix, cltt);
  }

  /** Returns one relay of a path; its options are in hexadecimal. */
  static String hop(int count, String link, String peer, String options) {
    return "{\"hop\":%d,\"link\":\"%s\",\"peer\":\"%s\",\"options\":\"%s\"}"
        .formatted(count, link, peer, options);
  }

  /** Starts the route service, with its HTTP pages available through {@link #page}. */
  RestartableProcess startRoutes(String arguments) {
    return router.start(("--http " + ROUTES_HTTP + " " + arguments).strip().split(" ", -1));
  }

  /** Returns standard output and error of {@code bindery query}. */
  String query(String arguments) {
    return output("bindery query " + arguments + " --server " + node.leasequeryAddress());
  }

  /** Runs a command that must succeed, and returns standard output and error. */
  String output(String command) {
    return testbed.output(List.of(command.split(" ", -1)));
  }

  /** Returns the status code of a page of the service, a space, and the page. */
  static String page(String path) throws IOException, InterruptedException {
    HttpResponse<String> response =
        HTTP.send(
            HttpRequest.newBuilder(URI.create("http://" + ROUTES_HTTP + path)).build(),
            HttpResponse.BodyHandlers.ofString());
    return response.statusCode() + " " + response.body();
  }

  /** Waits until an assertion holds. */
  static void eventually(ThrowingRunnable assertion) {
    await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(100)).untilAsserted(assertion);
  }
}
