package bindery.routes;

import bindery.client.ChangeFollower;
import bindery.client.ChangeReceiver;
import bindery.client.ClientOptions;
import bindery.client.ExchangeObserver;
import bindery.client.FollowRefusedException;
import bindery.model.HostPort;
import bindery.util.DaemonThreads;
import bindery.wire.ClientData;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains the active leasequery subscriptions (RFC 7653) of a relay, each with its own connection
 * and thread. Thread-safe.
 *
 * <p>A few subjects get one subscription each. More subjects share one subscription to all
 * bindings, which is filtered here.
 */
final class RelaySubscriptions implements AutoCloseable {
  /** The maximum number of separate subscriptions: a node's default limit for one address. */
  static final int SEPARATE_MAX = 10;

  // Replaces SEPARATE_MAX if the servers refuse a subscription to all bindings.
  private static final int FALLBACK_MAX = 16;

  private static final Logger LOG = LoggerFactory.getLogger(RelaySubscriptions.class);
  private static final long REFUSAL_BACKOFF_NANOS = TimeUnit.HOURS.toNanos(1);
  private static final Optional<QuerySubject> ALL = Optional.empty();

  private final List<HostPort> servers;
  private final ClientOptions options;
  private final RelayScope scope;
  private final ScopeFilter filter;
  private final DelegationReceiver receiver;

  @GuardedBy("this") private final Map<Optional<QuerySubject>, Stream> streams = new HashMap<>();

  // When each subscription was last refused.
  @GuardedBy("this") private final Map<Optional<QuerySubject>, Long> refusals = new HashMap<>();

  @GuardedBy("this") private Set<QuerySubject> subjects = Set.of();

  @GuardedBy("this") private boolean isShared;

  @GuardedBy("this") private String lastError = "the subscription is not established yet";

  @GuardedBy("this") private boolean isClosed;

  /**
   * Creates an instance without subscriptions.
   *
   * @param servers at least one, in order of preference
   */
  RelaySubscriptions(
      List<HostPort> servers,
      ClientOptions options,
      RelayScope scope,
      ScopeFilter filter,
      DelegationReceiver receiver) {
    this.servers = servers;
    this.options = options;
    this.scope = scope;
    this.filter = filter;
    this.receiver = receiver;
  }

  private static boolean isRecent(long nanos) {
    return System.nanoTime() - nanos < REFUSAL_BACKOFF_NANOS;
  }

  /** Sets the subjects to follow, and closes the subscriptions that they do not need. */
  synchronized void select(Set<QuerySubject> wanted) {
    subjects = wanted;
    refusals.values().removeIf(nanos -> !isRecent(nanos));
    isShared = wanted.size() > (refusals.containsKey(ALL) ? FALLBACK_MAX : SEPARATE_MAX);
    boolean shared = isShared;
    closeIf(stream -> stream.subject.map(one -> shared || !wanted.contains(one)).orElse(!shared));
  }

  @GuardedBy("this") private void closeIf(Predicate<Stream> shouldClose) {
    for (Stream stream : List.copyOf(streams.values())) {
      if (shouldClose.test(stream)) {
        streams.remove(stream.subject);
        stream.follower.close();
      }
    }
  }

  @GuardedBy("this") private Optional<QuerySubject> key(QuerySubject subject) {
    return isShared ? ALL : Optional.of(subject);
  }

  @GuardedBy("this") private Set<QuerySubject> subjectsWhere(Predicate<@Nullable Stream> wanted) {
    Set<QuerySubject> found = new LinkedHashSet<>();
    for (QuerySubject subject : subjects) {
      if (wanted.test(streams.get(key(subject)))) {
        found.add(subject);
      }
    }
    return found;
  }

  /** Returns the subjects whose subscription can start after a bulk query. */
  synchronized Set<QuerySubject> startable() {
    Set<QuerySubject> found = new LinkedHashSet<>();
    if (!isClosed) {
      for (QuerySubject subject : subjectsWhere(stream -> stream == null)) {
        if (!refusals.containsKey(key(subject))) {
          found.add(subject);
        }
      }
    }
    return found;
  }

  /**
   * Starts the missing subscriptions of subjects that were just queried.
   *
   * @param since the base-time of their answers
   */
  synchronized void start(Set<QuerySubject> queried, long since) {
    if (isShared && !queried.containsAll(subjects)) {
      return;
    }
    for (QuerySubject subject : startable()) {
      if (queried.contains(subject) && !streams.containsKey(key(subject))) {
        open(key(subject), since);
      }
    }
  }

  @GuardedBy("this") private Stream open(Optional<QuerySubject> subject, long since) {
    Stream stream = new Stream(subject, since);
    streams.put(subject, stream);
    new DaemonThreads("changes").newThread(stream::run).start();
    return stream;
  }

  /** Records the position of each subscription before a round of bulk queries. */
  synchronized void mark() {
    streams.values().forEach(stream -> stream.marked = stream.reached);
  }

  /**
   * Subscribes again from the base-time of answers that may have overwritten newer changes. That
   * happens if a node without a quorum answers from old data.
   *
   * @param isForced whether to do so even if the answers are not older than the mark
   */
  synchronized void rewind(Set<QuerySubject> answered, long baseTime, boolean isForced) {
    for (Stream old : List.copyOf(streams.values())) {
      if (!old.subject.map(answered::contains).orElse(true)
          || (!isForced && baseTime >= old.marked)) {
        continue;
      }
      old.follower.close();
      // The old subscription may not have delivered everything up to the base-time.
      long since = Math.min(baseTime, old.follower.resumeTime().orElse(old.since));
      open(old.subject, since).hasGap = old.hasGap;
    }
  }

  /** Returns and clears the subjects for which a server reported missing changes. */
  synchronized Set<QuerySubject> takeIncomplete() {
    Set<QuerySubject> found = subjectsWhere(stream -> stream != null && stream.hasGap);
    streams.values().forEach(stream -> stream.hasGap = false);
    return found;
  }

  /** Returns the subjects without a working subscription. */
  synchronized Set<QuerySubject> unsubscribed() {
    return subjectsWhere(stream -> stream == null || !stream.isActive);
  }

  synchronized int subscribedCount() {
    return subjects.size() - unsubscribed().size();
  }

  synchronized boolean isShared() {
    return isShared;
  }

  synchronized String lastError() {
    return lastError;
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    closeIf(stream -> true);
  }

  /** One subscription. The lock of the enclosing object guards its mutable fields. */
  private final class Stream implements ChangeReceiver {
    private final Optional<QuerySubject> subject;
    private final long since;
    private final ChangeFollower follower =
        new ChangeFollower(servers, options, ChangeFollower.RETRIES, ExchangeObserver.NONE);
    private boolean isActive;
    private boolean hasGap;
    private long reached;
    private long marked;

    Stream(Optional<QuerySubject> subject, long since) {
      this.subject = subject;
      this.since = since;
      marked = since;
      reached = since;
    }

    private String name() {
      return subject.map(QuerySubject::toString).orElse("all bindings");
    }

    // A message that was read before the subscription was closed must not follow newer ones.
    private void ifCurrent(Runnable action) {
      synchronized (RelaySubscriptions.this) {
        if (equals(streams.get(subject))) {
          action.run();
        }
      }
    }

    void run() {
      try (follower) {
        follower.followChanges(scope.subscription(subject).since(OptionalLong.of(since)), this);
      } catch (FollowRefusedException e) {
        LOG.info(
            "event=changes_refused the subscription to {} was refused: {}", name(), e.getMessage());
        ifCurrent(() -> recordRefusal(String.valueOf(e.getMessage())));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      } finally {
        ifCurrent(() -> recordRefusal("the subscription failed"));
      }
    }

    private void recordRefusal(String reason) {
      synchronized (RelaySubscriptions.this) {
        streams.remove(subject);
        refusals.put(subject, System.nanoTime());
        lastError = reason;
      }
    }

    @Override
    public void follows(HostPort server) {
      ifCurrent(() -> isActive = true);
      LOG.info("event=changes_followed subscribed to {} at {}", name(), server);
    }

    @Override
    public void dataMissing(HostPort server) {
      ifCurrent(() -> hasGap = true);
      LOG.info(
          "event=changes_missing server {} cannot send all missed changes for {}; repeating the"
              + " bulk query",
          server,
          name());
    }

    @Override
    public void clientData(OptionalLong baseTime, ClientData data) {
      ifCurrent(
          () -> {
            reached = Math.max(reached, baseTime.orElse(0));
            if (subject.isPresent()) {
              receiver.onChange(subject.get(), data);
            } else {
              receiver.onSharedChange(filter.subjectOfChange(data), data);
            }
          });
    }

    @Override
    public void interrupted(String reason, Duration wait) {
      synchronized (RelaySubscriptions.this) {
        if (isActive) {
          LOG.info(
              "event=changes_interrupted the subscription to {} was interrupted; reconnecting: {}",
              name(),
              reason);
        }
        isActive = false;
        lastError = reason;
      }
    }

    // ChangeFollower.followChanges sends no bulk queries, so it calls neither of these.
    @Override
    public void begins(HostPort server) {}

    @Override
    public void complete() {}
  }
}
