package bindery.logging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests which lines the queue writes, drops and counts. Lines that start with q are queries. */
final class LogQueueTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final ByteArrayOutputStream output = new ByteArrayOutputStream();
  private final List<Long> reports = new CopyOnWriteArrayList<>();
  private final ExecutorService writer = Executors.newSingleThreadExecutor();
  private LogQueue queue = new LogQueue(4L * ("q1\n".length() + LogQueue.LINE_OVERHEAD_BYTES));

  @AfterEach
  void stopWriter() {
    writer.shutdownNow();
  }

  private void add(String... lines) {
    for (String line : lines) {
      queue.add((line + "\n").getBytes(UTF_8), line.startsWith("q"));
    }
  }

  private void startWriter(OutputStream target) {
    writer.execute(() -> queue.writeTo(target, reports::add));
  }

  private List<String> written() {
    queue.flush(TIMEOUT);
    return output.toString(UTF_8).lines().toList();
  }

  @Test
  void add_untilFull_keepsEveryLineInOrder() {
    add("q1", "w2", "q3", "q4");
    startWriter(output);

    assertThat(written()).containsExactly("q1", "w2", "q3", "q4");
    assertThat(reports).isEmpty();
  }

  @Test
  void add_whenFull_dropsQueryLinesFirst_andReportsThemOnce() {
    add("q1", "q2", "w3", "q4", "q5", "w6", "w7");
    startWriter(output);

    assertThat(written()).containsExactly("q1", "w3", "w6", "w7");
    add("q8");
    assertThat(written()).endsWith("q8");
    assertThat(queue.droppedQueries()).isEqualTo(3);
    assertThat(queue.droppedOthers()).isZero();
    assertThat(reports).containsExactly(3L);
  }

  @Test
  void add_whenFullOfOtherLines_dropsTheNewLine() {
    add("w1", "w2", "w3", "w4", "w5");
    startWriter(output);

    assertThat(written()).containsExactly("w1", "w2", "w3", "w4");
    assertThat(queue.droppedOthers()).isEqualTo(1);
  }

  @Test
  void add_whileTheWriterRuns_keepsTheOrderAcrossWrites() {
    queue = new LogQueue(32 << 20);
    List<String> lines =
        IntStream.range(0, 50_000).mapToObj(i -> (i % 97 == 0 ? "w" : "q") + i).toList();
    startWriter(output);
    lines.forEach(this::add);

    assertThat(written()).isEqualTo(lines);
  }

  @Test
  void writeTo_failingOutput_countsTheLinesAndContinues() throws IOException {
    OutputStream closed = OutputStream.nullOutputStream();
    closed.close();
    startWriter(closed);
    add("q1", "w2");
    queue.flush(TIMEOUT);
    add("q3");
    queue.flush(TIMEOUT);

    assertThat(queue.droppedQueries()).isEqualTo(2);
    assertThat(queue.droppedOthers()).isEqualTo(1);
    assertThat(reports).isEmpty();
  }
}
