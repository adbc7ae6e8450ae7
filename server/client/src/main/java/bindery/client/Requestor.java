package bindery.client;

import bindery.model.HostPort;
import bindery.wire.LeaseQuery;
import java.io.Closeable;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends any number of bulk leasequeries with retries and failover between servers (RFC 5460 6).
 *
 * <p>It reuses one connection, and opens another when that fails or the server closes it between
 * answers. Unanswered queries are then sent again with new transaction-ids. It fails over to
 * the next server if a server is unreachable, stalls, violates the protocol or answers
 * QueryTerminated. It does the same after any refusal except MalformedQuery, since another server
 * may know more. After a round in which no server answered anything, it backs off
 * exponentially, for up to {@link RetryOptions#attempts} rounds. An answer that was
 * cut off after some data is requested again only if the receiver discards that data.
 *
 * <p>Memory does not grow with queries or answers: at most {@value #BATCH_MAX} queries are held.
 * {@link #fetch} and {@link #ask} are for one thread at a time; any thread may call {@link #close}.
 *
 * <p>Bulk leasequery has no order and no resume point, so a repeated query returns the whole answer
 * again.
 */
public final class Requestor implements AutoCloseable {
  /** The maximum number of queries that are read from the iterator before the first is sent. */
  public static final int BATCH_MAX = 1_024;

  /** The maximum number of servers. */
  public static final int SERVERS_MAX = 16;

  private final List<HostPort> servers;
  private final ClientOptions options;
  private final RetryOptions retries;
  private final ExchangeObserver observer;
  private final PipelinePolicy pipelinePolicy;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Set<HostPort> wrongProtocolServers =
      new HashSet<>(); // these speak another protocol

  // The server that answered last, its connection, and a socket that is connecting; close() closes
  // both.
  private int current;
  private volatile @Nullable LeasequeryClient connection;
  private volatile @Nullable Socket connectingSocket;
  private long strayMessages;

  /**
   * Creates a requestor without connecting.
   *
   * @param servers 1..16, in order of preference
   * @param observer receives all bytes sent and received
   * @throws IllegalArgumentException if the number of servers is out of range
   */
  public Requestor(
      List<HostPort> servers,
      ClientOptions options,
      RetryOptions retries,
      ExchangeObserver observer) {
    this(servers, options, retries, observer, (query, reply) -> options.outstandingMax());
  }

  /** Creates a requestor whose number of pipelined queries depends on each server's replies. */
  public Requestor(
      List<HostPort> servers,
      ClientOptions options,
      RetryOptions retries,
      ExchangeObserver observer,
      PipelinePolicy pipelinePolicy) {
    if (servers.isEmpty() || servers.size() > SERVERS_MAX) {
      throw new IllegalArgumentException(
          "invalid number of servers: " + servers.size() + " (expected 1.." + SERVERS_MAX + ")");
    }
    this.servers = List.copyOf(servers);
    this.options = options;
    this.retries = retries;
    this.observer = observer;
    this.pipelinePolicy = pipelinePolicy;
  }

  /**
   * Returns the number of messages that were ignored because they matched no outstanding query
   * (R-08).
   */
  public long strayMessages() {
    LeasequeryClient open = connection;
    return strayMessages + (open == null ? 0 : open.strayMessages());
  }

  /**
   * Sends the queries, and returns normally only if every answer was complete.
   *
   * <p>After a failure it finishes the current {@value #BATCH_MAX} queries and sends no more. The
   * parameters and unchecked exceptions are those of {@link #ask}.
   *
   * @throws QueryFailedException for the first query that was unreachable, refused, terminated or
   *     answered in part, after all retries
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public void fetch(Iterator<LeaseQuery> queries, AnswerReceiver receiver)
      throws QueryFailedException, InterruptedException {
    FailureRecorder recorder = new FailureRecorder(receiver);
    while (queries.hasNext()) {
      runBatch(nextBatch(queries, recorder));
      recorder.throwIfFailed();
    }
  }

  /**
   * Sends the queries, and returns when each has ended, <b>even if it failed</b>. Only {@link
   * AnswerReceiver#ended} reports a failure, so a lambda receiver cannot distinguish it from an
   * empty answer. Use {@link #fetch} unless the receiver handles each result.
   *
   * @param queries the caller chooses their transaction-ids, and the receiver sees those; they must
   *     be unique among any {@value #BATCH_MAX} consecutive queries
   * @param receiver receives the data as it arrives; an exception from it aborts the queries and
   *     propagates
   * @throws IllegalArgumentException if two queries have the same transaction-id, or one is too
   *     large for a message
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public void ask(Iterator<LeaseQuery> queries, AnswerReceiver receiver)
      throws InterruptedException {
    while (queries.hasNext()) {
      runBatch(nextBatch(queries, receiver));
    }
  }

  private void runBatch(QueryBatch batch) throws InterruptedException {
    int failedRounds = 0;
    while (!batch.isEmpty()) {
      QueryBatch.Round round = runRound(batch);
      if (round.anyCompleted()) {
        failedRounds = 0;
      } else {
        batch.completeRefused();
        failedRounds++;
      }
      if (failedRounds >= retries.attempts()
          || isClosed()
          || wrongProtocolServers.containsAll(servers)) {
        batch.completeAll();
      } else if (!batch.isEmpty() && (failedRounds > 0 || round.isTerminated())) {
        backOff(batch, Math.max(1, failedRounds));
      }
    }
  }

  private QueryBatch nextBatch(Iterator<LeaseQuery> queries, AnswerReceiver receiver) {
    List<LeaseQuery> batchQueries = new ArrayList<>();
    while (batchQueries.size() < BATCH_MAX && queries.hasNext()) {
      batchQueries.add(queries.next());
    }
    return new QueryBatch(batchQueries, receiver, servers.size());
  }

  private void backOff(QueryBatch batch, int rounds) throws InterruptedException {
    Duration wait = retries.waitAfter(rounds, ThreadLocalRandom.current().nextDouble());
    batch.notifyRetry(wait);
    if (closed.await(wait.toMillis(), TimeUnit.MILLISECONDS)) {
      batch.completeAll();
    }
  }

  /**
   * Tries each server once, starting with the one that answered last. Stops early if a server
   * answered some queries without QueryTerminated: it may close between answers and continue on a
   * new connection.
   */
  private QueryBatch.Round runRound(QueryBatch batch) {
    QueryBatch.Round all = QueryBatch.Round.NOTHING;
    int first = current;
    for (int i = 0; i < servers.size(); i++) {
      HostPort server = server(first + i);
      if (!batch.hasQueriesFor(server)) {
        continue;
      }
      QueryBatch.Round one = queryServer(server, batch);
      all = all.and(one);
      if (one.anyAnswered()) { // being the last to refuse a query does not make a server preferable
        current = (first + i) % servers.size();
      }
      if (one.anyCompleted() && !one.isTerminated()) {
        return all;
      }
    }
    return all;
  }

  private HostPort server(int index) {
    return servers.get(index % servers.size());
  }

  /** Tries twice on an idle connection, which may have been closed unnoticed. */
  private QueryBatch.Round queryServer(HostPort server, QueryBatch batch) {
    boolean isFresh = !isConnectedTo(server);
    QueryBatch.Round round = queryOnce(server, batch);
    return isFresh || round.anyCompleted() || round.isTerminated() || isConnectedTo(server)
        ? round
        : queryOnce(server, batch);
  }

  private boolean isConnectedTo(HostPort server) {
    LeasequeryClient open = connection;
    return open != null && open.isUsable() && open.server().equals(server);
  }

  private QueryBatch.Round queryOnce(HostPort server, QueryBatch batch) {
    LeasequeryClient client;
    try {
      client = connectionTo(server);
    } catch (UnreachableException e) {
      batch.recordUnreachable(String.valueOf(e.getMessage()));
      return QueryBatch.Round.NOTHING;
    }
    boolean isReusable = false;
    try {
      QueryBatch.Round round = batch.sendThrough(client);
      if (client.isOtherProtocol()) {
        wrongProtocolServers.add(server);
      }
      // the server closes after that (RFC 5460 7.2), so close too
      isReusable = !round.isTerminated();
      return round;
    } finally {
      if (!isReusable) {
        disconnect();
      }
    }
  }

  private LeasequeryClient connectionTo(HostPort server) throws UnreachableException {
    LeasequeryClient open = connection;
    if (open != null && isConnectedTo(server)) {
      return open;
    }
    disconnect();
    try {
      LeasequeryClient fresh =
          LeasequeryClient.connect(List.of(server), options, observer, this::onSocketCreated);
      fresh.setPipelinePolicy(pipelinePolicy);
      connection = fresh;
      if (isClosed()) { // closed while connecting, when close() could not see the connection
        fresh.close();
      }
      return fresh;
    } catch (UnreachableException e) {
      throw isClosed()
          ? new UnreachableException("not connected to " + server + ": the requestor was closed")
          : e;
    } finally {
      connectingSocket = null;
    }
  }

  private void onSocketCreated(Socket socket) {
    connectingSocket = socket;
    if (isClosed()) {
      close(socket);
    }
  }

  private boolean isClosed() {
    return closed.getCount() == 0;
  }

  /**
   * Closes the idle connection, because servers limit their connections. The next query opens a new
   * one. Only the querying thread may call this.
   */
  public void hangUp() {
    disconnect();
  }

  /**
   * Makes the next query start at the first server, not at the one that answered last. Only the
   * querying thread may call this.
   */
  public void preferFirstServer() {
    current = 0;
  }

  private void disconnect() {
    LeasequeryClient open = connection;
    if (open != null) {
      strayMessages += open.strayMessages();
      open.close();
      connection = null;
    }
  }

  /** Closes the connection and aborts the queries. Unanswered queries end as incomplete. */
  @Override
  public void close() {
    closed.countDown();
    close(connectingSocket);
    close(connection);
  }

  private static void close(@Nullable Closeable resource) {
    if (resource == null) {
      return;
    }
    try {
      resource.close();
    } catch (IOException e) {
      // The connection is closed anyway, and no received data depends on it.
    }
  }
}
