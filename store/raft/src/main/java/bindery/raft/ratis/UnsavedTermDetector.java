package bindery.raft.ratis;

import bindery.base.FileShortage;
import bindery.raft.model.FatalErrorReporter;
import bindery.raft.model.PeriodicTask;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer;

/**
 * Stops the node if Ratis has failed to save its term in {@code raft-meta} (RATIS-2645). Ratis does
 * not retry. A candidate then starts no further election, and a follower continues in a term that a
 * restart would forget.
 *
 * <p>A write that is still in progress is no failure, however slow the disk is. Not thread-safe.
 */
public final class UnsavedTermDetector implements PeriodicTask {
  /** Leaves time for the report of a full disk, and for a later term to be saved. */
  static final Duration LAG_MAX = Duration.ofSeconds(5);

  private static final String WRITER_CLASS =
      "org.apache.ratis.server.storage.RaftStorageMetadataFileImpl";

  private final Supplier<RaftServer.Division> division;
  private final Path file;
  private final FatalErrorReporter fatal;
  private final LongSupplier nanoTime;
  private long awaitedTerm;
  private long awaitedSinceNanos;

  public UnsavedTermDetector(
      Supplier<RaftServer.Division> division,
      Path logDirectory,
      FatalErrorReporter fatal,
      LongSupplier nanoTime) {
    this.division = division;
    this.file = logDirectory.resolve("raft-meta");
    this.fatal = fatal;
    this.nanoTime = nanoTime;
  }

  @Override
  public void run() throws IOException {
    long now = nanoTime.getAsLong();
    if (savedTerm() >= awaitedTerm) {
      awaitedTerm = division.get().getInfo().getCurrentTerm();
      awaitedSinceNanos = now;
    } else if (now - awaitedSinceNanos >= LAG_MAX.toNanos()
        && !isOutOfFiles()
        && !isWriteInProgress()
        && savedTerm() < awaitedTerm) { // the write may have just ended
      fatal.report(
          String.format(
              "cannot save Raft term %d in %s; see the earlier log messages for the cause, and"
                  + " check whether the disk is full or failing",
              awaitedTerm, file));
    }
  }

  // Ratis answers from memory, with the last value that it has written successfully.
  private long savedTerm() throws IOException {
    return division.get().getRaftStorage().getMetadataFile().getMetadata().getTerm();
  }

  // DiskMonitor reports this cause, with its remedy.
  private boolean isOutOfFiles() {
    try {
      FileChannel.open(file).close();
      return false;
    } catch (IOException e) {
      return FileShortage.isCauseOf(e);
    }
  }

  // Ratis records neither the start nor the failure of a write, and a candidate writes without the
  // server's lock. Only the stacks show the difference.
  private static boolean isWriteInProgress() {
    return Thread.getAllStackTraces().values().stream()
        .flatMap(Arrays::stream)
        .anyMatch(frame -> frame.getClassName().equals(WRITER_CLASS));
  }
}
