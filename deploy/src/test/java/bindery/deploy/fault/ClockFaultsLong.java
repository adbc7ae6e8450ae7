package bindery.deploy.fault;

import bindery.deploy.testbed.process.NamespaceRunner;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs each fault of {@link ClockFaultsRun} in a new cluster. {@code deploy/fault} runs this test.
 */
final class ClockFaultsLong {
  private static final long MINUTES_MAX = 15;

  @ParameterizedTest
  @EnumSource(ClockFaultsRun.Fault.class)
  void wrongClocks_giveNoShortAnswer_andNeedNoOperator(
      ClockFaultsRun.Fault fault, @TempDir Path directory) throws Exception {
    NamespaceRunner.run(ClockFaultsRun.class, MINUTES_MAX, directory.toString(), fault.name());
  }
}
