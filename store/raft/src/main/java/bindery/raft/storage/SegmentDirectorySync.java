package bindery.raft.storage;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.statemachine.StateMachine;
import org.jspecify.annotations.Nullable;

/**
 * Fsyncs the log directory when Ratis creates a segment, before any entry in it counts as durable.
 * Ratis fsyncs only file contents, so a power cut could lose a whole segment of acknowledged
 * entries.
 *
 * <p>Ratis calls {@link #flush} on its log writer thread before it fsyncs the file, and requires
 * both to succeed.
 */
public final class SegmentDirectorySync implements StateMachine.DataApi {
  private static final String OPEN_PREFIX = "log_inprogress_";

  private final Path directory;
  private final DirectorySyncer syncer;

  // Confined to the log writer thread.
  private @Nullable Path syncedSegment;
  // The segment that Ratis creates after a truncation. It may replace a file of the same name.
  private volatile @Nullable Path recreatedSegment;

  public interface DirectorySyncer {
    void sync(Path directory) throws IOException;
  }

  public SegmentDirectorySync(Path directory, DirectorySyncer syncer) {
    this.directory = directory;
    this.syncer = syncer;
  }

  @Override
  public CompletableFuture<Void> flush(long index) {
    try {
      Path synced = syncedSegment;
      if (synced == null || synced.equals(recreatedSegment) || !Files.exists(synced)) {
        Path open = findOpenSegment();
        syncer.sync(directory);
        syncedSegment = open;
      }
      return CompletableFuture.completedFuture(null);
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  @Override
  public CompletableFuture<Void> truncate(long index) {
    recreatedSegment = directory.resolve(OPEN_PREFIX + index);
    return CompletableFuture.completedFuture(null);
  }

  private @Nullable Path findOpenSegment() throws IOException {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, OPEN_PREFIX + "*")) {
      for (Path file : files) {
        return file;
      }
      return null;
    }
  }
}
