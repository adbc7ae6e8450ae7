package bindery.store.rocks;

import bindery.store.model.StoreDamagedException;
import bindery.store.model.StoreException;
import bindery.store.row.ColumnFamily;
import bindery.util.DaemonThreads;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.rocksdb.AbstractEventListener;
import org.rocksdb.CompactionJobInfo;
import org.rocksdb.RocksDB;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies the input files of each compaction before it starts. If one is damaged, it aborts the
 * compaction, pauses those of the column family, and reports the damage as a failed read does.
 *
 * <p>After a compaction has read a damaged block, RocksDB refuses all writes, and the node must
 * exit even if the quorum needs it. Turning off {@code paranoid_checks} would prevent that, but
 * RocksDB would then also retry a failed flush forever, and open a store that lacks files.
 *
 * <p>RocksDB calls the guard on its compaction thread, possibly before the database has opened.
 * Close it after the database.
 */
final class CompactionGuard extends AbstractEventListener {
  private static final Logger LOG = LoggerFactory.getLogger(CompactionGuard.class);
  private static final Duration WAIT_MAX = Duration.ofSeconds(30);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

  private volatile @Nullable RocksDbHandle opened;

  CompactionGuard() {
    super(EnabledEventCallback.ON_COMPACTION_BEGIN);
  }

  void onOpened(RocksDbHandle database) {
    opened = database;
  }

  @Override
  public void onCompactionBegin(RocksDB db, CompactionJobInfo job) {
    try {
      job.inputFiles().forEach(file -> StoreChecksums.verifyCached(Path.of(file)));
    } catch (StoreDamagedException e) {
      requestAbort(familyOf(job), e);
    } catch (StoreException e) {
      LOG.debug("compacting files that could not be verified: {}", e.getMessage());
    }
  }

  private static ColumnFamily familyOf(CompactionJobInfo job) {
    return Arrays.stream(ColumnFamily.values())
        .filter(family -> Arrays.equals(family.diskName(), job.columnFamilyName()))
        .findAny()
        .orElseThrow();
  }

  // An abort blocks until this compaction has ended, so it needs another thread.
  private void requestAbort(ColumnFamily family, StoreDamagedException damage) {
    await(() -> opened != null);
    RocksDbHandle database = opened;
    if (database != null && database.acquire()) {
      new DaemonThreads("compaction-abort")
          .newThread(() -> abortAndRelease(database, family, damage))
          .start();
      await(() -> database.property(family, "rocksdb.compaction-abort-count") > 0);
    }
  }

  private static void abortAndRelease(
      RocksDbHandle database, ColumnFamily family, StoreDamagedException damage) {
    database.db().abortAllCompactions();
    try {
      database.setCompactionPaused(family, true);
    } catch (StoreException e) {
      damage.addSuppressed(e); // the next compaction of this file is aborted too
    } finally {
      database.db().resumeAllCompactions();
      database.recordDamage(damage);
      database.release();
    }
  }

  // After a timeout the compaction runs, and fails on the damage.
  private static void await(BooleanSupplier condition) {
    long pollsMax = WAIT_MAX.dividedBy(POLL_INTERVAL);
    for (long polls = 0; polls < pollsMax && !condition.getAsBoolean(); polls++) {
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
  }
}
