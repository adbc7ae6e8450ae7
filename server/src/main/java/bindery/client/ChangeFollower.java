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
 * Who is told of all that a query finds, and then of each change, by the first of several servers
 * that can (RFC 7653 8).
 *
 * <p>It asks for everything by bulk leasequery, then for the changes since by active leasequery.
 * When that breaks off it goes on at the next server, from the time up to which it was told all;
 * servers that share their time, as the nodes of Bindery do, miss nothing. Where a server does not
 * know any more what has changed since, it tells everything again.
 *
 * <p>{@link #follow} is for one thread; any thread may {@link #close}.
 */
public final class ChangeFollower implements AutoCloseable {
  /** ACTIVE_LQ_RCV_TIMEOUT: a server says something at least once a minute. */
  public static final Duration RECEIVE_TIMEOUT = Duration.ofMinutes(2);

  // A server that tells for as long has come off well.
  private static final Duration LASTING = Duration.ofMinutes(1);

  /** 1 s between the first two rounds over all servers, never more than 60 s. */
  public static final RetryOptions RETRIES = RetryOptions.DEFAULTS;

  private final List<HostPort> servers;
  private final ClientOptions options;
  private final RetryOptions retries;
  private final ExchangeObserver observer;
  private final CountDownLatch closed = new CountDownLatch(1);
  private volatile @Nullable LeasequeryClient connection;

  // Up to when all was told, seconds since 2000; empty if not all that is held was.
  private volatile OptionalLong toldUntil = OptionalLong.empty();

  /**
   * Of these servers. Connects to none yet.
   *
   * @param servers at least one, in order of preference
   * @param observer is shown all that is exchanged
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
   * The same for who was told everything already: begins with what has changed since.
   *
   * @param since up to when, in seconds since 2000 by the servers' clock
   */
  public void follow(LeaseQuery query, long since, ChangeReceiver receiver)
      throws FollowRefusedException, InterruptedException {
    toldUntil = OptionalLong.of(since);
    follow(query, receiver);
  }

  /**
   * Follows until it is closed.
   *
   * @param query what is asked for; its number and times say nothing
   * @throws FollowRefusedException if a server says that this can never be asked of it
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public void follow(LeaseQuery query, ChangeReceiver receiver)
      throws FollowRefusedException, InterruptedException {
    repeat(server -> ask(server, query, receiver), receiver);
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
          "a query without start-time (expected the base-time of a bulk answer)");
    }
    toldUntil = query.startTime();
    repeat(server -> subscribe(server, query, receiver, true), receiver);
  }

  /**
   * Returns the time up to which all changes were delivered, in seconds since 2000; empty if there
   * is none yet. Any thread.
   */
  public OptionalLong resumeTime() {
    return toldUntil;
  }

  /** Follows one server until that fails, and returns the reason. */
  private interface Attempt {
    String run(HostPort server) throws FollowRefusedException, UnreachableException;
  }

  private void repeat(Attempt attempt, ChangeReceiver receiver)
      throws FollowRefusedException, InterruptedException {
    int brief = 0;
    for (int next = 0; closed.getCount() > 0; next++) {
      HostPort server = servers.get(next % servers.size());
      long begunNanos = System.nanoTime();
      String reason;
      try {
        reason = attempt.run(server);
      } catch (UnreachableException e) {
        reason = String.valueOf(e.getMessage());
      }
      if (closed.getCount() == 0) {
        return;
      }
      brief = System.nanoTime() - begunNanos < LASTING.toNanos() ? brief + 1 : 0;
      // Another server is asked at once; the same one, and all in turn, after a wait.
      boolean isAnother = servers.size() > 1 && brief < servers.size();
      int rounds = 1 + brief / servers.size();
      Duration wait =
          isAnother
              ? Duration.ZERO
              : retries.waitAfter(rounds, ThreadLocalRandom.current().nextDouble());
      receiver.interrupted(reason, wait);
      if (closed.await(wait.toMillis(), TimeUnit.MILLISECONDS)) {
        return;
      }
    }
  }

  private String ask(HostPort server, LeaseQuery query, ChangeReceiver receiver)
      throws FollowRefusedException, UnreachableException {
    if (toldUntil.isEmpty()) {
      String failure = askAll(server, query, receiver);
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
    String end =
        client.follow(query.numbered(client.nextTransactionId()).since(toldUntil), stream::take);
    Status status = stream.status;
    if (status != null && isForGood(status)) {
      throw new FollowRefusedException(server, status);
    }
    return status == null ? end : server + " says " + status;
  }

  private static boolean isForGood(Status status) {
    return status.code().equals(StatusCode.NOT_SUPPORTED)
        || status.code().equals(StatusCode.NOT_ALLOWED)
        || status.code().equals(StatusCode.MALFORMED_QUERY);
  }

  /** Has a server tell all that is held; returns why it did not, or nothing if it did. */
  private String askAll(HostPort server, LeaseQuery query, ChangeReceiver receiver)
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
          client.ask(timed, (asked, baseTime, data) -> receiver.clientData(baseTime, data));
      if (result.outcome() == QueryResult.Outcome.REFUSED) {
        if (isForGood(result.status())) {
          throw new FollowRefusedException(server, result.status());
        }
        return server + " says " + result.status();
      }
      if (!result.reason().isEmpty()) {
        return result.reason();
      }
      if (result.baseTime().isEmpty()) {
        throw new FollowRefusedException(
            server, new Status(StatusCode.NOT_SUPPORTED, "it does not tell its time"));
      }
      receiver.complete();
      toldUntil = result.baseTime();
      return "";
    }
  }

  private LeasequeryClient connect(HostPort server, ClientOptions with)
      throws UnreachableException {
    LeasequeryClient made = LeasequeryClient.connect(List.of(server), with, observer);
    connection = made;
    if (closed.getCount() == 0) { // meanwhile
      made.close();
    }
    return made;
  }

  /** What a server has told of changes so far. */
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

    /** Takes a message; false if no more is wanted. */
    boolean take(ServerMessage message) {
      if (message instanceof ServerMessage.Reply reply) {
        if (!reply.status().isSuccess() && !acceptGap(reply.status())) {
          return failed(reply.status());
        }
        receiver.follows(server);
        reply.clientData().ifPresent(data -> receiver.clientData(reply.baseTime(), data));
        note(reply.baseTime());
      } else if (message instanceof ServerMessage.Data data) {
        told(data.baseTime(), data.clientData());
      } else if (message instanceof ServerMessage.Notice notice) {
        return noticed(notice);
      } else if (message instanceof ServerMessage.Done done) {
        var unused = acceptGap(done.status());
        note(done.baseTime());
        return failed(done.status());
      }
      return true;
    }

    private void told(OptionalLong baseTime, ClientData data) {
      receiver.clientData(baseTime, data);
      note(baseTime);
    }

    private boolean noticed(ServerMessage.Notice notice) {
      if (notice.status().code().equals(StatusCode.CATCH_UP_COMPLETE)) {
        isCaughtUp = true;
      } else if (!notice.status().isSuccess() && !acceptGap(notice.status())) {
        return failed(notice.status());
      }
      note(notice.baseTime());
      return true;
    }

    /** Until it is caught up the time of a message promises nothing (RFC 7653 8.4.1). */
    private void note(OptionalLong baseTime) {
      if (isCaughtUp && baseTime.isPresent()) {
        toldUntil =
            OptionalLong.of(Math.max(baseTime.getAsLong(), toldUntil.orElse(Long.MIN_VALUE)));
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

    private boolean failed(Status reason) {
      status = reason;
      if (!acceptsGaps && reason.code().equals(StatusCode.DATA_MISSING)) {
        toldUntil = OptionalLong.empty(); // all is to be told again
      }
      return false;
    }
  }

  /** Ends it, and the connection. */
  @Override
  public void close() {
    closed.countDown();
    LeasequeryClient open = connection;
    if (open != null) {
      open.close();
    }
  }
}
