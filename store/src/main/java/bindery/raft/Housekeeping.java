package bindery.raft;

import bindery.store.BindingStore;
import bindery.store.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The beat by which a replica does its duties: once a second, and more often until it has settled.
 * One thread, which nothing here blocks for long.
 */
final class Housekeeping {
  private static final Logger LOG = LoggerFactory.getLogger(Housekeeping.class);
  private static final long BEAT_MILLIS = 1_000;
  private static final long HURRIED_BEAT_MILLIS = 250;
  private static final long SECOND_NANOS = Duration.ofMillis(900).toNanos(); // by a timer's slack

  private final ReplicaAssembly parts;
  private final Engine engine;
  private final Fatal fatal;
  private final OwnMembership membership;
  private final StepDown stepDown;
  private final StandstillWatch standstill;
  private final RegularBarrier barrier;
  private final Founding founding;
  private final List<Duty> eachSecond;
  private final List<Duty> duties;
  private @Nullable Long lastNanos; // when eachSecond last ran; only the timer's thread uses it
  private volatile boolean isStarted;
  private @Nullable Long stoppedNanos; // since when the engine does not run; the timer's thread

  /** Lists the periodic tasks of an open replica, in the order in which they run. */
  Housekeeping(ReplicaAssembly parts) {
    this.parts = parts;
    engine = parts.engine;
    fatal = parts.fatal;
    ReplicaOptions options = parts.options;
    BindingStore store = parts.store;
    MemberExchange exchange = parts.exchange;
    Path data = parts.folder.path();
    membership = new OwnMembership(parts);
    stepDown = new StepDown(parts.handOver, engine);
    standstill = new StandstillWatch(exchange::heard, options.timing().election());
    barrier = new RegularBarrier(engine, store, parts.barriers);
    founding =
        new Founding(
            store,
            parts.proposals,
            options.seat().cluster(),
            options.initialSettings(),
            () ->
                LevelUpgrade.first(store.levelSupported(), parts.peers.others(), exchange::heard));
    ClockWatch clock = new ClockWatch();
    JobDriver jobs = new JobDriver(store, parts.proposals, engine::isLeaderReady, parts.answers);
    eachSecond =
        List.of(
            exchange::keepUp,
            // Before what may have to wait for that disk.
            new DiskVerdict(data, parts.disk, engine, parts.peers, stepDown, fatal),
            parts.files.engine(),
            membership::note,
            this::clearCheckpointMarker,
            membership::endIfRemoved,
            parts.checkpoints::sweep,
            this::installOverdueCheckpoint,
            () -> parts.catchUp.forgetUnused(store.applied().index()),
            barrier,
            () -> clock.look(parts.clocks, engine.isLeaderReady()),
            this::exitIfStalled,
            this::stepDownIfMembersStall,
            new PartitionTask(engine, parts.peers, parts.connectivity, exchange, stepDown));
    duties =
        List.of(
            membership::follow,
            exchange::introduceAgain,
            this::runEachSecond,
            this::bootstrapIfLeader,
            new RegularSnapshot(options, data, store, parts.checkpoints, parts.machine, engine),
            jobs::beat);
  }

  /** Begins, for as long as the timer runs. */
  void start() {
    isStarted = true;
    schedule(this::goOn, 0);
  }

  private void goOn() {
    try {
      safeBeat();
    } finally {
      boolean isCalm = barrier.hasSucceeded() && stoppedNanos == null;
      schedule(this::goOn, isCalm ? BEAT_MILLIS : HURRIED_BEAT_MILLIS);
    }
  }

  private void schedule(Runnable work, long millis) {
    try {
      var unused = parts.timer.schedule(work, millis, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      LOG.debug("event=housekeeping-over {}", e.toString());
    }
  }

  /**
   * Does at once what is due. Any thread. Before the start nothing is: the engine may lead, and not
   * run yet.
   */
  void beatNow() {
    if (isStarted) {
      schedule(this::safeBeat, 0);
    }
  }

  private void safeBeat() {
    try {
      beat();
    } catch (IOException e) {
      fatal.report("cannot write to the data folder " + parts.folder.path(), e);
    } catch (StoreException e) {
      fatal.report("cannot read the rows in " + parts.folder.store(), e);
    } catch (RuntimeException e) {
      LOG.warn("event=housekeeping-failed {}", e.toString(), e);
    }
  }

  private void beat() throws IOException {
    if (!engine.isRunning()) {
      findOutWhyStopped();
      return;
    }
    stoppedNanos = null;
    for (Duty duty : duties) {
      duty.beat();
    }
  }

  // The leader ends the engine of a member that was removed before anybody says so.
  private void findOutWhyStopped() {
    Long since = stoppedNanos;
    long now = System.nanoTime();
    if (since == null) {
      stoppedNanos = now;
    } else if (now - since > OwnMembership.DISOWNED_FOR.toNanos()) {
      fatal.report("the Raft engine has stopped by itself; its log says why");
    }
    membership.askWhetherRemoved();
  }

  private void runEachSecond() throws IOException {
    long now = System.nanoTime();
    Long last = lastNanos;
    if (last != null && now - last < SECOND_NANOS) {
      return;
    }
    lastNanos = now;
    for (Duty duty : eachSecond) {
      duty.beat();
    }
  }

  private void bootstrapIfLeader() {
    if (engine.isLeaderReady()) {
      founding.ensure();
    }
  }

  /**
   * Clears the marker that says the store came from a checkpoint, once the log holds a committed
   * entry after it. From then on the log contains entries that this node acknowledged, so an empty
   * log at startup means that it was lost.
   */
  private void clearCheckpointMarker() throws IOException {
    long copy = parts.folder.marker().checkpoint();
    TermIndex last = engine.log().getLastEntryTermIndex();
    long committed = engine.log().getLastCommittedIndex();
    if (copy >= 0 && committed > copy && last != null && last.getIndex() >= committed) {
      parts.folder.mark(marker -> marker.checkpoint() == copy ? marker.withCheckpoint(-1) : marker);
    }
  }

  /**
   * Makes Ratis install a fetched checkpoint when the leader does not ask for it.
   *
   * <p>Ratis installs a checkpoint at the leader's next notification, and rejects all log entries
   * until then. If leadership moves during the download to a node that has a longer log, no usable
   * notification follows. This task repeats the notification locally.
   */
  private void installOverdueCheckpoint() {
    OptionalLong index = parts.catchUp.overdueIndex();
    if (index.isEmpty()) {
      return;
    }
    try {
      engine.installFetchedCheckpoint(index.getAsLong());
    } catch (IOException e) {
      // Not an error of the data directory, which would stop the node. The next run retries.
      LOG.debug("event=checkpoint_install_deferred {}", e.toString());
    }
  }

  /**
   * Reports a fatal error if this node applies nothing while others advance, so that it is
   * restarted.
   */
  private void exitIfStalled() {
    long applied = parts.store.applied().index();
    // One that waits to be added stands as long as that takes.
    if (membership.isMember()
        && standstill.isStuck(
            parts.peers.others(), applied, parts.catchUp.isUnderWay(), System.nanoTime())) {
      fatal.report(
          "this node has stood at entry "
              + applied
              + " for two minutes while others went on: it is to be started anew");
    }
  }

  /** Transfers leadership if replication to some members has stalled under this leader. */
  private void stepDownIfMembersStall() {
    if (!engine.isLeaderReady()) {
      standstill.reset();
      return;
    }
    Set<String> stuck =
        standstill.look(
            parts.peers.otherVoters(), engine.log().getLastCommittedIndex(), System.nanoTime());
    if (!stuck.isEmpty()) {
      stepDown.forStuck(stuck);
    }
  }
}
