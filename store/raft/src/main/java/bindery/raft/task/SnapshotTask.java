package bindery.raft.task;

import bindery.raft.model.PeriodicTask;
import bindery.raft.model.ReplicaOptions;
import bindery.raft.ratis.BindingStateMachine;
import bindery.raft.ratis.RatisServer;
import bindery.store.BindingStore;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Triggers a Raft snapshot after the configured log growth or interval. */
public final class SnapshotTask implements PeriodicTask {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotTask.class);
  // During a checkpoint transfer the log may grow to this multiple of its usual size, or to this
  // fraction of the free space if that is more.
  private static final long LOG_GROWTH_MAX = 8;
  private static final long LOG_SHARE_OF_SPACE = 4;

  private final ReplicaOptions options;
  private final Path dataDirectory;
  private final BindingStore store;
  private final BooleanSupplier isTransferring;
  private final BindingStateMachine stateMachine;
  private final RatisServer ratis;
  private long lastSnapshotNanos = System.nanoTime();
  private volatile boolean isInProgress; // cleared by the snapshot thread

  public SnapshotTask(
      ReplicaOptions options,
      Path dataDirectory,
      BindingStore store,
      BooleanSupplier isTransferring,
      BindingStateMachine stateMachine,
      RatisServer ratis) {
    this.options = options;
    this.dataDirectory = dataDirectory;
    this.store = store;
    this.isTransferring = isTransferring;
    this.stateMachine = stateMachine;
    this.ratis = ratis;
  }

  @Override
  public void run() {
    long now = System.nanoTime();
    boolean isSizeReached = stateMachine.bytesSinceFlush() >= options.snapshots().logBytes();
    boolean isIntervalOver = now - lastSnapshotNanos > options.snapshots().interval().toNanos();
    if (isInProgress || !(isSizeReached || isIntervalOver) || isLogNeeded()) {
      return;
    }
    lastSnapshotNanos = now;
    if (store.applied().index() <= store.flushed().index()) {
      return;
    }
    isInProgress = true;
    var unused =
        ratis
            .snapshot()
            .whenComplete(
                (index, failure) -> {
                  isInProgress = false;
                  if (failure != null) {
                    LOG.warn(
                        "event=snapshot-failed cannot take a Raft snapshot: {}; the node"
                            + " retries later, and the Raft log grows until then; check the disk",
                        failure.toString());
                  }
                });
  }

  // Purging during a checkpoint transfer could delete the entries that follow the checkpoint, and a
  // lagging member would fetch checkpoints forever.
  private boolean isLogNeeded() {
    if (!isTransferring.getAsBoolean()) {
      return false;
    }
    long limit =
        Math.max(
            LOG_GROWTH_MAX * options.snapshots().logBytes(),
            dataDirectory.toFile().getUsableSpace() / LOG_SHARE_OF_SPACE);
    return stateMachine.bytesSinceFlush() < limit;
  }
}
