package bindery.deploy.testbed.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.judge.AnswerJudge;
import bindery.deploy.judge.BackupCheck;
import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.kea.KeaRunParameters;
import bindery.deploy.testbed.process.RestartableProcess;
import bindery.deploy.testbed.router.ParsedClientData;
import bindery.deploy.testbed.router.SocketRequestor;
import bindery.v1.AdminGrpc;
import bindery.v1.StatusRequest;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Runs a cluster of one node and its feeder, so that several feeders can watch one Kea
 * independently.
 */
public final class FedNode implements AutoCloseable {
  private static final int TIMEOUT_MILLIS = 30_000;
  private static final int NOT_CONFIGURED = 9;

  private final PackagedProgram program;
  private final int leasequeryPort;
  private final String api;
  private final Path home;
  private final RestartableProcess node;
  private final RestartableProcess feeder;

  /**
   * Starts both processes without waiting.
   *
   * @param feed the arguments of {@code bindery feed}, beginning with the kind of feeder
   */
  public FedNode(PackagedProgram program, Path directory, int basePort, List<String> feed)
      throws IOException {
    this.program = program;
    leasequeryPort = basePort + 1;
    api = "127.0.0.1:" + (basePort + 2);
    home = Files.createDirectories(directory.resolve(feed.get(0)));
    Map<String, String> environment = Map.of("XDG_STATE_HOME", home.toString());
    node =
        new RestartableProcess(
            "node",
            program.commandLine("dev", "--nodes", "1", "--base-port", String.valueOf(basePort)),
            environment,
            home.resolve("node.log"));
    List<String> command = new ArrayList<>(program.commandLine("feed"));
    command.addAll(feed);
    command.addAll(List.of("--source", "kea1", "--server", api));
    feeder = new RestartableProcess(feed.get(0), command, environment, home.resolve("feeder.log"));
    node.start();
    feeder.start();
  }

  public String apiAddress() {
    return api;
  }

  public RestartableProcess feeder() {
    return feeder;
  }

  /** Returns the number of resyncs that the feeder has completed. */
  public long resyncs() {
    node.requireAlive();
    feeder.requireAlive();
    return feeder
        .log()
        .lines()
        .filter(it -> it.contains("resynced") || it.contains("event=kea_reconciled"))
        .count();
  }

  /** Returns the client of each live lease in an answer. */
  public Map<String, String> query(byte[] query) throws IOException {
    SocketRequestor.Answer answer =
        SocketRequestor.send(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), leasequeryPort),
            query,
            TIMEOUT_MILLIS,
            TIMEOUT_MILLIS);
    assertThat(answer.finalStatus()).as("status").isIn(0, NOT_CONFIGURED);
    Map<String, String> clients = new TreeMap<>();
    for (ParsedClientData data : answer.clientData()) {
      data.leases()
          .forEach(
              (lease, lifetimes) -> {
                if (lifetimes.valid() > 0) {
                  clients.put(lease, data.client());
                }
              });
    }
    return clients;
  }

  /** Runs a command that prints routes, and returns the next hop and interface of each prefix. */
  public Map<String, String> routes(String arguments) {
    String out =
        program.run((arguments + " --server 127.0.0.1:" + leasequeryPort).split(" ", -1)).out();
    return Pattern.compile("route (?:add|replace) (\\S+) via (\\S+) dev (\\S+)")
        .matcher(out)
        .results()
        .collect(
            Collectors.toMap(
                route -> AnswerJudge.key(route.group(1)),
                route -> route.group(2) + " " + route.group(3)));
  }

  public List<String> sourceWarnings() {
    ManagedChannel channel =
        Grpc.newChannelBuilder(api, InsecureChannelCredentials.create()).build();
    try {
      return AdminGrpc.newBlockingStub(channel)
          .withDeadlineAfter(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
          .status(StatusRequest.getDefaultInstance())
          .getWarningsList()
          .stream()
          .filter(it -> it.startsWith("source"))
          .toList();
    } finally {
      channel.shutdownNow();
    }
  }

  /** Stops the feeder and runs the {@link BackupCheck}, if this run is part of a drill. */
  public void endDrill() throws IOException {
    if (KeaRunParameters.CHECKS_BACKUP) {
      feeder.close();
      BackupCheck.run(program, home, api);
    }
  }

  @Override
  public void close() {
    feeder.close();
    var unused = node.stop();
  }
}
