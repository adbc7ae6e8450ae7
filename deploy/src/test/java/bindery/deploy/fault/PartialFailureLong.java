package bindery.deploy.fault;

import bindery.deploy.testbed.process.NamespaceRunner;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs each {@link PartialFailure} in a new cluster. {@code deploy/fault} runs this test. */
@Isolated("other load can cause elections, which this test counts")
final class PartialFailureLong {
  private static final long MINUTES_MAX = 15;
  private static final int CUTS = Integer.getInteger("fault.cuts", 5);

  @ParameterizedTest
  @EnumSource(PartialFailure.class)
  void partialFailure_held_leavesTheOtherNodesAvailable(
      PartialFailure failure, @TempDir Path directory) throws Exception {
    NamespaceRunner.run(
        PartialFailureRun.class,
        MINUTES_MAX + CUTS,
        directory.toString(),
        failure.name(),
        String.valueOf(CUTS));
  }
}
