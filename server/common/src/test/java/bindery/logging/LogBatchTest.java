package bindery.logging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;

/** Tests when the lines of a batch reach standard error. */
final class LogBatchTest {
  private final PrintStream original = System.err;
  private final ByteArrayOutputStream output = new ByteArrayOutputStream();
  private final Logger log;

  LogBatchTest() {
    System.setErr(new PrintStream(output, false, StandardCharsets.UTF_8));
    LogbackProvider provider = new LogbackProvider();
    provider.initialize();
    log = provider.getLoggerFactory().getLogger("batch");
  }

  @AfterEach
  void restore() {
    System.setErr(original);
  }

  private List<String> messages() {
    return output
        .toString(StandardCharsets.UTF_8)
        .lines()
        .map(line -> line.substring(line.indexOf(" - ") + 3))
        .toList();
  }

  @Test
  void run_holdsOnlyItsOwnThreadsLines_untilItEnds() {
    LogBatch.run(
        () -> {
          log.warn("first");
          log.warn("second");
          CompletableFuture.runAsync(() -> log.warn("other"), task -> new Thread(task).start())
              .join();
        });
    log.warn("later");

    assertThat(messages()).containsExactly("other", "first", "second", "later");
  }

  @Test
  void run_actionThrows_writesItsLines() {
    Runnable action =
        () -> {
          log.warn("first");
          throw new IllegalStateException("failed");
        };

    assertThatThrownBy(() -> LogBatch.run(action)).hasMessage("failed");
    assertThat(messages()).containsExactly("first");
  }

  @Test
  void run_bufferFull_writesEarly() {
    LogBatch.run(
        () -> {
          log.warn("x".repeat(LogBatch.BUFFER_BYTES_MAX));
          assertThat(messages()).hasSize(1);
        });
  }
}
