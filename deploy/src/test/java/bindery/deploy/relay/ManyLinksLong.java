package bindery.deploy.relay;

import bindery.deploy.testbed.Testbed;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a relay with many interfaces, and prints how soon changes take effect. */
final class ManyLinksLong {
  private static final long MINUTES_MAX = 15;

  @ParameterizedTest(name = "{0} links, leasequery.active: {1}")
  @CsvSource({"500, any", "4000, any", "500, none", "4000, none"})
  void routes_ofManyLinks_followTheLeases(int links, String active, @TempDir Path directory)
      throws Exception {
    Testbed.run(directory, MINUTES_MAX, testbed -> ManyLinksRun.run(testbed, links, active));
  }
}
