package bindery.deploy.fault;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.PackagedProgram.CommandResult;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.feeder.Feeders;
import bindery.deploy.testbed.network.SimulatedNetwork;
import bindery.deploy.testbed.process.FaultRunReport;
import bindery.deploy.testbed.process.RestartableProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Runs a {@link FaultCluster} with one link, and feeds it numbered leases from Kea lease files. */
final class LeaseFileTestbed {
  static final String LINK = "2001:db8:77::";

  private final PackagedProgram program;
  private final FaultCluster cluster;
  private final Path directory;
  private int leases;

  interface Scenario {
    void run(LeaseFileTestbed testbed) throws Exception;
  }

  private LeaseFileTestbed(PackagedProgram program, FaultCluster cluster, Path directory) {
    this.program = program;
    this.cluster = cluster;
    this.directory = directory;
  }

  /** Starts the cluster, runs the scenario, checks a backup, and stops the cluster. */
  static void run(Path directory, Scenario scenario) throws Exception {
    PackagedProgram program = PackagedProgram.unpack(directory);
    try (FaultCluster cluster = FaultCluster.start(program, directory, new FaultRunReport())) {
      LeaseFileTestbed testbed = new LeaseFileTestbed(program, cluster, directory);
      assertThat(testbed.bindery(1, "link", "put", "a", LINK + "/64").exitCode()).isZero();
      scenario.run(testbed);
      cluster.checkBackup();
    }
  }

  FaultCluster cluster() {
    return cluster;
  }

  Path file(String name) {
    return directory.resolve(name);
  }

  /** Returns the number of leases in all files. */
  int leases() {
    return leases;
  }

  /** Returns the address of a lease. Leases are numbered from 0. */
  static String address(int lease) {
    return LINK + "1:" + Integer.toHexString(lease);
  }

  /** Runs a command against the API of a host. */
  CommandResult bindery(int host, String... arguments) {
    return program.run(
        Stream.concat(Stream.of(arguments), Stream.of(serverOption(host, FaultCluster.API_PORT)))
            .toArray(String[]::new));
  }

  CommandResult queryLink(int host) {
    return program.run("query", "link", LINK + "1", serverOption(host, FaultCluster.QUERY_PORT));
  }

  private static String serverOption(int host, int port) {
    return "--server=" + SimulatedNetwork.address(host) + ":" + port;
  }

  /** Creates a source's empty lease file, and starts its feeder, which the caller must close. */
  RestartableProcess startFeeder(String source, Map<String, String> environment)
      throws IOException {
    Path leaseFile =
        Files.writeString(
            file(source + ".csv"),
            "address,duid,valid_lifetime,expire,subnet_id,pref_lifetime,lease_type,iaid,prefix_len,"
                + "fqdn_fwd,fqdn_rev,hostname,hwaddr,state,user_context,hwtype,hwaddr_source,pool_id\n");
    List<String> arguments =
        List.of(
            "kea-csv",
            "--follow",
            leaseFile.toString(),
            "--source=" + source,
            "--position=" + file(source + ".position"));
    List<Node> servers = cluster.all().stream().map(SupervisedNode::node).toList();
    RestartableProcess feeder = Feeders.create(program, directory, source, arguments, servers);
    feeder.setEnvironment(environment);
    feeder.start();
    return feeder;
  }

  /** Appends new leases to a source's file. The time of the grant is by that source's clock. */
  void append(String source, int count, Instant granted, int validSeconds) throws IOException {
    StringBuilder rows = new StringBuilder();
    long expiry = granted.getEpochSecond() + validSeconds;
    for (int end = leases + count; leases < end; leases++) {
      rows.append(
          "%s,00:03:00:01:02:00:00:00:%02x:%02x,%d,%d,1,60,0,1,128,0,0,,,0,,1,0,0\n"
              .formatted(address(leases), leases >> 8, leases & 0xff, validSeconds, expiry));
    }
    Files.writeString(file(source + ".csv"), rows, StandardOpenOption.APPEND);
  }
}
