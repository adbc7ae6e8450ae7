package bindery.deploy.query;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Runs all read-only tests of the sample data against one shared cluster. */
@Tag("main-path")
final class SampleIT {
  @TempDir private static Path directory = Path.of("");
  private static SampleCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    cluster = SampleCluster.start(directory);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Nested
  final class Answers extends SampleAnswerChecks {
    Answers() {
      super(cluster, directory);
    }
  }

  @Nested
  final class Queries extends SampleQueryCommandChecks {
    Queries() {
      super(cluster, directory);
    }
  }
}
