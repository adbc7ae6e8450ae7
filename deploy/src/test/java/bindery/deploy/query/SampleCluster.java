package bindery.deploy.query;

import bindery.deploy.judge.KeaOracle;
import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.cluster.Cluster;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Runs three nodes loaded with the sample data, which a real Kea wrote. Tests share the cluster and
 * must only query it. The caller that starts it closes it.
 *
 * @param oracle the expected answers
 * @param importOutput the output of the commands that imported the links and leases
 */
record SampleCluster(PackagedProgram program, Cluster nodes, KeaOracle oracle, String importOutput)
    implements AutoCloseable {
  /** Starts the nodes in a directory and imports the sample. */
  static SampleCluster start(Path directory) throws IOException, InterruptedException {
    Path sample = Path.of(System.getProperty("bindery.sample"));
    Path config = sample.resolve("kea-dhcp6.conf");
    Path leases = sample.resolve("kea-leases6.csv");
    KeaOracle oracle = KeaOracle.read(config, leases);
    PackagedProgram program = PackagedProgram.unpack(directory);
    Cluster nodes = Cluster.startLikeDev(program, directory.resolve("cluster"));
    try {
      PackagedProgram.CommandResult imported =
          program
              .inProcess()
              .runSuccessfully(
                  "link",
                  "import-kea",
                  config.toString(),
                  "--source",
                  "kea",
                  "--server",
                  nodes.node(1).apiAddress());
      PackagedProgram.CommandResult fed =
          program.runSuccessfully(
              "feed",
              "kea-csv",
              leases.toString(),
              "--source",
              "kea",
              "--server",
              nodes.node(2).apiAddress());
      return new SampleCluster(
          program, nodes, oracle, imported.out() + imported.err() + fed.out() + fed.err());
    } catch (AssertionError e) {
      nodes.close();
      throw e;
    }
  }

  @Override
  public void close() {
    nodes.close();
  }
}
