package bindery.client.merge;

import bindery.client.AnswerReceiver;
import bindery.client.QueryResult;
import bindery.model.DhcpTime;
import bindery.model.HostPort;
import bindery.wire.ClientData;
import bindery.wire.LeaseOption;
import bindery.wire.LeaseQuery;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Collects the leases from one server's answers, so that they can be merged or compared with those
 * of other servers.
 *
 * <p>If an answer was cut off and its retry was complete, the earlier data is discarded, so a lease
 * that ended in between is not reported. If no retry was complete, all data is kept, and the newer
 * of two copies of a lease wins. If the server sends base-time, its times are converted to the
 * local clock by the offset at its first message, so a wrong server clock has no effect.
 *
 * <p>A failed query looks like an empty answer when the leases are merged or compared. Fill this
 * receiver with {@code Requestor.fetch}, which throws in that case.
 *
 * <p>Leases beyond the memory budget are spilled to files, which {@link #close} deletes. One thread
 * receives the answers; afterwards another may read.
 */
public final class CollectedLeases implements AnswerReceiver, Closeable {
  /** The default memory budget for leases, in bytes. */
  public static final long BYTES_MAX = 8L << 20;

  private final int server;
  private final Clock clock;
  private final AnswerReceiver delegate;
  private final ExternalSorter rows;

  /** The local clock minus the server's clock, by transaction-id, for queries in progress. */
  private final Map<Integer, Long> skews = new HashMap<>();

  /** The first message of the latest answer, by transaction-id, for restarted queries. */
  private final Map<Integer, Long> restartedAt = new HashMap<>();

  /** The first valid message, by transaction-id, for restarted queries that then completed. */
  private final Map<Integer, Long> supersededBefore = new HashMap<>();

  private long messages;

  /**
   * Creates an empty collection.
   *
   * @param server the index of the server, 0..15
   * @param directory the directory for temporary files
   * @param bytesMax the bytes of leases in memory before they are spilled to a file
   * @param delegate receives query results, retries, and each client's data after it was stored;
   *     the result of its {@link #restarts} is ignored
   */
  public CollectedLeases(
      int server, Path directory, long bytesMax, Clock clock, AnswerReceiver delegate) {
    this.server = server;
    this.clock = clock;
    this.delegate = delegate;
    this.rows = new ExternalSorter(directory, bytesMax);
  }

  /**
   * Stores the leases of one message.
   *
   * @throws UncheckedIOException if they cannot be written
   */
  @Override
  public void clientData(LeaseQuery query, OptionalLong baseTime, ClientData data) {
    long localTime = localBaseTime(query.transactionId(), baseTime);
    try {
      for (LeaseOption lease : data.leases()) {
        rows.put(
            LeaseSortCodec.byLease(
                new ToldLease(
                    server,
                    messages,
                    query.transactionId(),
                    localTime,
                    baseTime,
                    data.client(),
                    data.cltAge(),
                    lease,
                    data.relayData(),
                    data.options())));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(
          "cannot write the received leases to a temporary file: " + e.getMessage(), e);
    }
    messages++;
    delegate.clientData(query, baseTime, data);
  }

  private long localBaseTime(int query, OptionalLong baseTime) {
    long now = DhcpTime.ofUnixMillis(clock.millis());
    if (baseTime.isEmpty()) {
      return now;
    }
    long serverTime = baseTime.getAsLong();
    return serverTime + skews.computeIfAbsent(query, number -> now - serverTime);
  }

  @Override
  public boolean restarts(LeaseQuery query) {
    restartedAt.put(query.transactionId(), messages);
    delegate.restarts(query);
    return true;
  }

  @Override
  public void ended(LeaseQuery query, QueryResult result, Optional<HostPort> answeredBy) {
    skews.remove(query.transactionId());
    Long restart = restartedAt.remove(query.transactionId());
    if (restart != null && result.isComplete()) {
      supersededBefore.put(query.transactionId(), restart);
    }
    delegate.ended(query, result, answeredBy);
  }

  @Override
  public void retrying(String reason, Duration wait) {
    delegate.retrying(reason, wait);
  }

  /** Returns whether the lease came from a partial answer that a complete one replaced. */
  boolean isSuperseded(ToldLease lease) {
    return lease.message() < supersededBefore.getOrDefault(lease.query(), 0L);
  }

  /** Returns the rows sorted by lease, including superseded ones. */
  ExternalSorter.Cursor sorted() throws IOException {
    return rows.sorted();
  }

  @Override
  public void close() throws IOException {
    rows.close();
  }
}
