package bindery.raft.fault;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a range of seeds of {@link CombinedFaults}, for {@code deploy/fault combined}. */
final class CombinedFaultsLong {
  private static final long FIRST = Long.getLong("fault.seed", 1);
  private static final int COUNT = Integer.getInteger("fault.count", 300);
  private static final int PARALLEL = Integer.getInteger("fault.parallel", 10);

  @Test
  void rangeOfSeeds_violatesNoGuarantee(@TempDir Path directory) throws Exception {
    List<Long> seeds = LongStream.range(FIRST, FIRST + COUNT).boxed().toList();

    assertThat(CombinedFaults.run(seeds, PARALLEL, directory)).isEmpty();
  }
}
