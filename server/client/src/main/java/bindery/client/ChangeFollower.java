package bindery.client;

import bindery.model.HostPort;
import bindery.model.OptionCode;
import bindery.wire.ActiveQuery;
import bindery.wire.ClientData;
import bindery.wire.LeaseQuery;
import bindery.wire.ServerMessage;
import bindery.wire.Status;
import bindery.wire.StatusCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Fetches all bindings that match a query and then subscribes to their changes, with failover
 * between servers (RFC 7653 8).
 *
 * <p>It sends a bulk leasequery, then an active leasequery for the changes since that answer. If
 * the stream fails, it resumes at the next server from the time up to which it has all changes.
 * Nothing is missed if the servers share a clock, as Bindery nodes do. If a server no longer has
 * those changes, all bindings are fetched again.
 *
 * <p>One thread calls {@link #follow}; any thread may call {@link #close}.
 */
public final class ChangeFollower implements AutoCloseable {
  /** ACTIVE_LQ_RCV_TIMEOUT. A server sends a message at least once a minute. */
  public static final Duration RECEIVE_TIMEOUT = Duration.ofMinutes(2);

  // An attempt that lasts this long resets the backoff.
  private static final Duration STABLE_DURATION = Duration.ofMinutes(1);

  /** Waits 1 s after the first round over all servers, and never more than 60 s. */
  public static final RetryOptions RETRIES = RetryOptions.DEFAULTS;

  private final List<HostPort> servers;
  private final ClientOptions options;
  private final RetryOptions retries;
  private final ExchangeObserver observer;
  private final CountDownLatch closed = new CountDownLatch(1);
  private volatile @Nullable LeasequeryClient connection;

  // All changes up to this time (seconds since 2000) were delivered; empty if a bulk query is
  // needed.
  private volatile OptionalLong deliveredUntil = OptionalLong.empty();

  /**
   * Creates a follower without connecting.
   *
   * @param servers at least one, in order of preference
   * @param observer receives all bytes sent and received
   */
  public ChangeFollower(
      List<HostPort> servers,
      ClientOptions options,
      RetryOptions retries,
      ExchangeObserver observer) {
    if (servers.isEmpty()) {
      throw new IllegalArgumentException("no server to follow (expected at least one)");
    }
    this.servers = List.copyOf(servers);
    this.options = options;
    this.retries = retries;
    this.observer = observer;
  }

  /**
   * Follows changes without an initial bulk query, for a caller that already has all bindings.
   *
   * @param since the time up to which the caller has all changes, in seconds since 2000 on the
   *     servers' clock
   */
  public void follow(LeaseQuery query, long since, ChangeReceiver receiver)
      throws FollowRefusedException, InterruptedException {
    deliveredUntil = OptionalLong.of(since);
    follow(query, receiver);
  }

  /**
   * Fetches all matching bindings, then follows their changes until this follower is closed.
   *
   * @param query its transaction-id and time range are ignored
   * @throws FollowRefusedException if a server refuses the query permanently
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public void follow(LeaseQuery query, ChangeReceiver receiver)
      throws FollowRefusedException, InterruptedException {
    repeat(server -> queryAndSubscribe(server, query, receiver), receiver);
  }

  /**
   * Follows changes until it is closed, and leaves all bulk queries to the caller. Unlike {@link
   * #follow}, it can subscribe to all bindings. After DataMissing it calls {@link
   * ChangeReceiver#dataMissing} and stays subscribed.
   *
   * @param query its start-time is the base-time of the caller's bulk answer
   * @throws IllegalArgumentException if the query has no start-time
   * @throws FollowRefusedException if a server refuses the query permanently
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public void followChanges(ActiveQuery query, ChangeReceiver receiver)
      throws FollowRefusedException, InterruptedException {
    if (query.startTime().isEmpty()) {
      throw new IllegalArgumentException(
          "the query has no start-time (expected the base-time of a bulk answer)");
    }
    deliveredUntil = query.startTime();
    repeat(server -> subscribe(server, query, receiver, true), receiver);
  }

  /**
   * Returns the time up to which all changes were delivered, in seconds since 2000; empty if there
   * is none yet. Thread-safe.
   */
  public OptionalLong resumeTime() {
    return deliveredUntil;
  }

  /** Follows one server until that fails, and returns the reason. */
  private interface Attempt {
    String run(HostPort server) throws FollowRefusedException, UnreachableException;
  }

  private void repeat(Attempt attempt, ChangeReceiver receiver)
      throws FollowRefusedException, InterruptedException {
    int quickFailures = 0;
    for (int next = 0; closed.getCount() > 0; next++) {
      HostPort server = servers.get(next % servers.size());
      long startNanos = System.nanoTime();
      String reason;
      try {
        reason = attempt.run(server);
      } catch (UnreachableException e) {
        reason = String.valueOf(e.getMessage());
      }
      if (closed.getCount() == 0) {
        return;
      }
      quickFailures =
          System.nanoTime() - startNanos < STABLE_DURATION.toNanos() ? quickFailures + 1 : 0;
      // Fail over immediately, but back off once every server has failed quickly.
      boolean hasUntriedServer = servers.size() > 1 && quickFailures < servers.size();
      int rounds = 1 + quickFailures / servers.size();
      Duration wait =
          hasUntriedServer
              ? Duration.ZERO
              : retries.waitAfter(rounds, ThreadLocalRandom.current().nextDouble());
      receiver.interrupted(reason, wait);
      if (closed.await(wait.toMillis(), TimeUnit.MILLISECONDS)) {
        return;
      }
    }
  }

  private String queryAndSubscribe(HostPort server, LeaseQuery query, ChangeReceiver receiver)
      throws FollowRefusedException, UnreachableException {
    if (deliveredUntil.isEmpty()) {
      String failure = queryAll(server, query, receiver);
      if (!failure.isEmpty()) {
        return failure;
      }
    }
    return subscribe(server, ActiveQuery.of(query), receiver, false);
  }

  private String subscribe(
      HostPort server, ActiveQuery query, ChangeReceiver receiver, boolean acceptsGaps)
      throws FollowRefusedException, UnreachableException {
    Stream stream = new Stream(server, receiver, acceptsGaps);
    LeasequeryClient client = connect(server, options.withDataTimeout(RECEIVE_TIMEOUT));
    String endReason =
        client.follow(
            query.numbered(client.nextTransactionId()).since(deliveredUntil), stream::handle);
    Status status = stream.status;
    if (status != null && isPermanent(status)) {
      throw new FollowRefusedException(server, status);
    }
    return status == null
        ? endReason
        : server + " ended the active leasequery with status " + status;
  }

  private static boolean isPermanent(Status status) {
    return status.code().equals(StatusCode.NOT_SUPPORTED)
        || status.code().equals(StatusCode.NOT_ALLOWED)
        || status.code().equals(StatusCode.MALFORMED_QUERY);
  }

  /** Runs the bulk query. Returns the reason for a failure, or an empty string on success. */
  private String queryAll(HostPort server, LeaseQuery query, ChangeReceiver receiver)
      throws UnreachableException, FollowRefusedException {
    try (LeasequeryClient client = connect(server, options)) {
      receiver.begins(server);
      List<Integer> codes = new ArrayList<>(query.requestedOptions());
      codes.add(OptionCode.LQ_BASE_TIME);
      LeaseQuery timed =
          query
              .requesting(codes)
              .numbered(client.nextTransactionId())
              .changedWithin(OptionalLong.empty(), OptionalLong.empty());
      QueryResult result =
          client.ask(timed, (sent, baseTime, data) -> receiver.clientData(baseTime, data));
      if (result.outcome() == QueryResult.Outcome.REFUSED) {
        if (isPermanent(result.status())) {
          throw new FollowRefusedException(server, result.status());
        }
        return server + " refused the query with status " + result.status();
      }
      if (!result.reason().isEmpty()) {
        return result.reason();
      }
      if (result.baseTime().isEmpty()) {
        throw new FollowRefusedException(
            server,
            new Status(
                StatusCode.NOT_SUPPORTED,
                "the server sends no base-time, which is required to follow changes"));
      }
      receiver.complete();
      deliveredUntil = result.baseTime();
      return "";
    }
  }

  private LeasequeryClient connect(HostPort server, ClientOptions clientOptions)
      throws UnreachableException {
    LeasequeryClient client = LeasequeryClient.connect(List.of(server), clientOptions, observer);
    connection = client;
    if (closed.getCount() == 0) { // closed while connecting
      client.close();
    }
    return client;
  }

  private final class Stream {
    private final HostPort server;
    private final ChangeReceiver receiver;
    private final boolean acceptsGaps;
    private boolean isCaughtUp;
    private @Nullable Status status;

    Stream(HostPort server, ChangeReceiver receiver, boolean acceptsGaps) {
      this.server = server;
      this.receiver = receiver;
      this.acceptsGaps = acceptsGaps;
    }

    /** Handles a message; returns false to end the subscription. */
    boolean handle(ServerMessage message) {
      if (message instanceof ServerMessage.Reply reply) {
        if (!reply.status().isSuccess() && !acceptGap(reply.status())) {
          return recordFailure(reply.status());
        }
        receiver.follows(server);
        reply.clientData().ifPresent(data -> receiver.clientData(reply.baseTime(), data));
        advanceResumeTime(reply.baseTime());
      } else if (message instanceof ServerMessage.Data data) {
        deliver(data.baseTime(), data.clientData());
      } else if (message instanceof ServerMessage.Notice notice) {
        return handleNotice(notice);
      } else if (message instanceof ServerMessage.Done done) {
        var unused = acceptGap(done.status());
        advanceResumeTime(done.baseTime());
        return recordFailure(done.status());
      }
      return true;
    }

    private void deliver(OptionalLong baseTime, ClientData data) {
      receiver.clientData(baseTime, data);
      advanceResumeTime(baseTime);
    }

    private boolean handleNotice(ServerMessage.Notice notice) {
      if (notice.status().code().equals(StatusCode.CATCH_UP_COMPLETE)) {
        isCaughtUp = true;
      } else if (!notice.status().isSuccess() && !acceptGap(notice.status())) {
        return recordFailure(notice.status());
      }
      advanceResumeTime(notice.baseTime());
      return true;
    }

    /**
     * Advances the resume time. Base-times guarantee nothing before catch-up completes (RFC 7653
     * 8.4.1).
     */
    private void advanceResumeTime(OptionalLong baseTime) {
      if (isCaughtUp && baseTime.isPresent()) {
        deliveredUntil =
            OptionalLong.of(Math.max(baseTime.getAsLong(), deliveredUntil.orElse(Long.MIN_VALUE)));
      }
    }

    /** Returns true if the status is DataMissing and the receiver fills the gap. */
    private boolean acceptGap(Status reason) {
      if (!acceptsGaps || !reason.code().equals(StatusCode.DATA_MISSING)) {
        return false;
      }
      isCaughtUp = true;
      receiver.dataMissing(server);
      return true;
    }

    private boolean recordFailure(Status reason) {
      status = reason;
      if (!acceptsGaps && reason.code().equals(StatusCode.DATA_MISSING)) {
        deliveredUntil = OptionalLong.empty(); // forces a new bulk query
      }
      return false;
    }
  }

  /** Stops following and closes the connection. */
  @Override
  public void close() {
    closed.countDown();
    LeasequeryClient open = connection;
    if (open != null) {
      open.close();
    }
  }
}
