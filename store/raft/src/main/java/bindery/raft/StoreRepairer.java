package bindery.raft;

import bindery.base.DurableFiles;
import bindery.peer.v1.NodeReport;
import bindery.peer.v1.ScrubReport;
import bindery.peer.v1.StoreState;
import bindery.raft.RepairPolicy.Action;
import bindery.raft.RepairPolicy.Report;
import bindery.raft.checkpoint.CheckpointFetcher;
import bindery.raft.member.LocalProgress;
import bindery.raft.model.FatalErrorReporter;
import bindery.raft.peer.PeerHeartbeats;
import bindery.raft.peer.Peers;
import bindery.raft.ratis.RatisServer;
import bindery.raft.storage.StoreRepair;
import bindery.raft.task.DiskMonitor;
import bindery.store.BindingStore;
import bindery.store.model.AppliedIndex;
import bindery.util.Backoff;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the steps of {@link RepairPolicy}: fetches a copy of another member's store while
 * this node keeps running, and then exits so that the next start installs it. Confined to the
 * scrub's thread.
 */
final class StoreRepairer {
  private static final Logger LOG = LoggerFactory.getLogger(StoreRepairer.class);
  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(2);
  // Each attempt makes the source read its whole store.
  private static final Duration BACKOFF_MIN = Duration.ofSeconds(5);
  private static final Duration BACKOFF_MAX = Duration.ofMinutes(10);
  // The log and the store keep growing during a download, and a full disk stops the node.
  private static final long RESERVED_BYTES_MIN = 32L << 20;

  private final RatisServer ratis;
  private final Peers peers;
  private final PeerHeartbeats heartbeats;
  private final LocalProgress progress;
  private final BindingStore store;
  private final DiskMonitor diskMonitor;
  private final CheckpointFetcher fetcher;
  private final FatalErrorReporter fatal;
  private final StoreHealth health;
  private final StoreRepair files;
  private final long reservedBytes;
  private @Nullable AppliedIndex copy;
  private Duration backoff = BACKOFF_MIN;
  private long fetchDueNanos = System.nanoTime();

  /** Creates a repairer that leaves at least {@code freeBytesMin} of the disk free. */
  StoreRepairer(
      RatisServer ratis,
      Peers peers,
      PeerHeartbeats heartbeats,
      LocalProgress progress,
      BindingStore store,
      DiskMonitor diskMonitor,
      CheckpointFetcher fetcher,
      FatalErrorReporter fatal,
      StoreHealth health,
      StoreRepair files,
      long freeBytesMin) {
    this.ratis = ratis;
    this.peers = peers;
    this.heartbeats = heartbeats;
    this.progress = progress;
    this.store = store;
    this.diskMonitor = diskMonitor;
    this.fetcher = fetcher;
    this.fatal = fatal;
    this.health = health;
    this.files = files;
    reservedBytes = Math.max(RESERVED_BYTES_MIN, freeBytesMin);
  }

  /** Takes the next step, if the store needs a repair. Blocks during a download. */
  void step() throws IOException, InterruptedException, ExecutionException {
    boolean isIntact = health.state() == StoreState.INTACT;
    if (copy != null && (isIntact || copy.index() < neededIndex())) {
      copy = null;
      DurableFiles.delete(files.copy());
    }
    if (isIntact) {
      return;
    }
    RepairPolicy.Disk disk =
        new RepairPolicy.Disk(
            copy != null,
            CheckpointFetcher.fits(store.sizeBytes(), diskMonitor.usableBytes() - reservedBytes),
            files.isRepeated());
    Report self =
        toReport(peers.self(), new PeerHeartbeats.Reply(System.nanoTime(), progress.get()));
    List<Report> others = new ArrayList<>();
    heartbeats
        .poll(peers.others(), REPLY_TIMEOUT)
        .get()
        .forEach((name, reply) -> others.add(toReport(name, reply)));

    Action previous = health.action();
    Action action = RepairPolicy.decide(self, disk, others, peers.majority());
    health.setAction(action);
    if (action == Action.FETCH) {
      fetch(RepairPolicy.sources(self, others));
    } else if (action == Action.RESTART && !fatal.isStopping()) {
      files.requestStore();
      fatal.report(health.problem().orElseThrow());
    } else if (action != previous && !action.isLeaving()) {
      LOG.warn("event=repair_postponed {}", action.description());
    }
  }

  /** Returns true if the next steps should not wait for a scrub. */
  boolean isAboutToRestart() {
    return copy != null && health.isRepairing();
  }

  /** Returns the lowest applied index that a copy needs to leave no gap before this node's log. */
  private long neededIndex() {
    return health.state() == StoreState.DIVERGED ? 0 : ratis.log().getStartIndex() - 1;
  }

  private Report toReport(String name, PeerHeartbeats.Reply reply) {
    NodeReport report = reply.progress().getReport();
    ScrubReport scrub = report.getScrub();
    // A diverged node's commit index belongs to another log.
    long committed =
        health.state() == StoreState.DIVERGED ? 0 : ratis.log().getLastCommittedIndex();
    return new Report(
        name,
        peers.otherVoters().contains(name),
        report.getStore(),
        scrub.getToken() == health.scrub().getToken()
            ? HexFormat.of().formatHex(scrub.getHash().toByteArray())
            : "",
        report.getReady() && reply.isFitToLead(committed),
        report.getLeaving(),
        Set.copyOf(reply.progress().getConnectedVotersList()));
  }

  private void fetch(List<String> sources) {
    if (System.nanoTime() - fetchDueNanos < 0) {
      return;
    }
    try {
      copy = fetcher.fetchTo(files.copy(), sources, neededIndex(), reservedBytes);
    } catch (IOException e) {
      LOG.warn("event=repair_postponed {}; retrying in {} s", e.getMessage(), backoff.toSeconds());
    }
    fetchDueNanos = System.nanoTime() + backoff.toNanos();
    backoff = Backoff.longer(backoff, BACKOFF_MAX);
  }
}
