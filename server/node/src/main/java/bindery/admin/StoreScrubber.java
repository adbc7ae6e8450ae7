package bindery.admin;

import bindery.base.DaemonThreads;
import bindery.metric.CallbackMetrics;
import bindery.peer.v1.NodeReport;
import bindery.peer.v1.ScrubReport;
import bindery.raft.Replica;
import bindery.raft.model.PinnedRevision;
import bindery.raft.model.ReplicaStatus.MemberStatus;
import bindery.store.StoreView;
import bindery.store.model.StoreException;
import bindery.store.tool.StoreDigest;
import com.google.protobuf.ByteString;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds damage in the store before a query does. Each scrub verifies all checksums, and hashes the
 * same revision as the other members. It runs on its own thread, for at most a tenth of the time.
 *
 * <p>The first node that is due pins a revision, and the others join when they see its report. A
 * node with damage exits to be repaired, but only while the others have a quorum without it. A node
 * that the majority's hash contradicts always does.
 */
public final class StoreScrubber implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(StoreScrubber.class);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
  // Restarts must not postpone the scrub forever, and right after an outage the node has other
  // work.
  private static final Duration FIRST_DELAY_MAX = Duration.ofHours(1);
  private static final int REST_FACTOR = 9;
  private static final long STOP_TIMEOUT_MILLIS = 5_000;

  private final Replica replica;
  private final Duration interval;
  private final Thread thread = new DaemonThreads("store-scrub").newThread(this::run);
  private volatile ScrubReport report = ScrubReport.getDefaultInstance();
  private volatile @Nullable StoreException damage;
  private volatile boolean isMismatched;
  private volatile long scrubbedSeconds;
  private volatile long comparedSeconds;
  private volatile boolean isClosed;
  // Used only by the thread.
  private long dueNanos;
  private long workStartNanos;
  private long comparedToken;

  private StoreScrubber(Replica replica, Duration interval) {
    this.replica = replica;
    this.interval = interval;
    scheduleAttempt();
  }

  /** Starts scrubbing and exports the results. Close the scrubber before the replica. */
  public static StoreScrubber start(
      Replica replica, Duration interval, PrometheusRegistry registry) {
    StoreScrubber scrubber = new StoreScrubber(replica, interval);
    CallbackMetrics metrics = new CallbackMetrics(registry, "bindery_");
    metrics.gauge(
        "store_scrub_timestamp_seconds",
        "Time at which this node last verified all checksums of its store; 0 if not since it started.",
        () -> scrubber.scrubbedSeconds);
    metrics.gauge(
        "store_damaged",
        "1 if this node's store is damaged and waits for a repair, otherwise 0.",
        () -> scrubber.damage == null ? 0 : 1);
    metrics.gauge(
        "store_compare_timestamp_seconds",
        "Time at which this node last compared its hash with another member's; 0 if not since it started.",
        () -> scrubber.comparedSeconds);
    metrics.gauge(
        "store_hash_mismatch",
        "1 if another member had another hash in the last scrub, otherwise 0.",
        () -> scrubber.isMismatched ? 1 : 0);
    metrics.gauge(
        "store_repair_timestamp_seconds",
        "Time at which this node last replaced a damaged store; 0 if not within 30 days.",
        replica::lastRepairSeconds);
    scrubber.thread.start();
    return scrubber;
  }

  // Only a completed scrub waits for the whole interval.
  private void scheduleAttempt() {
    dueNanos = System.nanoTime() + Math.min(interval.toNanos(), FIRST_DELAY_MAX.toNanos());
  }

  public ScrubReport report() {
    return report;
  }

  /** Returns a sentence about damage that is not repaired yet, if there is any. */
  public Optional<String> problem() {
    StoreException found = damage;
    if (found != null) {
      return Optional.of(
          found.messageWithoutRemedy()
              + "; the store is repaired when the other members have a quorum without this node; if there are none, restore a snapshot");
    }
    return isMismatched
        ? Optional.of("the members' stores differed in the last scrub; run bindery hash")
        : Optional.empty();
  }

  private void run() {
    while (!isClosed) {
      try {
        Thread.sleep(POLL_INTERVAL.toMillis());
        poll();
      } catch (InterruptedException | CancellationException e) {
        return;
      } catch (ExecutionException | RuntimeException e) {
        LOG.debug("the scrub failed, and runs again when it is due: {}", e.toString());
      }
    }
  }

  private void poll() throws ExecutionException, InterruptedException {
    List<MemberStatus> members = replica.status().members();
    if (damage == null) {
      replica.knownDamage().ifPresent(this::onDamage);
    }
    StoreException found = damage;
    if (found != null) {
      if (isMajority(otherVoters(members).filter(ClusterHealth::isReady), members)) {
        replica.reportCorruption(found);
      }
      return;
    }
    compare(members);
    ScrubReport newest = report;
    for (MemberStatus member : members) {
      newest = scrubOf(member).getRevision() > newest.getRevision() ? scrubOf(member) : newest;
    }
    PinnedRevision offered = new PinnedRevision(newest.getToken(), newest.getRevision());
    if (newest.getRevision() > report.getRevision() && replica.pinnedView(offered).isPresent()) {
      scrub(offered);
    } else if (System.nanoTime() - dueNanos >= 0) {
      scheduleAttempt();
      PinnedRevision pinned = replica.pinRevision().get();
      replica.awaitApplied(pinned.revision(), Duration.ofMinutes(1)).get();
      scrub(pinned);
    }
  }

  private static ScrubReport scrubOf(MemberStatus member) {
    return member.report().map(NodeReport::getScrub).orElse(ScrubReport.getDefaultInstance());
  }

  private static Stream<MemberStatus> otherVoters(List<MemberStatus> members) {
    return members.stream().filter(member -> !member.self() && !member.member().isLearner());
  }

  private static boolean isMajority(Stream<MemberStatus> some, List<MemberStatus> members) {
    return some.count()
        > members.stream().filter(member -> !member.member().isLearner()).count() / 2;
  }

  private void scrub(PinnedRevision pinned) {
    StoreView view = replica.pinnedView(pinned).orElseThrow();
    report =
        ScrubReport.newBuilder().setToken(pinned.token()).setRevision(pinned.revision()).build();
    long startNanos = System.nanoTime();
    workStartNanos = startNanos;
    try {
      StoreDigest digest = StoreDigest.read(view, this::restAndCheckClosed);
      replica.store().scrub(this::restAndCheckClosed);
      report = report.toBuilder().setHash(ByteString.copyFrom(digest.hash().toArray())).build();
      scrubbedSeconds = System.currentTimeMillis() / 1_000;
      dueNanos = System.nanoTime() + interval.toNanos();
      LOG.info(
          "event=scrub_done revision={} seconds={} the store's checksums are right",
          pinned.revision(),
          TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos));
    } catch (StoreException e) {
      onDamage(e);
    }
  }

  private boolean restAndCheckClosed() {
    LockSupport.parkNanos(REST_FACTOR * (System.nanoTime() - workStartNanos));
    workStartNanos = System.nanoTime();
    return isClosed;
  }

  private void onDamage(StoreException cause) {
    if (StoreException.isDamage(cause)) {
      damage = cause;
      LOG.error("event=store_damaged {}", problem().orElseThrow());
    } else {
      LOG.error("event=scrub_failed {}; check the disk", cause.getMessage());
    }
  }

  private void compare(List<MemberStatus> members) {
    ScrubReport own = report;
    List<ByteString> others =
        otherVoters(members)
            .map(StoreScrubber::scrubOf)
            .filter(theirs -> theirs.getToken() == own.getToken() && !theirs.getHash().isEmpty())
            .map(ScrubReport::getHash)
            .toList();
    if (own.getHash().isEmpty() || others.isEmpty()) {
      return;
    }
    if (comparedToken != own.getToken()) {
      comparedToken = own.getToken();
      comparedSeconds = System.currentTimeMillis() / 1_000;
    }
    isMismatched = others.stream().anyMatch(hash -> !hash.equals(own.getHash()));
    for (ByteString hash : others) {
      if (!hash.equals(own.getHash())
          && isMajority(
              otherVoters(members)
                  .filter(member -> scrubOf(member).equals(own.toBuilder().setHash(hash).build())),
              members)) {
        replica.reportCorruption(
            new StoreException(
                "the store's content at revision "
                    + own.getRevision()
                    + " differs from that of the majority; "
                    + StoreException.REMEDY));
      }
    }
  }

  @Override
  public void close() {
    isClosed = true;
    thread.interrupt();
    try {
      thread.join(STOP_TIMEOUT_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
