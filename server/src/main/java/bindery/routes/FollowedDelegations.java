package bindery.routes;

import bindery.client.QueryResult;
import bindery.client.QueryResult.Outcome;
import bindery.model.Backoff;
import bindery.model.LineLimit;
import bindery.routes.BulkDelegations.Round;
import bindery.wire.ClientData;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a {@link DelegationReceiver} up to date. It queries each subject once, and then subscribes
 * to its changes. It polls the subjects that have no working subscription, so any server of bulk
 * leasequery works.
 *
 * <p>After a poll it pauses for at least three times the poll's duration, so it uses at most a
 * quarter of a server's time. One thread runs it; any thread may close it.
 */
final class FollowedDelegations implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(FollowedDelegations.class);
  private static final long RESYNC_NANOS = TimeUnit.HOURS.toNanos(1);
  private static final long UNANSWERED_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final long TICK_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long WAKE_MILLIS = 100;
  private static final int PAUSE_FACTOR = 3;
  private static final int DOUBLINGS_MAX = 10;

  // How many rounds may fail beside open subscriptions before those are closed.
  private static final int CROWDED_OUT_MAX = 2;

  private final RouteOptions options;
  private final Supplier<HostInterfaces> interfaces;
  private final DelegationReceiver receiver;
  private final LongSupplier nanos;
  private final BulkDelegations bulk;
  private final ScopeFilter filter;
  private final ChangeStreams streams;
  private final SubjectStates subjects = new SubjectStates();
  private final CountDownLatch closed = new CountDownLatch(1);
  private final LineLimit notices = new LineLimit(1, Duration.ofMinutes(10), System::nanoTime);

  private boolean hasBaseTime;
  private boolean canSubscribe;
  private int failures;
  private int crowdedOut;
  private String mode = "";
  private long resyncNanos;
  private long retryNanos;
  private long nextRoundNanos;
  private long nextPollNanos;

  /**
   * Creates one that has not connected yet.
   *
   * @param nanos a monotonic clock
   */
  FollowedDelegations(
      RouteOptions options,
      Supplier<HostInterfaces> interfaces,
      DelegationReceiver receiver,
      LongSupplier nanos) {
    this.options = options;
    this.interfaces = interfaces;
    this.receiver = receiver;
    this.nanos = nanos;
    bulk = new BulkDelegations(options.servers(), options.client(), options.scope());
    filter = new ScopeFilter(interfaces);
    streams =
        new ChangeStreams(options.servers(), options.client(), options.scope(), filter, receiver);
    resyncNanos = nanos.getAsLong();
    retryNanos = resyncNanos;
    nextRoundNanos = resyncNanos;
    nextPollNanos = resyncNanos;
  }

  /** Runs until it is closed. */
  void run() throws InterruptedException {
    try (streams) {
      do {
        step();
      } while (!closed.await(WAKE_MILLIS, TimeUnit.MILLISECONDS));
    }
  }

  /**
   * Queries all subjects once, without subscribing.
   *
   * @return empty if there is no subject
   */
  Optional<Round> askOnce() throws InterruptedException {
    return updateSubjects() ? Optional.of(query(subjects.all(), false)) : Optional.empty();
  }

  private boolean updateSubjects() {
    if (subjects.replace(options.scope().subjects(interfaces.get(), options.device()))) {
      receiver.retain(subjects.all());
    }
    if (subjects.all().isEmpty()) {
      receiver.away(
          "no interface of this host has an IPv6 address to query (expected one, or --link or"
              + " --relay)");
    }
    return !subjects.all().isEmpty();
  }

  private void step() throws InterruptedException {
    long now = nanos.getAsLong();
    if (now - nextRoundNanos < 0) {
      return;
    }
    nextRoundNanos = now + TICK_NANOS;
    boolean hasSubjects = updateSubjects();
    streams.select(subjects.toFollow());
    if (!hasSubjects) {
      return;
    }
    findDue(now);
    Set<Subject> unfollowed = streams.unfollowed();
    if (unfollowed.isEmpty()) {
      nextPollNanos = now + options.every().toNanos();
      logSubscribed();
    }
    boolean isPollDue = !unfollowed.isEmpty() && now - nextPollNanos >= 0 && failures == 0;
    if (isPollDue) {
      logPolling(unfollowed.size());
    }
    if (!subjects.due().isEmpty()) {
      if (isPollDue) { // Links that keep appearing must not postpone the poll.
        subjects.makeDue(unfollowed);
      }
      queryAndSubscribe(subjects.due(), false, unfollowed);
    } else if (isPollDue) {
      queryAndSubscribe(unfollowed, true, unfollowed);
    }
  }

  private void findDue(long now) {
    if (now - resyncNanos >= RESYNC_NANOS) {
      resyncNanos = now;
      subjects.makeDue(subjects.all());
    }
    if (now - retryNanos >= UNANSWERED_NANOS) {
      retryNanos = now;
      subjects.retryUnanswered();
    }
    subjects.makeDue(streams.takeIncomplete());
    Set<Subject> doubtful = receiver.takeDoubtful();
    // The shared subscription may have assigned the prefix to another subject than the server does.
    subjects.makeDue(streams.isShared() && !doubtful.isEmpty() ? subjects.known() : doubtful);
    if (canSubscribe) {
      subjects.makeDue(streams.startable());
    }
  }

  private void queryAndSubscribe(Set<Subject> asked, boolean isPoll, Set<Subject> unfollowed)
      throws InterruptedException {
    long begun = nanos.getAsLong();
    Round round = query(asked, isPoll);
    long now = nanos.getAsLong();
    long pause = PAUSE_FACTOR * (now - begun);
    long every = options.every().toNanos();
    if (asked.containsAll(unfollowed)) {
      nextPollNanos = now + Math.max(every - (now - begun), pause);
    }
    if (failures > 0) {
      nextRoundNanos =
          now
              + Backoff.doubled(Duration.ofNanos(TICK_NANOS), failures - 1, options.every())
                  .toNanos();
    } else {
      nextRoundNanos = now + Math.max(TICK_NANOS, Math.min(pause, every));
    }
    streams.select(subjects.toFollow());
    if (round.answered.isEmpty()) {
      // Without an answer no subscription can start; the next poll tries again.
      canSubscribe = false;
      freeConnections(round);
      return;
    }
    crowdedOut = 0;
    hasBaseTime = round.baseTime().isPresent();
    canSubscribe = hasBaseTime;
    if (hasBaseTime && round.isWhole) {
      streams.start(asked, round.baseTime().getAsLong());
    }
  }

  private Round query(Set<Subject> asked, boolean isPoll) throws InterruptedException {
    // Changes of a link must pass the filter from before its bulk query on.
    filter.select(subjects.inUse());
    streams.mark();
    receiver.beginRound();
    Round round = isPoll ? bulk.poll(asked, this::answered) : bulk.askAll(asked, this::answered);
    Set<Subject> unanswered = new HashSet<>(asked);
    unanswered.removeAll(round.answered.keySet());
    boolean isConsistent =
        receiver.endRound(round.isWhole ? round.answered.keySet() : Set.of(), unanswered);
    round
        .baseTime()
        .ifPresent(time -> streams.rewind(round.answered.keySet(), time, !isConsistent));
    subjects.record(round);
    filter.select(subjects.inUse());
    if (closed.getCount() > 0) {
      report(round, asked.containsAll(subjects.known()));
    }
    return round;
  }

  private void answered(Subject subject, ClientData data) {
    filter.learn(subject, data);
    receiver.answered(subject, data);
  }

  private void report(Round round, boolean isWholeScope) {
    if (round.answered.isEmpty() && isWholeScope) {
      failures = Math.min(failures + 1, DOUBLINGS_MAX);
      subjects.makeDue(subjects.all());
      receiver.away(round.failure().map(BulkDelegations::describe).orElse("no answer"));
      return;
    }
    failures = 0;
    if (!round.failed.isEmpty() && notices.admits()) {
      Map.Entry<Subject, QueryResult> first = round.failed.entrySet().iterator().next();
      LOG.warn(
          "event=delegations_partly {} queries failed, and their routes stay until the leases"
              + " expire; the first is for {}: {}",
          round.failed.size(),
          first.getKey(),
          BulkDelegations.describe(first.getValue()));
    }
    if (round.isWhole && !round.answered.isEmpty()) {
      receiver.complete(subjects.coverage(interfaces.get(), options.device()), isWholeScope);
    }
  }

  // Older nodes count subscriptions against the connections of bulk queries.
  private void freeConnections(Round round) {
    boolean isRefused =
        round.failure().filter(result -> result.outcome() == Outcome.REFUSED).isPresent();
    if (!isRefused && streams.followed() > 0 && ++crowdedOut >= CROWDED_OUT_MAX) {
      LOG.warn(
          "event=changes_given_up no server accepts a query beside the open subscriptions; polling"
              + " for an hour instead (to have both, raise max-connections-per-requestor at the"
              + " servers)");
      streams.suspend();
      crowdedOut = 0;
    }
  }

  private void logSubscribed() {
    String next = streams.isShared() ? "shared_subscription" : "subscriptions";
    if (streams.followed() > 0 && !next.equals(mode)) {
      mode = next;
      LOG.info(
          "event=routes_mode mode={} the server sends each change of {} links or relay-IDs",
          mode,
          streams.followed());
    }
  }

  private void logPolling(int count) {
    if (!mode.equals("polling")) {
      mode = "polling";
      LOG.warn(
          "event=routes_polling mode=polling querying {} links or relay-IDs every {} s, because"
              + " they have no subscription: {}",
          count,
          options.every().toSeconds(),
          hasBaseTime ? streams.problem() : "the server sends no base-time");
    }
  }

  /** Returns how many subjects have a working subscription. */
  int followed() {
    return streams.followed();
  }

  @Override
  public void close() {
    closed.countDown();
    bulk.close();
  }
}
