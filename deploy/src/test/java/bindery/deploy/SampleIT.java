package bindery.deploy;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.io.TempDir;

/** All tests that only ask nodes which hold the sample, on one cluster. */
final class SampleIT {
  @TempDir private static Path folder;
  private static SampleCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    cluster = SampleCluster.start(folder);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Nested
  final class Answers extends SampleAnswers {
    Answers() {
      super(cluster, folder);
    }
  }

  @Nested
  final class Queries extends SampleQueries {
    Queries() {
      super(cluster, folder);
    }
  }
}
