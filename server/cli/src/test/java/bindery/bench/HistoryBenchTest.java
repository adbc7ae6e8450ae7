package bindery.bench;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.cli.CommandRun;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the history benchmark reports each figure, and never reuses a directory. */
final class HistoryBenchTest {
  @Test
  @Tag("slow")
  void history_inANewDirectory_reportsFeedLookupsAndDisk(@TempDir Path parent) {
    String directory = parent.resolve("stores").toString();

    CommandRun run =
        CommandRun.of("bench", "history", directory, "--clients", "500", "--records", "10010");

    assertThat(run.exit()).as(run.err()).isZero();
    assertThat(run.out())
        .contains("\"what\":\"feed\",\"updates\":2000,", "\"what\":\"lookup\",\"records\":10010,")
        .containsPattern("\"cpu_microseconds_with\":[0-9.]*[1-9]")
        .containsPattern("\"bytes_per_record\":[1-9]");
    assertThat(CommandRun.of("bench", "history", directory).err()).contains("already exists");
  }
}
