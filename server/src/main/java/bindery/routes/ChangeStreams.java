package bindery.routes;

import bindery.client.ChangeFollower;
import bindery.client.ChangeReceiver;
import bindery.client.ClientOptions;
import bindery.client.ExchangeObserver;
import bindery.client.FollowRefusedException;
import bindery.model.DaemonThreads;
import bindery.model.HostPort;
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
 * Maintains the active leasequery subscriptions (RFC 7653) of a relay, each with a connection and a
 * thread. Any thread.
 *
 * <p>A few subjects get one subscription each. More subjects share one subscription to all
 * bindings, which is filtered here.
 */
final class ChangeStreams implements AutoCloseable {
  /** The most subjects with a subscription each: what a node allows one address by default. */
  static final int SEPARATE_MAX = 10;

  // The same limit, where the servers refuse a subscription to all bindings.
  private static final int FALLBACK_MAX = 16;

  private static final Logger LOG = LoggerFactory.getLogger(ChangeStreams.class);
  private static final long REFUSED_NANOS = TimeUnit.HOURS.toNanos(1);
  private static final Optional<Subject> ALL = Optional.empty();

  private final List<HostPort> servers;
  private final ClientOptions options;
  private final RelayScope scope;
  private final ScopeFilter filter;
  private final DelegationReceiver receiver;

  @GuardedBy("this") private final Map<Optional<Subject>, Stream> streams = new HashMap<>();

  // When each subscription was last refused.
  @GuardedBy("this") private final Map<Optional<Subject>, Long> refusals = new HashMap<>();

  @GuardedBy("this") private Set<Subject> subjects = Set.of();

  @GuardedBy("this") private boolean isShared;

  @GuardedBy("this") private @Nullable Long suspendedNanos;

  @GuardedBy("this") private String problem = "the subscription is not established yet";

  @GuardedBy("this") private boolean isClosed;

  /**
   * Creates one without subscriptions.
   *
   * @param servers at least one, in order of preference
   */
  ChangeStreams(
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

  private static boolean isRecent(@Nullable Long nanos) {
    return nanos != null && System.nanoTime() - nanos < REFUSED_NANOS;
  }

  /** Sets the subjects to follow, and closes the subscriptions that they do not need. */
  synchronized void select(Set<Subject> wanted) {
    subjects = wanted;
    refusals.values().removeIf(nanos -> !isRecent(nanos));
    isShared = wanted.size() > (refusals.containsKey(ALL) ? FALLBACK_MAX : SEPARATE_MAX);
    boolean shared = isShared;
    closeIf(stream -> stream.subject.map(one -> shared || !wanted.contains(one)).orElse(!shared));
  }

  @GuardedBy("this") private void closeIf(Predicate<Stream> isOver) {
    for (Stream stream : List.copyOf(streams.values())) {
      if (isOver.test(stream)) {
        streams.remove(stream.subject);
        stream.follower.close();
      }
    }
  }

  @GuardedBy("this") private Optional<Subject> key(Subject subject) {
    return isShared ? ALL : Optional.of(subject);
  }

  @GuardedBy("this") private Set<Subject> subjectsWhere(Predicate<@Nullable Stream> wanted) {
    Set<Subject> found = new LinkedHashSet<>();
    for (Subject subject : subjects) {
      if (wanted.test(streams.get(key(subject)))) {
        found.add(subject);
      }
    }
    return found;
  }

  /** Returns the subjects whose subscription can start after a bulk query. */
  synchronized Set<Subject> startable() {
    Set<Subject> found = new LinkedHashSet<>();
    if (!isClosed && !isRecent(suspendedNanos)) {
      for (Subject subject : subjectsWhere(stream -> stream == null)) {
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
  synchronized void start(Set<Subject> queried, long since) {
    if (isShared && !queried.containsAll(subjects)) {
      return;
    }
    for (Subject subject : startable()) {
      if (queried.contains(subject) && !streams.containsKey(key(subject))) {
        open(key(subject), since);
      }
    }
  }

  @GuardedBy("this") private Stream open(Optional<Subject> subject, long since) {
    Stream stream = new Stream(subject, since);
    streams.put(subject, stream);
    new DaemonThreads("changes").newThread(stream::run).start();
    return stream;
  }

  /** Notes how far each subscription has come, before a round of bulk queries. */
  synchronized void mark() {
    streams.values().forEach(stream -> stream.marked = stream.reached);
  }

  /**
   * Subscribes again from the base-time of answers that may have overwritten newer changes. That
   * happens if a node without a quorum answers from old data.
   *
   * @param isForced whether to do so even if the answers are not older than the mark
   */
  synchronized void rewind(Set<Subject> answered, long baseTime, boolean isForced) {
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

  /** Returns and forgets the subjects for which a server reported that changes are missing. */
  synchronized Set<Subject> takeIncomplete() {
    Set<Subject> found = subjectsWhere(stream -> stream != null && stream.hasGap);
    streams.values().forEach(stream -> stream.hasGap = false);
    return found;
  }

  /** Returns the subjects without a working subscription. */
  synchronized Set<Subject> unfollowed() {
    return subjectsWhere(stream -> stream == null || !stream.isFollowed);
  }

  /** Returns how many subjects have a working subscription. */
  synchronized int followed() {
    return subjects.size() - unfollowed().size();
  }

  /** Returns whether all subjects share one subscription. */
  synchronized boolean isShared() {
    return isShared;
  }

  /** Returns why a subscription failed last. */
  synchronized String problem() {
    return problem;
  }

  /** Closes all subscriptions for an hour, to free connections for bulk queries. */
  synchronized void suspend() {
    closeIf(stream -> true);
    suspendedNanos = System.nanoTime();
    problem = "the servers allow too few connections";
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    closeIf(stream -> true);
  }

  /** One subscription. The lock of the enclosing object guards its mutable fields. */
  private final class Stream implements ChangeReceiver {
    private final Optional<Subject> subject;
    private final long since;
    private final ChangeFollower follower =
        new ChangeFollower(servers, options, ChangeFollower.RETRIES, ExchangeObserver.NONE);
    private boolean isFollowed;
    private boolean hasGap;
    private long reached;
    private long marked;

    Stream(Optional<Subject> subject, long since) {
      this.subject = subject;
      this.since = since;
      marked = since;
      reached = since;
    }

    private String name() {
      return subject.map(Subject::toString).orElse("all bindings");
    }

    // A message that was read before the subscription was closed must not follow newer ones.
    private void ifCurrent(Runnable action) {
      synchronized (ChangeStreams.this) {
        if (equals(streams.get(subject))) {
          action.run();
        }
      }
    }

    void run() {
      try (follower) {
        follower.followChanges(scope.subscription(subject).since(OptionalLong.of(since)), this);
      } catch (FollowRefusedException e) {
        LOG.info("event=changes_refused no subscription to {}: {}", name(), e.getMessage());
        ifCurrent(() -> refuse(String.valueOf(e.getMessage())));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      } finally {
        ifCurrent(() -> refuse("the subscription failed"));
      }
    }

    private void refuse(String reason) {
      synchronized (ChangeStreams.this) {
        streams.remove(subject);
        refusals.put(subject, System.nanoTime());
        problem = reason;
      }
    }

    @Override
    public void follows(HostPort server) {
      ifCurrent(() -> isFollowed = true);
      LOG.info("event=changes_followed subscribed to {} at {}", name(), server);
    }

    @Override
    public void dataMissing(HostPort server) {
      ifCurrent(() -> hasGap = true);
      LOG.info("event=changes_missing {} lacks changes of {}; querying again", server, name());
    }

    @Override
    public void clientData(OptionalLong baseTime, ClientData data) {
      ifCurrent(
          () -> {
            reached = Math.max(reached, baseTime.orElse(0));
            if (subject.isPresent()) {
              receiver.changed(subject.get(), data);
            } else {
              receiver.changedAnywhere(filter.subjectOf(data), data);
            }
          });
    }

    @Override
    public void interrupted(String reason, Duration wait) {
      synchronized (ChangeStreams.this) {
        if (isFollowed) {
          LOG.info("event=changes_interrupted {}: {}", name(), reason);
        }
        isFollowed = false;
        problem = reason;
      }
    }

    // ChangeFollower.followChanges sends no bulk queries, so it calls neither of these.
    @Override
    public void begins(HostPort server) {}

    @Override
    public void complete() {}
  }
}
