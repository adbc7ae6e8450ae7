package bindery.deploy.fault;

import bindery.deploy.testbed.process.NamespaceRunner;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs each fault of {@link SelfHealingRun} and {@link StoreDamageRun} in a new cluster. {@code
 * deploy/fault} runs this test.
 */
final class SelfHealingLong {
  private static final long MINUTES_MAX = 15;

  @ParameterizedTest
  @EnumSource(SelfHealingRun.Fault.class)
  void fault_withoutAnOperator_isRepaired(SelfHealingRun.Fault fault, @TempDir Path directory)
      throws Exception {
    NamespaceRunner.run(SelfHealingRun.class, MINUTES_MAX, directory.toString(), fault.name());
  }

  @ParameterizedTest
  @EnumSource(StoreDamageRun.Fault.class)
  void damage_withASecondFailure_keepsTheQuorum(StoreDamageRun.Fault fault, @TempDir Path directory)
      throws Exception {
    NamespaceRunner.run(StoreDamageRun.class, MINUTES_MAX, directory.toString(), fault.name());
  }
}
