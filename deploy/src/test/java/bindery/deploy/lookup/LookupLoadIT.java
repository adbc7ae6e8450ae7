package bindery.deploy.lookup;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.process.RestartableProcess;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the largest replies on a node with a quarter of the default heap. {@link LookupLoadLong}
 * has the full size.
 */
final class LookupLoadIT {
  private static final LargeCall LIST = new LargeCall.Http("/api/v1/leases" + LargeCall.RELAY_LIST);

  @TempDir private static Path directory = Path.of("");
  @AutoClose private static LookupLoad load;

  @BeforeAll
  static void startAndFeed() throws Exception {
    load = new LookupLoad(directory, RestartableProcess.javaOptions("-Xmx128m"));
    load.feed(1);
  }

  @Test
  void largeCalls_allAtOnce_completeWhileARouterGetsEveryAnswer() throws Exception {
    LookupLoad.Outcome first = load.run(LargeCall.all(), Duration.ofMinutes(5));
    // On an overloaded machine, the last calls can reach the node's limit for waiting.
    LookupLoad.Outcome retried = load.run(first.busy(), Duration.ofMinutes(5));

    assertThat(first.complete() + retried.complete()).isEqualTo(LargeCall.all().size());
  }

  @Test
  void stalledReaders_blockNoLookupOfOneAddress_andFreeTheirMemoryWhenTheyLeave() throws Exception {
    AutoCloseable stalled = load.stall(Collections.nCopies(80, LIST));
    try (stalled) {
      load.node().awaitLog(log -> assertThat(log).contains("outcome=busy"));
      load.assertOneAddressIsAnswered();
    }
    load.node()
        .awaitLog(
            log ->
                assertThat(count("event=lookup ", log))
                    .isEqualTo(count("event=lookup_started ", log)));

    JsonNode reply = load.get(LIST.name());
    assertThat(reply.get("leases").size()).isEqualTo(LookupLoad.LINES);
    assertThat(reply.get("truncated").asBoolean()).isFalse();
  }

  @Test
  void largestHistory_asASpreadsheet_hasEveryRow() throws IOException {
    JsonNode reply = load.get("/lookup/history-spreadsheet?address=" + LargeCall.POOL);
    Path file = Files.write(directory.resolve("history.xlsx"), reply.get("file").binaryValue());

    try (ZipFile zip = new ZipFile(file.toFile())) {
      byte[] sheet = zip.getInputStream(zip.getEntry("xl/worksheets/sheet1.xml")).readAllBytes();
      assertThat(count(">router-", new String(sheet, StandardCharsets.UTF_8)))
          .isEqualTo(LookupLoad.LINES);
    }
  }

  private static int count(String word, String text) {
    return text.split(word, -1).length - 1;
  }
}
