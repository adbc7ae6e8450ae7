package bindery.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Uses a log of five segments, each with 10 entries and 1,000 bytes. */
final class LogRetentionTest {
  private static final long END = 49;

  private final Path directory;

  LogRetentionTest(@TempDir Path directory) throws IOException {
    this.directory = directory;
    for (int first = 0; first < END; first += 10) {
      Files.write(directory.resolve("log_" + first + "-" + (first + 9)), new byte[1000]);
    }
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "below both limits,         41, 4001, 49, -1",
    "entries reached exactly,   20, 9000, 49, 29",
    "one entry more,            21, 9000, 49, 19",
    "bytes reached exactly,     99, 2000, 49, 29",
    "one byte more,             99, 2001, 49, 19",
    "unflushed entries,          1,    1, 25, 19",
    "the flushed entry,          1,    1, 29, 19",
    "the entry before it,        1,    1, 30, 19",
    "two entries before it,      1,    1, 31, 29",
    "nothing flushed,            1,    1, -1, -1",
  })
  void lastDeletable_keepsUpToTheFirstLimitAndAllThatIsUnflushed(
      String name, int entries, long bytes, long flushed, long expected) throws IOException {
    RaftLogFiles log = RaftLogFiles.scan(directory);
    assertThat(log.lastDeletable(new LogRetention(entries, bytes), flushed, END))
        .as(name)
        .isEqualTo(expected);
  }

  @Test
  void deleteOldSegments_afterAPowerCutLeftAGap_closesIt() throws IOException {
    Files.delete(directory.resolve("log_20-29"));
    RaftLogFiles log = RaftLogFiles.scan(directory);
    log.deleteOldSegments(new LogRetention(99, 2000), END);
    assertThat(names()).containsExactly("log_30-39", "log_40-49");
    assertThat(log.first()).isEqualTo(30);
  }

  private List<String> names() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }
}
