package bindery.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the log directory is fsynced before entries in a new segment count as durable. */
class SegmentDirectorySyncTest {
  private final Path directory;
  private final List<Path> synced = new ArrayList<>();
  private final SegmentDirectorySync sync;

  SegmentDirectorySyncTest(@TempDir Path directory) {
    this.directory = directory;
    sync = new SegmentDirectorySync(directory, synced::add);
  }

  private Path createSegment(long first) throws IOException {
    return Files.createFile(directory.resolve("log_inprogress_" + first));
  }

  private void roll(long first, long last) throws IOException {
    Files.move(
        directory.resolve("log_inprogress_" + first),
        directory.resolve("log_" + first + "-" + last));
  }

  @Test
  void flush_eachNewSegment_syncsDirectoryOnce() throws IOException {
    var unused = createSegment(0);
    sync.flush(3).join();
    sync.flush(5).join();
    assertThat(synced).containsExactly(directory);

    roll(0, 5);
    unused = createSegment(6);
    sync.flush(6).join();
    sync.flush(9).join();
    assertThat(synced).hasSize(2);
  }

  @Test
  void flush_segmentRecreatedAfterTruncation_syncsDirectory() throws IOException {
    Path truncated = createSegment(6);
    sync.flush(9).join();
    sync.truncate(6).join();
    Files.delete(truncated);
    var unused = createSegment(6);
    sync.flush(6).join();
    assertThat(synced).hasSize(2);
  }

  @Test
  void flush_directorySyncFails_fails() throws IOException {
    SegmentDirectorySync failing =
        new SegmentDirectorySync(
            directory,
            path -> {
              throw new IOException("no disk");
            });
    var unused = createSegment(0);
    CompletableFuture<Void> flushed = failing.flush(1);
    assertThat(flushed).isCompletedExceptionally();
  }
}
