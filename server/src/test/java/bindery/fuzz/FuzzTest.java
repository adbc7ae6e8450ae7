package bindery.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs each fuzz target with Jazzer in its own process. A normal test run uses a fixed number of
 * inputs, regardless of machine load; {@code deploy/fuzz} runs for a chosen time.
 *
 * <p>{@code -Dfuzz.seconds=N} runs each target for that time instead. {@code -Dfuzz.corpus=DIR}
 * keeps the corpus between runs; the default is in the build directory.
 */
@Tag("fuzz")
final class FuzzTest {
  // 0: use the input count
  private static final int SECONDS = Integer.getInteger("fuzz.seconds", 0);
  private static final int SEED = 20_261_128;
  private static final String CORPUS = System.getProperty("fuzz.corpus", "target/fuzz");
  // The limits are CPU time, so that a busy machine does not reach them.
  private static final Duration CPU_TIME_MAX = Duration.ofMinutes(4);
  private static final Duration CPU_TIME_PER_MINUTE_MIN = Duration.ofSeconds(1);
  private static final int TAIL_CHARS = 4_000;

  @ParameterizedTest
  @MethodSource("bindery.fuzz.Target#all")
  void target_fuzzedInputs_causeNoFailure(Target target) throws Exception {
    Path home = Path.of(CORPUS).toAbsolutePath().resolve(target.toString());
    Path corpus = Files.createDirectories(home.resolve("corpus"));
    for (int i = 0; i < target.seeds().size(); i++) {
      Files.write(corpus.resolve("seed-" + i), target.seeds().get(i));
    }
    Path log = home.resolve("log");
    boolean isCounted = SECONDS == 0;
    Process jazzer =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx512m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=" + (isCounted ? 1 : 4),
                "-XX:+EnableDynamicAgentLoading",
                "-cp",
                classPath(),
                "com.code_intelligence.jazzer.Jazzer",
                "--target_class=" + target.type().getName(),
                "--instrumentation_includes=bindery.**",
                // Netty manages memory itself, which this sanitizer reports as an error.
                "--disabled_hooks=com.code_intelligence.jazzer.sanitizers.UnsafeSanitizer",
                "--reproducer_path=" + home,
                "-artifact_prefix=" + home + "/",
                "-max_len=4096",
                "-rss_limit_mb=2048",
                "-print_final_stats=1",
                "-max_total_time=" + SECONDS,
                "-runs=" + (isCounted ? target.inputCount() : -1),
                "-seed=" + (isCounted ? SEED : 0),
                corpus.toString())
            .directory(home.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      awaitExit(jazzer);
    } finally {
      jazzer.destroyForcibly();
    }
    String output = Files.readString(log, StandardCharsets.UTF_8);
    String tail = output.substring(Math.max(0, output.length() - TAIL_CHARS));
    assertThat(jazzer.exitValue()).as("%s, in %s:%n%s", target, home, tail).isZero();
    long inputs =
        output
            .lines()
            .filter(line -> line.startsWith("stat::number_of_executed_units:"))
            .mapToLong(line -> Long.parseLong(line.substring(line.indexOf(':', 6) + 1).strip()))
            .sum();
    assertThat(inputs).as(tail).isGreaterThanOrEqualTo(isCounted ? target.inputCount() : 1);
    System.out.println(target + ": " + inputs + " inputs, nothing found");
  }

  /** Waits for the chosen time, and then while the fuzzer neither hangs nor loops. */
  private static void awaitExit(Process jazzer) throws InterruptedException {
    if (jazzer.waitFor(SECONDS, TimeUnit.SECONDS)) {
      return;
    }
    Duration start = jazzer.info().totalCpuDuration().orElse(Duration.ZERO);
    Duration previous = start;
    while (!jazzer.waitFor(1, TimeUnit.MINUTES)) {
      Duration used = jazzer.info().totalCpuDuration().orElse(previous);
      if (jazzer.waitFor(1, TimeUnit.SECONDS)) {
        return; // a process that has just exited has no CPU time
      }
      assertThat(used.minus(previous))
          .as("CPU time in the last minute")
          .isGreaterThan(CPU_TIME_PER_MINUTE_MIN);
      assertThat(used.minus(start)).as("CPU time").isLessThan(CPU_TIME_MAX);
      previous = used;
    }
  }

  // Surefire runs tests from a manifest-only jar.
  private static String classPath() {
    return System.getProperty(
        "surefire.test.class.path", System.getProperty("java.class.path", ""));
  }
}
