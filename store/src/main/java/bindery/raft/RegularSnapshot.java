package bindery.raft;

import bindery.raft.folder.CheckpointSource;
import bindery.store.BindingStore;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The Raft snapshots that are taken when the log has grown or time has passed. */
final class RegularSnapshot implements Duty {
  private static final Logger LOG = LoggerFactory.getLogger(RegularSnapshot.class);
  // How far beyond its usual size the log may grow for the sake of a copy under way, or into which
  // part of the room that is left, if that is more.
  private static final long LOG_GROWTH_MAX = 8;
  private static final long LOG_SHARE_OF_SPACE = 4;

  private final ReplicaOptions options;
  private final Path data;
  private final BindingStore store;
  private final CheckpointSource checkpoints;
  private final BindingStateMachine machine;
  private final Engine engine;
  private long takenNanos = System.nanoTime();
  private volatile boolean isUnderWay; // cleared by the snapshot thread

  /**
   * By the size and the interval of the options.
   *
   * @param checkpoints the copies that members are fetching
   */
  RegularSnapshot(
      ReplicaOptions options,
      Path data,
      BindingStore store,
      CheckpointSource checkpoints,
      BindingStateMachine machine,
      Engine engine) {
    this.options = options;
    this.data = data;
    this.store = store;
    this.checkpoints = checkpoints;
    this.machine = machine;
    this.engine = engine;
  }

  @Override
  public void beat() {
    long now = System.nanoTime();
    boolean grown = machine.octetsSinceFlush() >= options.snapshots().logBytes();
    boolean old = now - takenNanos > options.snapshots().interval().toNanos();
    if (isUnderWay || !(grown || old) || isLogNeeded()) {
      return;
    }
    takenNanos = now;
    if (store.applied().index() <= store.flushed().index()) {
      return;
    }
    isUnderWay = true;
    var unused =
        engine
            .snapshot()
            .whenComplete(
                (index, failure) -> {
                  isUnderWay = false;
                  if (failure != null) {
                    LOG.warn("event=snapshot-failed {}", failure.toString());
                  }
                });
  }

  // Were the log cut while a copy is on its way, what follows the copy could be gone when it
  // arrives, and a member that is behind would fetch copies for ever.
  private boolean isLogNeeded() {
    if (!checkpoints.isNeeded()) {
      return false;
    }
    long most =
        Math.max(
            LOG_GROWTH_MAX * options.snapshots().logBytes(),
            data.toFile().getUsableSpace() / LOG_SHARE_OF_SPACE);
    return machine.octetsSinceFlush() < most;
  }
}
