package bindery.deploy.fault;

import bindery.deploy.testbed.process.NamespaceRunner;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Injects a short, fixed sequence of faults in {@code deploy/verify --all}. {@code deploy/fault}
 * runs longer sequences.
 */
@Isolated("its load needs the whole machine")
final class FaultIT {
  private static final int FAULTS = Integer.getInteger("fault.count", 15);
  private static final long SEED = Long.getLong("fault.seed", 20_261_128);
  // A fault takes seconds, or a minute if a node is replaced.
  private static final long MINUTES_MAX = 15L + FAULTS / 2;

  @Test
  void overlappingFaults_violateNoGuarantee(@TempDir Path directory) throws Exception {
    NamespaceRunner.run(
        FaultRun.class,
        MINUTES_MAX,
        directory.toString(),
        String.valueOf(SEED),
        String.valueOf(FAULTS));
  }
}
