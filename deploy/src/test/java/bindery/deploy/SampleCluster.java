package bindery.deploy;

import java.io.IOException;
import java.nio.file.Path;

/**
 * Three running nodes that hold the sample, which a real Kea wrote. Tests share it, so they only
 * ask it. Closed by who started it.
 *
 * @param oracle what the nodes must answer
 * @param said what the commands reported that imported the links and the leases
 */
record SampleCluster(PackagedProgram program, DevRun nodes, KeaOracle oracle, String said)
    implements AutoCloseable {
  /** Starts the nodes in that folder, and feeds them. */
  static SampleCluster start(Path folder) throws IOException, InterruptedException {
    Path sample = Path.of(System.getProperty("bindery.sample"));
    Path config = sample.resolve("kea-dhcp6.conf");
    Path leases = sample.resolve("kea-leases6.csv");
    KeaOracle oracle = KeaOracle.read(config, leases);
    PackagedProgram program = PackagedProgram.unpack(folder);
    DevRun nodes = DevRun.start(program, folder.resolve("cluster"));
    try {
      PackagedProgram.Outcome imported =
          program.ok(
              "link", "import-kea", config.toString(), "--source", "kea", "--server", nodes.api(1));
      PackagedProgram.Outcome fed =
          program.ok(
              "feed", "kea-csv", leases.toString(), "--source", "kea", "--server", nodes.api(2));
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
