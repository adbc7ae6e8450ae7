package bindery.raft.storage;

import bindery.store.BindingStore;
import bindery.store.migrate.StoreMigration;
import bindery.store.model.AppliedIndex;
import bindery.store.model.StoreException;
import bindery.store.rocks.StoreOptions;
import bindery.store.tool.OfflineStoreCopier;
import com.google.protobuf.InvalidProtocolBufferException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a {@link StoreMigration} on the copy of an old store, passes it the entries of the Raft log
 * that the store lacks, and logs the progress. One instance converts one store, and blocks.
 */
public final class StoreConversion {
  private static final Logger LOG = LoggerFactory.getLogger(StoreConversion.class);
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(2);

  // The last entry of a finished conversion. The log does not show it, because no entry raised the
  // level, so a second conversion would take the later entries for old ones.
  private static final String END_FILE = "conversion-end";

  private final RaftLogFiles log;
  private final SkippedEntries skipped;
  private final long logEnd;
  private long lastProgressNanos = System.nanoTime();
  private long lastIndex;
  private @Nullable RuntimeException failure;

  private StoreConversion(RaftLogFiles log, long logEnd, SkippedEntries skipped, long level) {
    this.log = log;
    this.skipped = skipped;
    this.logEnd = logEnd;
    LOG.info(
        "event=conversion_started converting a copy of the store from level {} to level {}",
        level,
        BindingStore.LEVEL_MIN);
  }

  /**
   * Creates the converted store of a cluster's only member. It only reads the data directory.
   *
   * @param target must not exist; unusable after a failure
   * @throws IOException if the log lacks an entry, or the disk fails
   * @throws StoreException if the store cannot be read or written
   */
  public static void convertInto(Path target, OldData old) throws IOException {
    Path store = old.directory().resolve("store");
    RaftLogFiles log = old.log();
    log.inspectTail();
    long flushed = BindingStore.readAppliedIndex(store).index();
    if (log.first() > flushed + 1) {
      throw new IOException(
          "the store ends at entry %s, but the Raft log begins at entry %s; restore a backup"
              .formatted(flushed, log.first()));
    }
    long end = Math.min(log.last(), readEnd(old.directory()));
    StoreConversion conversion =
        new StoreConversion(log, end, SkippedEntries.read(old.directory()), old.level());
    conversion.copy(store, target);
    Optional<String> damage = conversion.convert(target);
    // A torn write after the last entry also counts as damage, but was never acknowledged.
    if (conversion.lastIndex < conversion.logEnd) {
      throw new IOException(
          "the Raft log is damaged after entry %s (%s); restore a backup"
              .formatted(conversion.lastIndex, damage.orElse("entries are missing")));
    }
  }

  /** Records that the entries after this store's last one belong to a supported level. */
  public static void recordEnd(Path dataDirectory, Path convertedStore) throws IOException {
    long end = BindingStore.readAppliedIndex(convertedStore).index();
    ChecksummedTextFile.write(dataDirectory.resolve(END_FILE), end + "\n");
  }

  private static long readEnd(Path dataDirectory) throws IOException {
    Path file = dataDirectory.resolve(END_FILE);
    return Files.exists(file)
        ? Long.parseLong(ChecksummedTextFile.read(file).strip())
        : Long.MAX_VALUE;
  }

  /**
   * Converts the copy that a restore or a recovery has made, if it is old. It applies as much of
   * the log as continues the store; the caller reports the rest.
   */
  static void convertIfOld(Path copy, RaftLogFiles log, SkippedEntries skipped) throws IOException {
    long level = OldData.levels(copy, log).getMin();
    if (StoreMigration.isOld(level)) {
      var unused = new StoreConversion(log, log.last(), skipped, level).convert(copy);
    }
  }

  private void copy(Path store, Path target) throws IOException {
    long size = OfflineStoreCopier.sizeBytes(store);
    if (size == 0) {
      BindingStore.open(target, StoreOptions.DEFAULT).close(); // the log has all data
    } else {
      OfflineStoreCopier.copy(store, target, copied -> logProgress("copied byte", copied, size));
    }
  }

  /** Returns the damage at which reading the log has stopped, if any. */
  private Optional<String> convert(Path copy) throws IOException {
    AppliedIndex flushed = BindingStore.readAppliedIndex(copy);
    lastIndex = flushed.index();
    boolean continuesStore =
        log.first() <= lastIndex + 1
            && log.term(lastIndex).orElse(flushed.term()) == flushed.term();
    Optional<String> damage =
        StoreMigration.convert(
            copy, migration -> continuesStore ? replay(migration) : Optional.<String>empty());
    LOG.info("event=conversion_progress the copy is converted, up to log entry {}", lastIndex);
    return damage;
  }

  private Optional<String> replay(StoreMigration migration) {
    Optional<String> damage = log.read(lastIndex + 1, entry -> apply(migration, entry));
    if (failure != null) {
      throw new StoreException(
          "cannot apply Raft log entry %s: %s".formatted(lastIndex + 1, failure.getMessage()),
          failure);
    }
    return damage;
  }

  private void apply(StoreMigration migration, LogEntryProto entry) {
    if (entry.getIndex() > logEnd) {
      return;
    }
    try {
      if (entry.hasStateMachineLogEntry()) {
        migration.apply(
            new AppliedIndex(entry.getTerm(), entry.getIndex()), skipped.command(entry));
      }
      lastIndex = entry.getIndex();
    } catch (InvalidProtocolBufferException e) {
      throw new StoreException("cannot parse Raft log entry " + entry.getIndex(), e);
    } catch (RuntimeException e) {
      // The log's reader would report it as damage, and a recovery would then drop the rest.
      failure = e;
      throw e;
    }
    logProgress("applied log entry", lastIndex, logEnd);
  }

  private void logProgress(String action, long done, long total) {
    if (System.nanoTime() - lastProgressNanos >= PROGRESS_INTERVAL.toNanos()) {
      lastProgressNanos = System.nanoTime();
      LOG.info("event=conversion_progress {} {} of {}", action, done, total);
    }
  }
}
