package bindery.raft;

import bindery.base.BackgroundRunner;
import bindery.base.Quorum;
import bindery.peer.v1.NodeReport;
import bindery.peer.v1.ScrubReport;
import bindery.peer.v1.StoreState;
import bindery.raft.model.PinnedRevision;
import bindery.raft.model.ReplicaStatus;
import bindery.raft.model.ReplicaStatus.MemberStatus;
import bindery.raft.storage.StoreRepair.Fault;
import bindery.store.StoreView;
import bindery.store.model.StoreDamagedException;
import bindery.store.tool.StoreDigest;
import bindery.util.Backoff;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds damage in the store before a query does. Each scrub verifies all checksums, and hashes the
 * same revision as the other members. It runs on its own thread, for at most a tenth of the time.
 *
 * <p>The first node that is due pins a revision, and the others join when they see its report. A
 * node with a faulty store starts a scrub at once, to learn which store it may copy. Between
 * scrubs, the thread runs the {@link StoreRepairer}.
 */
public final class StoreScrubber implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(StoreScrubber.class);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
  // Restarts must not postpone the scrub forever, and right after an outage the node has other
  // work.
  private static final Duration FIRST_DELAY_MAX = Duration.ofHours(1);
  private static final Duration BACKOFF_MIN = Duration.ofSeconds(10);
  private static final int REST_FACTOR = 9;
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

  private final Replica replica;
  private final Duration interval;
  private final BackgroundRunner runner = new BackgroundRunner("store-scrub", this::logFailure);
  private final StoreHealth health;
  private final StoreRepairer repairer;
  private volatile boolean isMismatched;
  private volatile long scrubbedSeconds;
  private volatile long comparedSeconds;
  // Used only by the thread.
  private long dueNanos;
  private long workStartNanos;
  private long comparedToken;
  private long retryNanos = System.nanoTime();
  private Duration backoff = BACKOFF_MIN;
  // The store's state at the end of the latest scrub.
  private StoreState scrubbedState = StoreState.INTACT;
  // Whether a successful scrub may clear the DAMAGED state. True if a scrub found the damage, or if
  // it was recorded before this start. Damage that another read found may be in a row that scrubs
  // do not decode.
  private boolean canDisproveDamage;

  private StoreScrubber(Replica replica, Duration interval) {
    this.replica = replica;
    this.interval = interval;
    health = replica.storeHealth();
    repairer = replica.parts().newRepairer();
    canDisproveDamage = health.state() == StoreState.DAMAGED;
    dueNanos = System.nanoTime() + Math.min(interval.toNanos(), FIRST_DELAY_MAX.toNanos());
  }

  /** Starts scrubbing. Close the scrubber before the replica. */
  public static StoreScrubber start(Replica replica, Duration interval) {
    StoreScrubber scrubber = new StoreScrubber(replica, interval);
    scrubber.runner.repeat("store-scrub", POLL_INTERVAL, POLL_INTERVAL, scrubber::run);
    return scrubber;
  }

  /** Returns when the store last passed a scrub, in seconds since 1970; or 0. */
  public long scrubbedSeconds() {
    return scrubbedSeconds;
  }

  /** Returns when the hash was last compared with another, in seconds since 1970; or 0. */
  public long comparedSeconds() {
    return comparedSeconds;
  }

  public boolean isMismatched() {
    return isMismatched;
  }

  /** Returns a sentence about a fault that is not repaired yet, if there is one. */
  public Optional<String> problem() {
    Optional<String> own = health.problem();
    return own.isEmpty() && isMismatched
        ? Optional.of("the members' stores differed in the last scrub; run bindery hash")
        : own;
  }

  private void run() throws ExecutionException, InterruptedException, IOException {
    try {
      poll();
    } catch (ExecutionException | IOException | RuntimeException | Error e) {
      // Withdraw any announcement that this node will restart. It would block other members'
      // repairs.
      health.setAction(RepairPolicy.Action.AWAIT_SCRUB);
      throw e;
    }
  }

  private void logFailure(String summary, Throwable failure) {
    if (!replica.parts().fatal.isStopping()) {
      // A lost quorum or a failing disk needs no stack trace.
      boolean isExpected = failure instanceof ExecutionException || failure instanceof IOException;
      LOG.error(
          "event=scrub_failed {}; the scrub is repeated later; check the disk and the quorum",
          summary,
          isExpected ? null : failure);
    }
  }

  private void poll() throws ExecutionException, InterruptedException, IOException {
    replica.store().pollDamage().ifPresent(replica::reportCorruption);
    compare(replica.status().members());
    // First, so that a complete scrub is used before the next one begins.
    if (health.state() != StoreState.DAMAGED || scrubbedState == StoreState.DAMAGED) {
      repairer.step();
    }
    if (health.state() != StoreState.DIVERGED && !repairer.isAboutToRestart()) {
      scrubIfDue(replica.status());
    }
  }

  private void scrubIfDue(ReplicaStatus status)
      throws ExecutionException, InterruptedException, IOException {
    ScrubReport newest =
        status.members().stream()
            .map(StoreScrubber::scrubOf)
            .max(Comparator.comparingLong(ScrubReport::getRevision))
            .orElseThrow();
    PinnedRevision offered = new PinnedRevision(newest.getToken(), newest.getRevision());
    long now = System.nanoTime();
    if (newest.getRevision() > health.scrub().getRevision()
        && replica.pinnedView(offered).isPresent()) {
      scrub(offered);
    } else if (!status.leader().isEmpty()
        && now - retryNanos >= 0
        && (now - dueNanos >= 0 || isNeededForRepair(status))) {
      postponeRetry();
      backoff = Backoff.longer(backoff, FIRST_DELAY_MAX);
      PinnedRevision pinned = replica.pinRevision().get();
      replica.awaitApplied(pinned.revision(), Duration.ofMinutes(1)).get();
      scrub(pinned);
    }
  }

  // A repair needs a new scrub if none has run since the fault was found, or if a member's hash is
  // missing, as after its downtime. In the second case, wait until no member is still hashing.
  private boolean isNeededForRepair(ReplicaStatus status) {
    return health.state() != StoreState.INTACT
        && (scrubbedState == StoreState.INTACT
            || (health.action() == RepairPolicy.Action.AWAIT_SCRUB
                && status.members().stream().noneMatch(StoreScrubber::isHashing)));
  }

  private static boolean isHashing(MemberStatus member) {
    return member.lastSeenMillis() <= BACKOFF_MIN.toMillis()
        && storeOf(member) == StoreState.INTACT
        && scrubOf(member).getToken() != 0
        && scrubOf(member).getHash().isEmpty();
  }

  private void postponeRetry() {
    retryNanos = System.nanoTime() + Math.min(backoff.toNanos(), interval.toNanos());
  }

  private static StoreState storeOf(MemberStatus member) {
    return member.report().map(NodeReport::getStore).orElse(StoreState.INTACT);
  }

  private static ScrubReport scrubOf(MemberStatus member) {
    return member.report().map(NodeReport::getScrub).orElse(ScrubReport.getDefaultInstance());
  }

  private void scrub(PinnedRevision pinned) throws IOException {
    StoreView view = replica.pinnedView(pinned).orElse(null);
    if (view == null) {
      return; // other members have pinned newer revisions, and the next poll joins them
    }
    ScrubReport.Builder report =
        ScrubReport.newBuilder().setToken(pinned.token()).setRevision(pinned.revision());
    health.setScrub(report.build());
    long startNanos = System.nanoTime();
    // If this scrub fails, another one is due after the backoff.
    dueNanos = startNanos;
    postponeRetry();
    workStartNanos = startNanos;
    boolean isHashed =
        passes(
            () ->
                report.setHash(
                    ByteString.copyFrom(
                        StoreDigest.read(view, this::restAndCheckClosed).hash().toArray())));
    boolean isVerified = passes(() -> replica.store().scrub(this::restAndCheckClosed));
    long nanos = System.nanoTime() - startNanos;
    if (isHashed && isVerified) {
      if (canDisproveDamage) {
        health.clear(StoreState.DAMAGED);
        canDisproveDamage = false;
      }
      scrubbedSeconds = System.currentTimeMillis() / 1_000;
      LOG.info(
          "event=scrub_done revision={} seconds={} the store's checksums are right",
          pinned.revision(),
          TimeUnit.NANOSECONDS.toSeconds(nanos));
    }
    health.setScrub(report.build());
    scrubbedState = health.state();
    dueNanos = System.nanoTime() + interval.toNanos();
    if (scrubbedState == StoreState.INTACT) {
      backoff = BACKOFF_MIN;
      retryNanos = System.nanoTime();
    } else {
      postponeRetry();
    }
    repairMetadataFiles();
  }

  // Only a start reads these files, and it fails without them. Their content is still in memory.
  private void repairMetadataFiles() throws IOException {
    ReplicaAssembly parts = replica.parts();
    parts.directory.repairMarker(StoreScrubber::logRewritten);
    parts.knownMembers.repair(StoreScrubber::logRewritten);
    parts.files.skipped().repair(parts.directory.path(), StoreScrubber::logRewritten);
    parts.files.metadataRepair().repair(parts.ratis.division(), StoreScrubber::logRewritten);
    parts.store.repairPointer(StoreScrubber::logRewritten);
  }

  private static void logRewritten(Path file) {
    LOG.warn(
        "event=metadata_file_rewritten {} was damaged or missing, and is written again; nothing was lost; check the disk",
        file);
  }

  private boolean passes(Runnable check) {
    try {
      check.run();
      return true;
    } catch (StoreDamagedException e) {
      health.report(Fault.of(e));
      canDisproveDamage = true;
      return false;
    }
  }

  private boolean restAndCheckClosed() {
    LockSupport.parkNanos(REST_FACTOR * (System.nanoTime() - workStartNanos));
    workStartNanos = System.nanoTime();
    return runner.isClosed();
  }

  private void compare(List<MemberStatus> members) throws IOException {
    ScrubReport own = health.scrub();
    List<MemberStatus> voters =
        members.stream().filter(member -> !member.member().isLearner()).toList();
    List<MemberStatus> hashed =
        voters.stream()
            .filter(
                voter ->
                    scrubOf(voter).getToken() == own.getToken()
                        && !scrubOf(voter).getHash().isEmpty())
            .toList();
    if (own.getHash().isEmpty() || hashed.stream().allMatch(MemberStatus::self)) {
      return;
    }
    if (comparedToken != own.getToken()) {
      comparedToken = own.getToken();
      comparedSeconds = System.currentTimeMillis() / 1_000;
    }
    List<ByteString> hashes = hashed.stream().map(voter -> scrubOf(voter).getHash()).toList();
    isMismatched = !hashes.stream().allMatch(own.getHash()::equals);
    ByteString agreed =
        hashes.stream()
            .filter(hash -> Collections.frequency(hashes, hash) >= Quorum.of(voters.size()))
            .findAny()
            .orElse(null);
    if (own.getHash().equals(agreed)) {
      health.clear(StoreState.DIFFERING);
    } else if (agreed != null) {
      health.report(
          new Fault(
              StoreState.DIFFERING,
              "the store's content at revision "
                  + own.getRevision()
                  + " differs from that of the majority"));
    }
  }

  @Override
  public void close() {
    runner.close();
    try {
      var unused = runner.awaitTermination(STOP_TIMEOUT);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
