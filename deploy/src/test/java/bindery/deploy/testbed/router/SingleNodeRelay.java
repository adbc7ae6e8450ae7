package bindery.deploy.testbed.router;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.process.RestartableProcess;
import bindery.deploy.testbed.process.SystemCommands;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.awaitility.core.ThrowingRunnable;

/** Runs one packaged node and the relay's route service in the caller's network namespace. */
public final class SingleNodeRelay implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final String LEASEQUERY = "127.0.0.1:15471";
  private static final String API = "127.0.0.1:15472";
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  private final Path directory;
  private final String program;
  private final List<String> routesProgram;
  private final List<RestartableProcess> daemons = new ArrayList<>();
  private long cltt = System.currentTimeMillis() / 1_000 - 600;

  /** A test that runs against a relay. */
  public interface Scenario {
    void run(SingleNodeRelay relay) throws Exception;
  }

  private SingleNodeRelay(Path unpacked, Path directory) throws IOException {
    this.directory = directory;
    program = unpacked.resolve("bindery/bin/bindery").toString();
    routesProgram = RelayTestNetwork.routeServiceCommand(directory, program);
  }

  /**
   * Starts a node and runs a scenario. Prints the logs if it fails.
   *
   * @param unpacked contains the unpacked program
   * @param directory receives all files
   * @param active the node's {@code leasequery.active}
   */
  public static void run(Path unpacked, Path directory, String active, Scenario scenario)
      throws Exception {
    try (SingleNodeRelay relay = new SingleNodeRelay(unpacked, directory)) {
      try {
        relay.startNode(active);
        scenario.run(relay);
      } catch (AssertionError | Exception e) {
        relay.daemons.forEach(daemon -> System.err.println(daemon.logTail()));
        throw e;
      }
    }
  }

  private void startNode(String active) throws IOException {
    String config =
        """
        node: n1
        data: %s
        api: { listen: "%s" }
        http: { listen: "127.0.0.1:15474" }
        store: { cache: 64MiB, memtables: 16MiB }
        leasequery: { listen: "%s", active: %s }
        """
            .formatted(directory.resolve("data"), API, LEASEQUERY, active);
    RestartableProcess node =
        start(List.of(program, "node", "--config", write("bindery.yaml", config)));
    await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .failFast(node::requireAlive)
        .until(() -> get(15_474, "/readyz").startsWith("200"));
  }

  /** Starts a process, which ends with the scenario at the latest. */
  public RestartableProcess start(List<String> command) {
    String name = "process-" + daemons.size();
    RestartableProcess daemon =
        new RestartableProcess(name, command, environment(), directory.resolve(name + ".log"));
    daemons.add(daemon);
    daemon.start();
    return daemon;
  }

  private Map<String, String> environment() {
    return Map.of("XDG_STATE_HOME", directory.resolve("state").toString());
  }

  /** Writes a file, and returns its path. */
  public String write(String name, String text) throws IOException {
    return Files.writeString(directory.resolve(name), text).toString();
  }

  /** Runs these lines with {@code ip -batch}. */
  public void ip(String lines) throws IOException {
    SystemCommands.run("ip -batch " + write("batch", lines));
  }

  /** Returns the lines for {@link #ip} that add an Ethernet interface with one address. */
  public static String port(String name, int index, String address) {
    return """
        link add %1$s index %2$d type veth peer name %1$s-cpe index %4$d
        link set %1$s up
        link set %1$s-cpe up
        address add %3$s dev %1$s nodad
        """
        .formatted(name, index, address, index + 100_000);
  }

  /** Runs a command of the API, such as {@code link put}. */
  public void api(String arguments) {
    SystemCommands.run(program + " " + arguments + " --server " + API);
  }

  /** Starts a command of the API that keeps running, such as a feeder. */
  public RestartableProcess startApi(String arguments) {
    return start(List.of((program + " " + arguments + " --server " + API).split(" ", -1)));
  }

  /** Returns standard output and error of a command of the API. */
  public String apiOutput(String arguments) throws IOException, InterruptedException {
    return output(program + " " + arguments + " --server " + API);
  }

  /** Creates one link for each of these networks. */
  public void links(List<String> networks) throws IOException {
    List<String> subnets = new ArrayList<>();
    for (String network : networks) {
      subnets.add("{\"id\":%d,\"subnet\":\"%s\"}".formatted(subnets.size() + 1, network));
    }
    String config = "{\"Dhcp6\":{\"subnet6\":[" + String.join(",", subnets) + "]}}";
    api("link import-kea " + write("kea.json", config));
  }

  public void feed(List<String> lines) throws IOException {
    api("feed json " + write("leases.jsonl", String.join("\n", lines) + "\n") + " --source test");
  }

  /** Advances the CLT of all later feed lines. */
  public void tick() {
    cltt++;
  }

  /** Returns a line that delegates a prefix; the relay nearest to the server comes first. */
  public String put(int client, String prefix, String... hops) {
    return ("{\"op\":\"put\",\"client\":\"00030001%012x\",\"prefix\":\"%s\",\"iaid\":1,"
            + "\"preferred\":7200,\"valid\":7200,\"cltt\":%d,\"relays\":[%s]}")
        .formatted(client, prefix, cltt, String.join(",", hops));
  }

  /** Returns a line that releases a prefix. */
  public String end(int client, String prefix) {
    return "{\"op\":\"end\",\"client\":\"00030001%012x\",\"prefix\":\"%s\",\"cltt\":%d}"
        .formatted(client, prefix, cltt);
  }

  /** Returns one relay of a path; its options are in hexadecimal. */
  public static String hop(int count, String link, String peer, String options) {
    return "{\"hop\":%d,\"link\":\"%s\",\"peer\":\"%s\",\"options\":\"%s\"}"
        .formatted(count, link, peer, options);
  }

  private List<String> routesCommand(String arguments) {
    List<String> command = new ArrayList<>(routesProgram);
    command.addAll(List.of(("--server " + LEASEQUERY + " " + arguments).strip().split(" ", -1)));
    return command;
  }

  /** Starts the route service, with its HTTP pages available through {@link #page}. */
  public RestartableProcess startRoutes(String arguments) {
    return start(routesCommand("--http 127.0.0.1:15475 " + arguments));
  }

  /** Returns standard output and error of a dry run. */
  public String dryRun(String arguments) throws IOException, InterruptedException {
    return output(routesCommand("--dry-run " + arguments));
  }

  /** Returns standard output and error of {@code bindery query}. */
  public String query(String arguments) throws IOException, InterruptedException {
    return output(program + " query " + arguments + " --server " + LEASEQUERY);
  }

  /** Runs a command that must succeed, and returns standard output and error. */
  public String output(String arguments) throws IOException, InterruptedException {
    return output(List.of(arguments.split(" ", -1)));
  }

  private String output(List<String> command) throws IOException, InterruptedException {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().putAll(environment());
    Process process = builder.start();
    String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as("%s: %s", command, text).isZero();
    return text;
  }

  /** Returns the status code of a page of the service, a space, and the page. */
  public static String page(String path) throws IOException, InterruptedException {
    return get(15_475, path);
  }

  private static String get(int port, String path) throws IOException, InterruptedException {
    HttpResponse<String> response =
        HTTP.send(
            HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path)).build(),
            HttpResponse.BodyHandlers.ofString());
    return response.statusCode() + " " + response.body();
  }

  /** Returns the service's routes in all tables, sorted, without metric and expiry. */
  public List<String> routes() throws IOException, InterruptedException {
    return output("ip -N -6 route show table all proto 154")
        .lines()
        .map(line -> line.substring(0, line.indexOf(" metric ")))
        .sorted()
        .toList();
  }

  /** Waits until the service has exactly these routes. */
  public void awaitRoutes(Collection<String> expected) {
    List<String> sorted = expected.stream().sorted().toList();
    eventually(() -> assertThat(routes()).isEqualTo(sorted));
  }

  /** Waits until an assertion holds. */
  public static void eventually(ThrowingRunnable assertion) {
    await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(100)).untilAsserted(assertion);
  }

  /** Waits until the log of a process contains a text. */
  public static void awaitLog(RestartableProcess daemon, String text) {
    await(text)
        .atMost(TIMEOUT)
        .failFast(daemon::requireAlive)
        .until(() -> daemon.log().contains(text));
  }

  /** Stops the service, and removes its routes. */
  public void stop(RestartableProcess service) {
    assertThat(service.stop()).isZero();
    SystemCommands.run("ip -6 route flush table all proto 154");
  }

  @Override
  public void close() {
    daemons.forEach(RestartableProcess::close);
  }
}
