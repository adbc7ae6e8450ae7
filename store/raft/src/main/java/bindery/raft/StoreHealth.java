package bindery.raft;

import bindery.peer.v1.NodeReport;
import bindery.peer.v1.ScrubReport;
import bindery.peer.v1.StoreState;
import bindery.raft.model.FatalErrorReporter;
import bindery.raft.storage.StoreRepair;
import bindery.raft.storage.StoreRepair.Fault;
import bindery.store.model.StoreDamagedException;
import java.io.IOException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds what is wrong with this node's store and how far its repair is, for the health checks and
 * the other members. A fault survives a restart. Thread-safe.
 */
public final class StoreHealth {
  private static final Logger LOG = LoggerFactory.getLogger(StoreHealth.class);

  private final StoreRepair files;
  private final FatalErrorReporter fatal;
  private volatile Fault fault = Fault.NONE;
  private volatile RepairPolicy.Action action = RepairPolicy.Action.AWAIT_SCRUB;
  private volatile ScrubReport scrub = ScrubReport.getDefaultInstance();

  StoreHealth(StoreRepair files, FatalErrorReporter fatal) {
    this.files = files;
    this.fatal = fatal;
  }

  /** Reads the fault that the startup has left unrepaired. */
  void load() throws IOException {
    report(files.fault());
  }

  public StoreState state() {
    return fault.state();
  }

  /** Returns true if even a successful read may be wrong. */
  public boolean hasWrongContent() {
    return RepairPolicy.hasWrongContent(state());
  }

  /** Returns the fault and what its repair waits for, if there is a fault. */
  public Optional<String> problem() {
    Fault current = fault;
    return current.state() == StoreState.INTACT
        ? Optional.empty()
        : Optional.of(current.reason() + "; " + action.description());
  }

  void checkContent() {
    if (hasWrongContent()) {
      throw new StoreDamagedException(fault.reason());
    }
  }

  void checkIntact() {
    if (state() != StoreState.INTACT) {
      throw new StoreDamagedException(fault.reason());
    }
  }

  /** Records a fault, unless the known one is at least as bad. May fsync. */
  synchronized void report(Fault found) {
    if (found.isWorseThan(fault)) {
      fault = found;
      LOG.error(
          "event=store_damaged {}; the node replaces its store as soon as that is safe; check the disk",
          found.reason());
      try {
        files.recordFault(found);
      } catch (IOException e) {
        logUnrecorded(e);
      }
    }
  }

  /** Requests a new store at the next start, because this one cannot apply the log. */
  synchronized void onFatalDamage(StoreDamagedException damage) {
    report(Fault.of(damage));
    try {
      files.requestStore();
    } catch (IOException e) {
      logUnrecorded(e);
    }
  }

  private static void logUnrecorded(IOException cause) {
    LOG.warn(
        "event=repair_unrecorded cannot record that the store needs a repair: {}; check the disk",
        cause.toString());
  }

  /** Forgets the fault if it is of the kind that a scrub has disproved. */
  synchronized void clear(StoreState disproved) throws IOException {
    if (state() == disproved && !fatal.isStopping()) {
      files.clearFault();
      fault = Fault.NONE;
      action = RepairPolicy.Action.AWAIT_SCRUB;
      LOG.info("event=store_intact the store has passed a scrub, and needs no repair");
    }
  }

  RepairPolicy.Action action() {
    return action;
  }

  void setAction(RepairPolicy.Action next) {
    action = next;
  }

  /** Returns true from the start of a download until the restart, unless the repair must wait. */
  boolean isRepairing() {
    return action == RepairPolicy.Action.FETCH || action.isLeaving();
  }

  ScrubReport scrub() {
    return scrub;
  }

  void setScrub(ScrubReport latest) {
    scrub = latest;
  }

  NodeReport toReport() {
    return NodeReport.newBuilder()
        .setScrub(scrub)
        .setStore(state())
        .setLeaving(action.isLeaving() || fatal.isStopping())
        .build();
  }
}
