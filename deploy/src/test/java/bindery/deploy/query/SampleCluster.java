package bindery.deploy.query;

import bindery.deploy.judge.KeaOracle;
import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.cluster.DevClusterProcess;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Runs three nodes loaded with the sample data, which a real Kea wrote. Tests share the cluster and
 * must only query it. The caller that starts it closes it.
 *
 * @param oracle the expected answers
 * @param importOutput the output of the commands that imported the links and leases
 */
record SampleCluster(
    PackagedProgram program, DevClusterProcess nodes, KeaOracle oracle, String importOutput)
    implements AutoCloseable {
  /** Starts the nodes in a directory and imports the sample. */
  static SampleCluster start(Path directory) throws IOException, InterruptedException {
    Path sample = Path.of(System.getProperty("bindery.sample"));
    Path config = sample.resolve("kea-dhcp6.conf");
    Path leases = sample.resolve("kea-leases6.csv");
    KeaOracle oracle = KeaOracle.read(config, leases);
    PackagedProgram program = PackagedProgram.unpack(directory);
    DevClusterProcess nodes = DevClusterProcess.start(program, directory.resolve("cluster"));
    try {
      PackagedProgram.CommandResult imported =
          program.runSuccessfully(
              "link",
              "import-kea",
              config.toString(),
              "--source",
              "kea",
              "--server",
              nodes.apiAddress(1));
      PackagedProgram.CommandResult fed =
          program.runSuccessfully(
              "feed",
              "kea-csv",
              leases.toString(),
              "--source",
              "kea",
              "--server",
              nodes.apiAddress(2));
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
