package bindery.raft;

import bindery.file.Closing;
import bindery.model.DaemonThreads;
import bindery.raft.folder.CheckpointSource;
import bindery.raft.folder.DataFolder;
import bindery.raft.folder.DiskReserve;
import bindery.raft.folder.FolderMarker;
import bindery.raft.folder.KnownMembers;
import bindery.raft.folder.LogReach;
import bindery.raft.folder.LogRetention;
import bindery.store.BindingStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens and connects the components of a replica, and closes them in the reverse order.
 *
 * <p>Only {@link Replica} and the classes that work for it read these fields. Every other component
 * receives what it needs as constructor arguments.
 */
final class ReplicaAssembly {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaAssembly.class);

  /** The longest time that {@link #close} takes. */
  static final Duration CLOSE_MAX = Duration.ofSeconds(15);

  final ReplicaOptions options;
  final Fatal fatal;
  final DataFolder folder;
  final DiskWatch disk;

  /** Completes the futures that callers wait for. */
  final ExecutorService answers;

  /** Has a single thread, so no task may block it for long. */
  final ScheduledThreadPoolExecutor timer;

  final Peers peers;
  final Admission admission;
  final PeerConnectivity connectivity;
  final MemberClocks clocks;
  final MemberExchange exchange;
  final CatchUp catchUp;
  final BindingStore store;
  final CheckpointSource checkpoints;
  final AppliedWaits waits;
  final KeptViews kept;
  final EngineEvents events;
  final LogFiles files;
  final BindingStateMachine machine;
  final Engine engine;
  final Proposals proposals;
  final Barriers barriers;
  final ApplyLagTracker applyLag;
  final HandOver handOver;
  final MemberChanges changes;

  private final OwnProgress progress;
  private final ReturnWatch returns;
  private final Closing closing;

  /**
   * Opens everything and joins the group.
   *
   * @param patience how long a proposal is tried for
   * @param probe how the disk of a folder is tried
   * @param clock this node's wall clock
   * @throws IOException as {@link Replica#start}
   */
  static ReplicaAssembly start(
      ReplicaOptions options,
      Fatal fatal,
      Duration patience,
      Function<Path, DiskProbe> probe,
      InstantSource clock)
      throws IOException {
    Closing closing =
        new Closing((part, e) -> LOG.warn("event=replica-close-failed {}", e.toString(), e));
    try {
      ReplicaAssembly parts = new ReplicaAssembly(options, fatal, patience, probe, clock, closing);
      parts.begin();
      return parts;
    } catch (IOException | RuntimeException e) {
      close(options.seat().node(), fatal, closing);
      throw e;
    }
  }

  private ReplicaAssembly(
      ReplicaOptions options,
      Fatal fatal,
      Duration patience,
      Function<Path, DiskProbe> probe,
      InstantSource clock,
      Closing closing)
      throws IOException {
    this.options = options;
    this.fatal = fatal;
    this.closing = closing;
    ReplicaOptions.Seat seat = options.seat();
    String node = seat.node();

    // The data directory, its disk and the shared threads.
    folder = closing.add(DataFolder.open(seat.data(), seat.cluster(), node));
    checkAlone(folder, seat);
    DiskReserve reserve = new DiskReserve(folder.path());
    reserve.take();
    fatal.before(reserve::giveUp);
    answers = Executors.newSingleThreadExecutor(new DaemonThreads("raft-answer-" + node));
    closing.add(answers::shutdown);
    timer = new ScheduledThreadPoolExecutor(1, new DaemonThreads("raft-timer-" + node));
    timer.setRemoveOnCancelPolicy(true);
    timer.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    Duration election = options.timing().election();
    disk =
        closing.add(
            new DiskWatch(
                probe.apply(folder.tmp()),
                node,
                election,
                options.freeBytesMin(),
                System::nanoTime));
    disk.start();

    // The connections to the other members, which must admit a new data directory.
    peers = closing.add(new Peers(node, seat.members(), options.tls()));
    KnownMembers known = KnownMembers.open(folder.path());
    admission = new Admission(folder, known, peers::isMember);
    connectivity = new PeerConnectivity(peers::otherVoters, System::nanoTime);
    progress = new OwnProgress(options.store().levelSupported(), disk::isUnfit, connectivity);
    clocks = new MemberClocks(clock, System::nanoTime, peers::otherVoters);
    returns = closing.add(new ReturnWatch(node));
    exchange =
        new MemberExchange(
            peers, admission, folder, progress, clocks, returns, connectivity, fatal);
    if (!admission.admitted()) {
      exchange.introduce();
    }

    // The store. If it is missing or older than the log, a checkpoint is fetched first.
    catchUp = closing.add(new CatchUp(folder, peers, admission, System::nanoTime));
    LogRetention retention = LogRetention.atStart(options.snapshots().keptEntries());
    RowsAtStart rows = RowsAtStart.open(folder, options.store(), retention, catchUp);
    store = closing.add(rows.store());
    progress.opened(store, catchUp);
    checkpoints = new CheckpointSource(store, folder.tmp());
    closing.add(checkpoints::close);
    waits = new AppliedWaits(store.applied().index());
    kept = closing.add(new KeptViews(store, waits, timer, KeptViews.KEPT_FOR));

    // The Ratis server and its state machine.
    PromptCommit prompt = new PromptCommit();
    events = new EngineEvents(store, catchUp, known, fatal);
    LeaderClock leaderClock = new LeaderClock(clocks);
    files = LogFiles.open(folder, options.snapshots());
    machine = new BindingStateMachine(rows, waits, kept, files, leaderClock, prompt, fatal, events);
    PeerSecurity security = peers.security();
    PeerService service =
        new PeerService(admission, checkpoints, progress, clocks, security, seat.isJoining());
    engine = Engine.of(options, folder, machine, service, security, prompt);
    closing.add(files.engine()::beat);
    closing.add(engine::close);
    closing.add(files.engine()::beat); // before too, since the engine may hang

    // Proposals and read barriers.
    proposals = closing.add(newProposals(patience));
    closing.add(timer::shutdownNow); // before the proposals that it tries again
    ReadIndexAnswers readIndexes = new ReadIndexAnswers(engine, clocks, leaderClock, prompt);
    Duration timeout = options.timing().barrier();
    ReadIndex readIndex =
        new ReadIndex(admission.identity(), readIndexes, engine, peers, timeout.dividedBy(2));
    barriers = new Barriers(proposals, readIndex, waits, timeout, orHere(answers));
    applyLag = new ApplyLagTracker(this::knownCommitIndex, this::appliedIndex, System::nanoTime);
    long interval = ApplyLagTracker.SAMPLE_INTERVAL.toMillis();
    var unused =
        timer.scheduleWithFixedDelay(applyLag::lag, interval, interval, TimeUnit.MILLISECONDS);

    // Membership changes and leadership transfers.
    handOver = new HandOver(engine, exchange, node, election);
    Membership membership =
        closing.add(new Membership(engine, admission, exchange, handOver, security, node));
    changes = new MemberChanges(engine, peers, admission, membership);
    service.serve(proposals, membership, readIndexes, connectivity);
  }

  private Proposals newProposals(Duration patience) {
    TimedLeadership leadership = new TimedLeadership(engine, clocks);
    // The leader gives up first, so that the proposer learns that overload is the cause.
    Duration waitMax = patience.multipliedBy(4).dividedBy(5);
    LocalLog log = new LocalLog(engine.server(), engine.group());
    return new Proposals(
        new FlowControl(log, leadership, peers, exchange, this::appliedIndex, waitMax, timer),
        leadership,
        peers,
        timer,
        answers,
        patience,
        new CommandLimits(store.levelSupported()));
  }

  private void begin() throws IOException {
    String node = options.seat().node();
    Housekeeping housekeeping = new Housekeeping(this);
    events.concern(proposals, housekeeping);
    engine.start();
    progress.started(engine);
    disk.watch(engine::unforced);
    closing
        .add(new LogReach(folder.path(), node, () -> engine.log().getLastCommittedIndex()))
        .start();
    housekeeping.start();
    returns.start(engine::reconnect);
    closing.add(new LeaderLoss(peers, exchange, engine, progress, node)).start();
  }

  // With empty members beside it, those would elect each other and begin a history of their own.
  private static void checkAlone(DataFolder folder, ReplicaOptions.Seat seat) throws IOException {
    FolderMarker marker = folder.marker();
    boolean isRestored = marker.state() == FolderMarker.State.NEW && marker.checkpoint() >= 0;
    if (isRestored && (seat.members().size() != 1 || seat.isJoining())) {
      throw new IOException(
          "the data folder "
              + folder.path()
              + " was restored from a snapshot and begins a new cluster, alone: start it with "
              + seat.node()
              + " as its only member and without join (given: "
              + seat.members().size()
              + " members, join: "
              + seat.isJoining()
              + "), then add each further node with an empty folder (bindery member add)");
    }
  }

  private long appliedIndex() {
    return store.applied().index();
  }

  private long knownCommitIndex() {
    long own = engine.isRunning() ? engine.log().getLastCommittedIndex() : -1;
    return ApplyLagTracker.commitIndex(
        Math.max(own, barriers.confirmedIndex()),
        peers.others().stream()
            .flatMap(name -> exchange.heard(name).stream())
            .map(MemberExchange.Heard::progress)
            .toList());
  }

  // Whoever waits is told also after the executor has ended.
  private static Executor orHere(Executor answers) {
    return task -> {
      try {
        answers.execute(task);
      } catch (RejectedExecutionException e) {
        task.run();
      }
    };
  }

  /** Closes everything, within 15 s. */
  void close() {
    close(options.seat().node(), fatal, closing);
  }

  // Ratis can hang while it closes, so another thread does the closing. Whatever is still open
  // after
  // the timeout is left as after a crash, which the next start recovers from.
  private static void close(String node, Fatal fatal, Closing closing) {
    fatal.disarm();
    Thread closer = new DaemonThreads("raft-close-" + node).newThread(closing::now);
    closer.start();
    try {
      closer.join(CLOSE_MAX.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    if (closer.isAlive()) {
      LOG.warn(
          "event=replica-close-late {} is not closed after {} s; left as it is",
          node,
          CLOSE_MAX.toSeconds());
    }
  }
}
