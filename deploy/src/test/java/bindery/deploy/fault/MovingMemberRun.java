package bindery.deploy.fault;

import bindery.apiclient.AdminClient;
import bindery.apiclient.LinkClient;
import bindery.apiclient.ServerList;
import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.network.PrivateHostsFile;
import bindery.deploy.testbed.network.SimulatedNetwork;
import bindery.deploy.testbed.process.FaultRunReport;
import bindery.model.HostPort;
import bindery.v1.ChangeMembersRequest;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/**
 * Checks that nodes addressed by host name, as in containers, reconnect to a member that moves:
 * {@code MovingMemberRun DIR}. The first node starts before any name resolves. Then a member moves
 * to another host twice: after a graceful stop, and after a crash that leaves its old address
 * dropping packets. Exits with 1 on failure.
 */
final class MovingMemberRun {
  private static final int SPARE_HOST = 4;
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(30);
  private static final long STOP_SECONDS_MAX = 60;

  private final PackagedProgram program;
  private final Path directory;
  private final FaultRunReport report;
  private final SimulatedNetwork network;
  private final PrivateHostsFile hostsFile;
  private final SingleBindingProbe binding = new SingleBindingProbe("moving");
  private final HttpClient http =
      HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(2)).build();
  private final Map<String, Process> running = new HashMap<>();

  private MovingMemberRun(PackagedProgram program, Path directory, FaultRunReport report)
      throws IOException {
    this.program = program;
    this.directory = directory;
    this.report = report;
    network = SimulatedNetwork.of(SPARE_HOST);
    hostsFile = new PrivateHostsFile(directory);
  }

  public static void main(String[] arguments) throws Exception {
    Path directory = Path.of(arguments[0]);
    FaultRunReport report = new FaultRunReport();
    MovingMemberRun run = new MovingMemberRun(PackagedProgram.unpack(directory), directory, report);
    try {
      run.bootstrapBeforeNamesResolve();
      run.moveAfterStop();
      run.moveAfterCrash();
    } finally {
      run.running.values().forEach(Process::destroyForcibly);
    }
    System.exit(report.isClean() ? 0 : 1);
  }

  private void bootstrapBeforeNamesResolve() throws Exception {
    for (String name : List.of("n1", "n2", "n3")) {
      configure(name);
    }
    PackagedProgram.CommandResult checked = program.run("node", "--check", "--config", file("n1"));
    report.expect("exit code of --check", 0, checked.exitCode());
    report.expect(
        "warnings of --check",
        3L,
        checked.err().lines().filter(MovingMemberRun::isWarning).count());

    start("n1", 1);
    await("n1 is live without its peers", () -> httpStatus(1, "/livez") == 200);
    report.expect("/readyz status of n1 without its peers", 503, httpStatus(1, "/readyz"));
    await("n1 logs event=member_unknown", () -> log("n1").contains("event=member_unknown"));
    hostsFile.put("n1", 1);
    hostsFile.put("n2", 2);
    hostsFile.put("n3", 3);
    start("n2", 2);
    start("n3", 3);
    awaitReady(1, 2, 3);
    try (ServerList servers = server(1)) {
      new LinkClient(servers, CALL_TIMEOUT).put(GroupEncoding.link(1), OptionalLong.empty());
    }
    binding.feedNextVersion(1);
  }

  private void moveAfterStop() throws Exception {
    transferLeadership("n3", 1);
    Process process = running.remove("n3");
    process.destroy();
    report.expect("n3 stops", true, process.waitFor(STOP_SECONDS_MAX, TimeUnit.SECONDS));
    binding.feedNextVersion(1);
    hostsFile.put("n3", SPARE_HOST);
    start("n3", SPARE_HOST);
    awaitReady(SPARE_HOST);
    await("n3 catches up", () -> SingleBindingProbe.queryVersion(SPARE_HOST) == binding.version());
  }

  private void moveAfterCrash() throws Exception {
    transferLeadership("n1", 1);
    binding.feedNextVersion(1);
    network.isolate(SPARE_HOST, true, true);
    kill("n3");
    binding.feedNextVersion(2);
    hostsFile.put("n3", 3);
    start("n3", 3);
    awaitReady(3);
    await("n3 catches up", () -> SingleBindingProbe.queryVersion(3) == binding.version());

    // Without n2, the majority needs the node that moved.
    kill("n2");
    binding.feedNextVersion(1);
    report.expect(
        "version at the node that moved", binding.version(), SingleBindingProbe.queryVersion(3));
  }

  private void transferLeadership(String name, int viaHost) throws Exception {
    try (ServerList servers = server(viaHost)) {
      new AdminClient(servers, CALL_TIMEOUT)
          .changeMembers(ChangeMembersRequest.newBuilder().setMoveLeader(name).build());
    }
    report.log(name + " is the leader");
  }

  private static ServerList server(int host) {
    return new ServerList(
        List.of(new HostPort(SimulatedNetwork.address(host), FaultCluster.API_PORT)));
  }

  private String file(String name) {
    return directory.resolve(name + ".yaml").toString();
  }

  private String log(String name) throws IOException {
    return Files.readString(directory.resolve(name + ".log"));
  }

  private static boolean isWarning(String line) {
    return line.startsWith("Warning: members: ") && line.contains("cannot resolve host");
  }

  private void configure(String name) throws IOException {
    Files.writeString(
        Path.of(file(name)),
        """
        cluster: moving
        node: %s
        data: %s
        insecure: true
        members: { n1: "n1:5471", n2: "n2:5471", n3: "n3:5471" }
        raft: { listen: "0.0.0.0:5471" }
        api: { listen: "0.0.0.0:%d" }
        http: { listen: "0.0.0.0:5472" }
        store: { cache: 64MiB, memtables: 16MiB }
        leasequery: { listen: "0.0.0.0:%d", requestors: [ "%s" ] }
        """
            .formatted(
                name,
                directory.resolve(name),
                FaultCluster.API_PORT,
                FaultCluster.QUERY_PORT,
                SimulatedNetwork.requestors()));
  }

  private void start(String name, int host) throws IOException {
    Path log = directory.resolve(name + ".log");
    running.put(
        name,
        new ProcessBuilder(
                SimulatedNetwork.onHost(host, program.commandLine("node", "--config", file(name))))
            .redirectInput(Path.of("/dev/null").toFile())
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
            .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
            .start());
  }

  private void kill(String name) throws InterruptedException {
    Process process = running.remove(name);
    process.destroyForcibly();
    report.expect(name + " has exited", true, process.waitFor(STOP_SECONDS_MAX, TimeUnit.SECONDS));
  }

  private void awaitReady(int... hosts) throws Exception {
    for (int host : hosts) {
      await("ready: host " + host, () -> httpStatus(host, "/readyz") == 200);
    }
  }

  // Returns the HTTP status, or 0 if there is no response.
  private int httpStatus(int host, String path) throws InterruptedException {
    URI uri = URI.create("http://" + SimulatedNetwork.address(host) + ":5472" + path);
    HttpRequest request = HttpRequest.newBuilder(uri).timeout(Duration.ofSeconds(5)).build();
    try {
      return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
    } catch (IOException e) {
      return 0;
    }
  }

  private void await(String description, Callable<Boolean> condition) throws Exception {
    if (!report.await(description, TIMEOUT, condition)) {
      throw new IllegalStateException(
          "timed out after " + TIMEOUT.toSeconds() + " s: " + description);
    }
  }
}
