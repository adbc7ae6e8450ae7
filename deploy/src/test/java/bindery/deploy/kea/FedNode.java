package bindery.deploy.kea;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.client.DhcpLease;
import bindery.deploy.testbed.cluster.Cluster;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.kea.KeaServer;
import bindery.deploy.testbed.process.RestartableProcess;
import bindery.deploy.testbed.router.ParsedClientData;
import bindery.deploy.testbed.router.SocketRequestor;
import bindery.v1.AdminGrpc;
import bindery.v1.StatusRequest;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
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
public final class FedNode {
  private static final int TIMEOUT_MILLIS = 30_000;
  private static final int NOT_CONFIGURED = 9;

  private final PackagedProgram program;
  private final Node node;
  private final RestartableProcess feeder;

  /**
   * Starts the node and a {@code kea-csv} or {@code kea-ha} feeder for the first Kea server,
   * without waiting.
   */
  public FedNode(Testbed testbed, String kind) {
    program = testbed.program();
    Cluster cluster = testbed.addCluster(1).set("cluster", "dev").set("leasequery.active", "any");
    KeaServer kea = testbed.kea();
    node = cluster.node(1).start();
    feeder =
        cluster.addFeeder(
            kind, kea.feederArguments(kind, "--control-socket=" + kea.controlSocket()));
    feeder.start();
  }

  public InetSocketAddress leasequerySocketAddress() {
    return node.leasequerySocketAddress();
  }

  public String apiAddress() {
    return node.apiAddress();
  }

  public RestartableProcess feeder() {
    return feeder;
  }

  /** Returns the number of resyncs that the feeder has completed. */
  public long resyncs() {
    node.process().requireAlive();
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
        SocketRequestor.send(leasequerySocketAddress(), query, TIMEOUT_MILLIS, TIMEOUT_MILLIS);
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
        program.run((arguments + " --server " + node.leasequeryAddress()).split(" ", -1)).out();
    return Pattern.compile("route (?:add|replace) (\\S+) via (\\S+) dev (\\S+)")
        .matcher(out)
        .results()
        .collect(
            Collectors.toMap(
                route -> DhcpLease.keyOf(route.group(1).replace("/128", "")),
                route -> route.group(2) + " " + route.group(3)));
  }

  public List<String> sourceWarnings() {
    ManagedChannel channel =
        Grpc.newChannelBuilder(apiAddress(), InsecureChannelCredentials.create()).build();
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
}
