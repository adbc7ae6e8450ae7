package bindery.deploy.fault;

import bindery.deploy.testbed.process.NamespaceRunner;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a network partition between a site with two nodes and a site with one. */
@Tag("main-path")
final class TwoSitesIT {
  private static final long MINUTES_MAX = 10;

  @Test
  void partition_eachSite_answersAsGuaranteed(@TempDir Path directory) throws Exception {
    NamespaceRunner.run(TwoSitesRun.class, MINUTES_MAX, directory.toString());
  }
}
