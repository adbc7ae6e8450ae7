package bindery.feed;

import bindery.grpc.ClientConnection;
import bindery.v1.Batch;
import bindery.v1.FeederConnection;
import bindery.v1.Item;
import bindery.v1.Open;
import bindery.v1.SyncProgress;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Records when one feeder session was last active, its lag, and how far its resync has come. Times
 * are by the monotonic clock. Thread-safe.
 */
final class SessionActivity {
  private static final int WHOLE_PERMILLE = 1_000;
  private static final int UNKNOWN = -1;
  // A feeder that has had nothing to send for this long has caught up.
  private static final Duration LAG_LIFETIME = Duration.ofSeconds(5);

  /**
   * A batch that this node has received.
   *
   * @param leasesAfter the value of {@code receivedLeases} after it
   * @param lagMillis the lag that the feeder reported with it
   */
  private record Received(long leasesAfter, long lagMillis, long receivedNanos) {
    long lagMillisAt(long nowNanos) {
      return lagMillis + TimeUnit.NANOSECONDS.toMillis(Math.max(0, nowNanos - receivedNanos));
    }
  }

  private final Open open;
  private final long session;

  @GuardedBy("this") private final GrantCounter grants;

  @GuardedBy("this") private OptionalLong endNanos = OptionalLong.empty();

  @GuardedBy("this") private boolean hasSentHeartbeat;

  // Empty while the node reads nothing, because flow control then also holds back the pings.
  @GuardedBy("this") private OptionalLong awaitingSinceNanos = OptionalLong.empty();

  @GuardedBy("this") private boolean isSyncOpen;

  @GuardedBy("this") private boolean isSyncResumed;

  @GuardedBy("this") private long syncStartNanos;

  @GuardedBy("this") private long receivedLeases;

  @GuardedBy("this") private long leasesBeforeSync;

  // Only acknowledged leases are shown, because the feeder sends the others again after a failover.
  @GuardedBy("this") private long acknowledgedLeases;

  // Oldest first.
  @GuardedBy("this") private final Deque<Received> unacknowledged = new ArrayDeque<>();

  @GuardedBy("this") private boolean reportsLag;

  @GuardedBy("this") private long acknowledgedLagMillis;

  @GuardedBy("this") private long acknowledgedNanos;

  @GuardedBy("this") private int startPermille = UNKNOWN;

  @GuardedBy("this") private int permille = UNKNOWN;

  SessionActivity(Open open, long session, boolean isSyncOpen, Instant now, long nowNanos) {
    grants = new GrantCounter(now.getEpochSecond());
    this.open = open;
    this.session = session;
    this.isSyncOpen = isSyncOpen;
    isSyncResumed = isSyncOpen;
    syncStartNanos = nowNanos;
  }

  /** Counts the batch's items from {@code nextSequence} on; the earlier ones were resent. */
  synchronized void observe(Batch batch, long nextSequence, long nowNanos) {
    grants.observeClock(batch.getSourceClockMillis(), nowNanos);
    for (long i = nextSequence - batch.getFirstSequence(); i < batch.getItemsCount(); i++) {
      Item item = batch.getItems((int) i);
      grants.observe(item, nowNanos);
      switch (item.getKindCase()) {
        case BEGIN_SYNC -> beginSync(nowNanos);
        case END_SYNC -> isSyncOpen = false;
        case EXCHANGE -> receivedLeases += item.getExchange().getLeasesCount();
        case ALIVE -> hasSentHeartbeat = true;
        case COVERAGE, KIND_NOT_SET -> {}
      }
    }
    reportsLag |= batch.hasLagMillis();
    unacknowledged.add(
        new Received(receivedLeases, Integer.toUnsignedLong(batch.getLagMillis()), nowNanos));
    if (batch.hasSyncPermille()) {
      permille = (int) Math.min(WHOLE_PERMILLE, Integer.toUnsignedLong(batch.getSyncPermille()));
      if (startPermille == UNKNOWN) {
        startPermille = permille;
      }
    }
  }

  @GuardedBy("this") private void beginSync(long nowNanos) {
    isSyncOpen = true;
    isSyncResumed = false;
    syncStartNanos = nowNanos;
    leasesBeforeSync = receivedLeases;
    startPermille = 0;
    permille = UNKNOWN;
  }

  /** Records the acknowledgement of the oldest batch. */
  synchronized void acknowledge(long nowNanos) {
    Received batch = unacknowledged.remove();
    acknowledgedLeases = batch.leasesAfter();
    acknowledgedLagMillis = batch.lagMillisAt(nowNanos);
    acknowledgedNanos = nowNanos;
  }

  @GuardedBy("this") private OptionalLong lagMillis(long nowNanos) {
    if (!reportsLag || endNanos.isPresent()) {
      return OptionalLong.empty();
    }
    if (!unacknowledged.isEmpty()) {
      return OptionalLong.of(unacknowledged.element().lagMillisAt(nowNanos));
    }
    boolean isRecent = nowNanos - acknowledgedNanos < LAG_LIFETIME.toNanos();
    return OptionalLong.of(isRecent ? acknowledgedLagMillis : 0);
  }

  synchronized void onMessageRequested(long nowNanos) {
    awaitingSinceNanos = OptionalLong.of(nowNanos);
  }

  synchronized void onMessageReceived() {
    awaitingSinceNanos = OptionalLong.empty();
  }

  synchronized boolean hasEnded() {
    return endNanos.isPresent();
  }

  synchronized FeederConnection describe(ClientConnection client, long nowNanos) {
    boolean expectsPings = open.getInstance() != 0 && !hasEnded();
    long silentNanos = expectsPings ? nowNanos - awaitingSinceNanos.orElse(nowNanos) : 0;
    return grants
        .describe()
        .setSource(open.getSource())
        .setFeeder(open.getFeeder())
        .setAddress(client.address())
        .setCertificateEndSeconds(client.certificateEndSeconds())
        .setSession(session)
        .setLongRunning(isLongRunning())
        .setInstance(open.getInstance())
        .setTookOver(open.hasReplacesInstance())
        .setSilentMillis(TimeUnit.NANOSECONDS.toMillis(Math.max(0, silentNanos)))
        .build();
  }

  synchronized void end(long lastContactNanos) {
    endNanos = OptionalLong.of(lastContactNanos);
  }

  /** Returns true if the feeder reconnects for as long as it takes, instead of giving up. */
  synchronized boolean isLongRunning() {
    return open.getMode() == Open.Mode.LONG_RUNNING || hasSentHeartbeat;
  }

  long session() {
    return session;
  }

  synchronized SessionSnapshot snapshot(long nowNanos) {
    return new SessionSnapshot(
        open.getSource(),
        open.getFeeder(),
        session,
        // Like an import, a guest does not count as a connection of its source.
        open.getGuestOf().isEmpty() ? open.getMode() : Open.Mode.ONE_TIME,
        endNanos,
        isSyncOpen ? Optional.of(progress(nowNanos)) : Optional.empty(),
        isSyncResumed,
        lagMillis(nowNanos));
  }

  @GuardedBy("this") private SyncProgress progress(long nowNanos) {
    long leases = Math.max(0, acknowledgedLeases - leasesBeforeSync);
    // The first batches arrive at once, so a shorter time would exaggerate the rate.
    long millis = Math.max(1_000, TimeUnit.NANOSECONDS.toMillis(nowNanos - syncStartNanos));
    SyncProgress.Builder progress =
        SyncProgress.newBuilder()
            .setLeases(leases)
            .setLeasesPerSecond((long) Math.ceil(leases * 1e3 / millis));
    if (permille != UNKNOWN) {
      progress.setPermille(permille);
      if (permille > startPermille) {
        progress.setSecondsLeft(
            millis * (WHOLE_PERMILLE - permille) / (permille - startPermille) / 1_000);
      }
    }
    return progress.build();
  }
}
