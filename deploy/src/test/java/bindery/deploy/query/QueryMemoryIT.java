package bindery.deploy.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.PackagedProgram;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that {@code bindery query} handles answers larger than its heap. Any structure that grows
 * with the answer would exhaust the heap. Use {@code -Dquery.leases=10000000} for larger answers.
 */
final class QueryMemoryIT {
  private static final long LEASES = Long.getLong("query.leases", 400_000);
  private static final long MAX_DISK_LEASES = 2_000_000; // 700 MB of files
  private static final int DISK_LEASES_DIVISOR = 2;
  private static final long TIMEOUT_MINUTES = 20;

  @TempDir private static Path directory = Path.of("");

  private static PackagedProgram program;

  @BeforeAll
  static void unpack() throws Exception {
    program = PackagedProgram.unpack(directory);
  }

  /** Starts a query for all bindings of one relay. */
  private static Process startQuery(String heap, String servers, String... options)
      throws IOException {
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "query",
                "relay",
                "0003000102005e1000aa",
                "--duid",
                "000300010a0b",
                "--server",
                servers));
    arguments.addAll(List.of(options));
    ProcessBuilder builder =
        new ProcessBuilder(program.commandLine(arguments.toArray(String[]::new)))
            .redirectErrorStream(true);
    builder.environment().put("BINDERY_JAVA_OPTS", heap);
    builder.environment().put("TMPDIR", directory.toString());
    return builder.start();
  }

  private static String awaitOutput(Process process) throws IOException, InterruptedException {
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor(TIMEOUT_MINUTES, TimeUnit.MINUTES)).isTrue();
    assertThat(process.exitValue()).as(output).isZero();
    return output;
  }

  @Test
  void stream_largerThanHeap_isWrittenLineByLine() throws Exception {
    try (FakeLeasequeryServer server = FakeLeasequeryServer.start(LEASES)) {
      Process process = startQuery("-Xmx20m", server.address(), "-o", "json");
      long lines = 0;
      try (InputStream out = process.getInputStream()) {
        byte[] buffer = new byte[64 * 1_024];
        for (int count = out.read(buffer); count >= 0; count = out.read(buffer)) {
          for (int i = 0; i < count; i++) {
            if (buffer[i] == '\n') {
              lines++;
            }
          }
        }
      }
      assertThat(process.waitFor(TIMEOUT_MINUTES, TimeUnit.MINUTES)).isTrue();
      assertThat(process.exitValue()).isZero();
      assertThat(lines).isEqualTo(LEASES + 1); // plus the summary line
    }
  }

  @Test
  void stream_outputNotRead_appliesBackpressure() throws Exception {
    try (FakeLeasequeryServer server = FakeLeasequeryServer.start(LEASES)) {
      Process process = startQuery("-Xmx20m", server.address(), "-o", "json");
      AtomicLong before = new AtomicLong(-1);
      await()
          .atMost(Duration.ofSeconds(60))
          .pollInterval(Duration.ofSeconds(1))
          .until(
              () ->
                  server.sentCount() > 0
                      && server.sentCount() == before.getAndSet(server.sentCount()));
      assertThat(server.sentCount()).isLessThan(LEASES * 3 / 4); // blocked by full buffers

      assertThat(awaitOutput(process).lines().count()).isEqualTo(LEASES + 1);
    }
  }

  @Test
  void merge_largerThanHeap_spillsToDisk() throws Exception {
    long leases = Math.min(LEASES / DISK_LEASES_DIVISOR, MAX_DISK_LEASES);
    try (FakeLeasequeryServer first = FakeLeasequeryServer.start(leases);
        FakeLeasequeryServer second = FakeLeasequeryServer.start(leases)) {
      String servers = first.address() + "," + second.address();

      String merged = awaitOutput(startQuery("-Xmx96m", servers, "--all", "--count"));
      String compared = awaitOutput(startQuery("-Xmx96m", servers, "--diff", "--slack", "10m"));

      assertThat(merged).contains("prefixes " + leases);
      assertThat(compared).contains(leases + " leases compared, 0 differ");
    }
  }
}
