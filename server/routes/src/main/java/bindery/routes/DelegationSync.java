package bindery.routes;

import bindery.client.QueryResult;
import bindery.routes.BulkQueryRounds.Round;
import bindery.routes.kernel.InterfaceSnapshot;
import bindery.util.Backoff;
import bindery.wire.ClientData;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a relay's view of its delegated prefixes up to date by bulk query, subscription and
 * polling. It queries each subject once and then subscribes to its changes. It polls the subjects
 * that have no working subscription, so any bulk leasequery server works.
 *
 * <p>After a poll it pauses for at least three times the poll's duration, so it uses at most a
 * quarter of a server's time. One thread runs it; any thread may close it.
 */
final class DelegationSync implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DelegationSync.class);
  private static final long RESYNC_NANOS = TimeUnit.HOURS.toNanos(1);
  private static final long RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final long TICK_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long WAKE_MILLIS = 100;
  private static final int PAUSE_FACTOR = 3;
  private static final int DOUBLINGS_MAX = 10;
  private static final int LOGGED_LINKS_MAX = 10;

  private final RouteOptions options;
  private final Supplier<InterfaceSnapshot> interfaces;
  private final DelegationReceiver receiver;
  private final LongSupplier nanos;
  private final BulkQueryRounds bulk;
  private final ScopeFilter filter;
  private final RelaySubscriptions subscriptions;
  private final QuerySubjectStates subjects = new QuerySubjectStates();
  private final AtomicBoolean isResyncRequested = new AtomicBoolean();
  private final CountDownLatch closed = new CountDownLatch(1);

  private boolean hasBaseTime;
  private boolean canSubscribe;
  private int failures;
  private String mode = "";
  private long resyncNanos;
  private long retryNanos;
  private long nextRoundNanos;
  private long nextPollNanos;
  private long nextPlacementNanos;

  DelegationSync(
      RouteOptions options,
      Supplier<InterfaceSnapshot> interfaces,
      DelegationReceiver receiver,
      LongSupplier nanos) {
    this.options = options;
    this.interfaces = interfaces;
    this.receiver = receiver;
    this.nanos = nanos;
    bulk = new BulkQueryRounds(options.servers(), options.client(), options.scope());
    filter = new ScopeFilter(interfaces);
    subscriptions =
        new RelaySubscriptions(
            options.servers(), options.client(), options.scope(), filter, receiver);
    resyncNanos = nanos.getAsLong();
    retryNanos = resyncNanos;
    nextRoundNanos = resyncNanos;
    nextPollNanos = resyncNanos;
    nextPlacementNanos = resyncNanos;
  }

  /** Runs until it is closed. */
  void run() throws InterruptedException {
    try (subscriptions) {
      do {
        step();
      } while (!closed.await(WAKE_MILLIS, TimeUnit.MILLISECONDS));
    }
  }

  /** Queries all subjects once, without subscribing; returns empty if there are none. */
  Optional<Round> queryOnce() throws InterruptedException {
    return updateSubjects() ? Optional.of(query(subjects.all(), false)) : Optional.empty();
  }

  private boolean updateSubjects() {
    if (subjects.replace(options.scope().subjects(interfaces.get(), options.device()))) {
      receiver.retain(subjects.all());
    }
    if (subjects.all().isEmpty()) {
      receiver.onUnavailable(
          "no link to query: no interface of this host has a usable IPv6 address (expected an"
              + " address that is not link-local, or --link or --relay)");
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
    subscriptions.select(subjects.toSubscribe());
    if (!hasSubjects) {
      return;
    }
    findDue(now);
    Set<QuerySubject> unsubscribed = subscriptions.unsubscribed();
    if (unsubscribed.isEmpty()) {
      nextPollNanos = now + options.pollInterval().toNanos();
      logSubscribed();
    }
    boolean isPollDue = !unsubscribed.isEmpty() && now - nextPollNanos >= 0 && failures == 0;
    if (isPollDue) {
      logPolling(unsubscribed.size());
    }
    if (!subjects.due().isEmpty()) {
      if (isPollDue) { // Links that keep appearing must not postpone the poll.
        subjects.makeDue(unsubscribed);
      }
      queryAndSubscribe(subjects.due(), false, unsubscribed);
    } else if (isPollDue) {
      queryAndSubscribe(unsubscribed, true, unsubscribed);
    }
  }

  private void findDue(long now) {
    if (isResyncRequested.getAndSet(false) || now - resyncNanos >= RESYNC_NANOS) {
      resyncNanos = now;
      subjects.makeDue(subjects.all());
    }
    if (now - retryNanos >= RETRY_NANOS) {
      retryNanos = now;
      subjects.retryUnanswered();
    }
    subjects.makeDue(subscriptions.takeIncomplete());
    Set<QuerySubject> inconsistent = receiver.takeInconsistent();
    // The shared subscription may have assigned the prefix to another subject than the server does.
    subjects.makeDue(
        subscriptions.isShared() && !inconsistent.isEmpty() ? subjects.known() : inconsistent);
    if (now - nextPlacementNanos >= 0 && filter.takeUnplacedChange()) {
      subjects.makeDue(subjects.known());
    }
    if (canSubscribe) {
      subjects.makeDue(subscriptions.startable());
    }
  }

  private void queryAndSubscribe(
      Set<QuerySubject> queried, boolean isPoll, Set<QuerySubject> unsubscribed)
      throws InterruptedException {
    long startNanos = nanos.getAsLong();
    Round round = query(queried, isPoll);
    long now = nanos.getAsLong();
    // A round that had to find a fallback server spent its time waiting for the other servers.
    long pause = round.hasFoundFallback ? 0 : PAUSE_FACTOR * (now - startNanos - round.holderNanos);
    long intervalNanos = options.pollInterval().toNanos();
    if (queried.containsAll(unsubscribed)) {
      nextPollNanos = now + Math.max(intervalNanos - (now - startNanos), pause);
    }
    if (queried.containsAll(subjects.known())) { // Placing changes must cost no more than polling.
      nextPlacementNanos = now + Math.max(intervalNanos, pause);
    }
    if (failures > 0) {
      nextRoundNanos =
          now
              + Backoff.doubled(Duration.ofNanos(TICK_NANOS), failures - 1, options.pollInterval())
                  .toNanos();
    } else {
      nextRoundNanos = now + Math.max(TICK_NANOS, Math.min(pause, intervalNanos));
    }
    subscriptions.select(subjects.toSubscribe());
    if (round.answered.isEmpty()) {
      // Without an answer no subscription can start; the next poll tries again.
      canSubscribe = false;
      return;
    }
    hasBaseTime = round.baseTime().isPresent();
    canSubscribe = hasBaseTime;
    if (hasBaseTime && round.isFull) {
      subscriptions.start(queried, round.baseTime().getAsLong());
    }
  }

  private Round query(Set<QuerySubject> queried, boolean isPoll) throws InterruptedException {
    // The filter must accept a link's changes before its bulk query starts.
    filter.select(subjects.inUse());
    subscriptions.mark();
    receiver.beginRound();
    if (subscriptions.subscribedCount() > 0) {
      bulk.useAllServers(); // A node is back, and only its answer can fill a subscription's gap.
    }
    Round round =
        isPoll ? bulk.poll(queried, this::onAnswer) : bulk.queryAll(queried, this::onAnswer);
    round.keepKnown(subjects.known());
    Set<QuerySubject> unanswered = new HashSet<>(queried);
    unanswered.removeAll(round.answered.keySet());
    boolean isConsistent =
        receiver.endRound(
            round.isFull ? round.answered.keySet() : Set.of(),
            round.answeredByFallback(),
            unanswered);
    round
        .baseTime()
        .ifPresent(time -> subscriptions.rewind(round.answered.keySet(), time, !isConsistent));
    if (round.isFull && !round.answeredByFallback().isEmpty()) {
      long startNanos = nanos.getAsLong();
      bulk.queryHolders(receiver.omittedByFallback(round.answeredByFallback()), receiver::onHolder);
      round.holderNanos = nanos.getAsLong() - startNanos;
    }
    Set<QuerySubject> newlyUnknown = subjects.known();
    newlyUnknown.retainAll(round.unknown.keySet());
    subjects.record(round);
    filter.select(subjects.inUse());
    if (closed.getCount() > 0) {
      report(round, queried.containsAll(subjects.known()));
      warnOfUnknown(newlyUnknown);
    }
    return round;
  }

  // NotConfigured is normal for a link without clients, such as the uplink.
  private void warnOfUnknown(Set<QuerySubject> links) {
    Set<QuerySubject> needed =
        links.isEmpty() || !options.scope().links().isEmpty()
            ? links
            : receiver.withRoutes(links, interfaces.get());
    if (!needed.isEmpty()) {
      LOG.warn(
          "event=links_not_configured the server answers NotConfigured for {} of this relay's links,"
              + " so their clients get no new routes: {}; retrying at least every minute. Compare the"
              + " addresses with bindery link list. Kea knows only addresses inside its subnets",
          needed.size(),
          needed.stream().map(QuerySubject::link).sorted().limit(LOGGED_LINKS_MAX).toList());
    }
  }

  private void onAnswer(QuerySubject subject, ClientData data, boolean isFromFallback) {
    filter.learn(subject, data);
    receiver.onAnswer(subject, data, isFromFallback);
  }

  private void report(Round round, boolean isFullScope) {
    if (round.answered.isEmpty() && isFullScope) {
      failures = Math.min(failures + 1, DOUBLINGS_MAX);
      subjects.makeDue(subjects.all());
      receiver.onUnavailable(round.failure().map(BulkQueryRounds::describe).orElse("no answer"));
      return;
    }
    failures = 0;
    if (!round.failed.isEmpty()) {
      Map.Entry<QuerySubject, QueryResult> first = round.failed.entrySet().iterator().next();
      LOG.warn(
          "event=delegations_partly {} of the bulk queries failed; keeping the affected"
              + " routes until their leases expire. The first failure is for {}: {}; new"
              + " routes may be missing until the query succeeds",
          round.failed.size(),
          first.getKey(),
          BulkQueryRounds.describe(first.getValue()));
    }
    if (round.isFull && !round.answered.isEmpty()) {
      receiver.removeMissing(subjects.coverage(interfaces.get(), options.device()), isFullScope);
    }
  }

  private void logSubscribed() {
    String next = subscriptions.isShared() ? "shared_subscription" : "subscriptions";
    if (subscriptions.subscribedCount() > 0 && !next.equals(mode)) {
      mode = next;
      LOG.info(
          "event=routes_mode mode={} the server sends changes as they happen for {} of this relay's"
              + " links or relay-IDs",
          mode,
          subscriptions.subscribedCount());
    }
  }

  private void logPolling(int count) {
    if (mode.equals("polling")) {
      return;
    }
    String text =
        String.format(
            "polling %s of this relay's links or relay-IDs every %s s, because there is no working"
                + " subscription: %s",
            count,
            options.pollInterval().toSeconds(),
            hasBaseTime ? subscriptions.lastError() : "the server sends no base-time");
    // Kea, and nodes with the default settings, offer no subscription. Only losing one is a fault.
    if (mode.isEmpty()) {
      LOG.info("event=routes_polling mode=polling {}", text);
    } else {
      LOG.warn("event=routes_polling mode=polling {}", text);
    }
    mode = "polling";
  }

  /** Makes the next round query all subjects. Any thread may call this. */
  void requestResync() {
    isResyncRequested.set(true);
  }

  int subscribedCount() {
    return subscriptions.subscribedCount();
  }

  @Override
  public void close() {
    closed.countDown();
    bulk.close();
  }
}
