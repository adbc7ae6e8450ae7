package bindery.deploy.kea;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.kea.KeaConfig;
import bindery.deploy.testbed.kea.KeaServer;
import bindery.deploy.testbed.kea.KeaVersion;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that {@link Testbed} repeats a scenario only after the known crash of Kea's hook. */
final class KeaHookCrashLong {
  private static final String REPEAT = "again";

  @TempDir private Path directory = Path.of("");

  @Test
  void run_afterOneCrash_isRepeatedAndPasses() throws Exception {
    Testbed.run(
        directory,
        testbed -> {
          if (!testbed.directory().endsWith(REPEAT)) {
            killKeaAndFail(testbed, /* hasHook= */ true, "SEGV");
          }
        });

    assertThat(directory.resolve(REPEAT)).exists();
  }

  @Test
  void run_afterTwoCrashes_fails() {
    assertThatThrownBy(
            () -> Testbed.run(directory, it -> killKeaAndFail(it, /* hasHook= */ true, "SEGV")))
        .hasMessageContaining("died of SIGSEGV");
  }

  @ParameterizedTest
  @CsvSource({"false, SEGV", "true, KILL"})
  void run_afterAnotherFailure_isNotRepeated(boolean hasHook, String signal) {
    assertThatThrownBy(() -> Testbed.run(directory, it -> killKeaAndFail(it, hasHook, signal)))
        .hasMessageContaining("Kea is gone");
    assertThat(directory.resolve(REPEAT)).doesNotExist();
  }

  private static void killKeaAndFail(Testbed testbed, boolean hasHook, String signal)
      throws IOException {
    KeaConfig config = new KeaConfig(KeaVersion.SID);
    KeaServer kea = testbed.addKea(hasHook ? config.leasequeryHook() : config);
    kea.start();
    kea.process().signal(signal);
    assertThat(kea.process().exitsWithin(Duration.ofMinutes(1))).isTrue();
    throw new IllegalStateException("Kea is gone");
  }
}
