package bindery.leasequery.admission;

import bindery.query.Answer;
import java.time.Duration;

/**
 * Holds the leasequery server's limits on connections, queries, time and memory. All durations are
 * at least 10 ms.
 *
 * @param maxConnections connections that are answered at once, 1..100,000; others wait (S-03)
 * @param maxConnectionsPerRequestor the same, per address
 * @param maxQueriesPerConnection concurrent queries, 1..1,024; further ones stay unread in the
 *     socket (S-82)
 * @param maxQueriesPerRequestor concurrent queries per address, over all its connections
 * @param maxEmptyReplies consecutive empty replies after which a connection is drained and closed;
 *     0 for no limit. Guards against guessing. Some relays send one query per interface, so it must
 *     be well above their interface count
 * @param outputBytes answer memory per connection, at least {@value #OUTPUT_BYTES_PER_QUERY_MIN}
 *     bytes per query
 * @param minProgressBytes bytes that a requestor must read per data timeout, over all answers of a
 *     connection, or be disconnected
 * @param dataTimeout time to complete a frame after its first byte, and to make the minimum
 *     progress (S-06, S-07). RFC 5460 specifies 300 s, its draft 30 s. A short one disconnects
 *     relays on poor lines; a long one lets a stalled relay pin a snapshot
 * @param idleTimeout time after which a connection without queries is closed (S-10)
 * @param maxAnswerTime time limit of an answer, which pins a snapshot and so keeps old rows on disk
 * @param waiting limits the connections beyond {@code maxConnections}
 */
public record LeasequeryLimits(
    int maxConnections,
    int maxConnectionsPerRequestor,
    int maxQueriesPerConnection,
    int maxQueriesPerRequestor,
    int maxEmptyReplies,
    int outputBytes,
    int minProgressBytes,
    Duration dataTimeout,
    Duration idleTimeout,
    Duration maxAnswerTime,
    WaitLimits waiting) {
  /**
   * The most pages that an answer buffers. With one, the scan and the socket would wait for each
   * other. With two, each page would cost both threads a wake-up.
   */
  public static final int PAGES_PER_ANSWER = 3;

  /** The largest frame rounded up to whole KiB, plus 1 KiB for the final message. */
  public static final int PAGE_BYTES_MIN = (((Answer.PAGE_BYTES_MIN + 1_023) >> 10) + 1) << 10;

  public static final int OUTPUT_BYTES_PER_QUERY_MIN = PAGES_PER_ANSWER * PAGE_BYTES_MIN;

  /** Larger pages cost memory without a measurable gain. */
  public static final int PAGE_BYTES_MAX = 256 << 10;

  /** The shortest data timeout in any specification; a shorter one causes a warning. */
  public static final Duration DATA_TIMEOUT_RECOMMENDED_MIN = Duration.ofSeconds(30);

  /** The upper bound of every count except queries per connection. */
  public static final int COUNT_MAX = 100_000;

  public static final int QUERIES_PER_CONNECTION_MAX = 1_024;

  private static final Duration TIMEOUT_MIN = Duration.ofMillis(10);

  public LeasequeryLimits {
    checkTimeout("data-timeout", dataTimeout);
    checkTimeout("idle-timeout", idleTimeout);
    checkTimeout("max-answer-time", maxAnswerTime);
    checkCount("max-connections", maxConnections);
    checkCount("max-connections-per-requestor", maxConnectionsPerRequestor);
    checkRange(
        "max-queries-per-connection", maxQueriesPerConnection, 1, QUERIES_PER_CONNECTION_MAX);
    checkCount("max-queries-per-requestor", maxQueriesPerRequestor);
    checkRange("max-empty-replies", maxEmptyReplies, 0, Integer.MAX_VALUE);
    checkRange("least-progress", minProgressBytes, 1, 1 << 30);
    checkRange(
        "output-memory",
        outputBytes,
        maxQueriesPerConnection * OUTPUT_BYTES_PER_QUERY_MIN,
        1 << 30);
  }

  public LeasequeryLimits withMaxWaiting(int maxWaiting) {
    return new LeasequeryLimits(
        maxConnections,
        maxConnectionsPerRequestor,
        maxQueriesPerConnection,
        maxQueriesPerRequestor,
        maxEmptyReplies,
        outputBytes,
        minProgressBytes,
        dataTimeout,
        idleTimeout,
        maxAnswerTime,
        new WaitLimits(maxWaiting, waiting.maxWait(), waiting.idleGrace()));
  }

  /** Returns how many connections may be open, not counting active leasequery subscriptions. */
  public int maxOpen() {
    return maxConnections + waiting.maxWaiting();
  }

  /** Returns how many connections one address under the rule may have open. */
  public int maxOpen(RequestorRule rule) {
    return maxConnections(rule) + waiting.maxWaitingPerAddress();
  }

  /** Returns how many slots, and how many subscriptions, one address under the rule may have. */
  public int maxConnections(RequestorRule rule) {
    return rule.maxConnections().orElse(maxConnectionsPerRequestor);
  }

  public int pageBytes() {
    return Math.min(PAGE_BYTES_MAX, outputBytes / maxQueriesPerConnection / PAGES_PER_ANSWER);
  }

  /** Returns the most direct memory, in bytes, that the pages of all connections can use. */
  public long maxPageMemoryBytes() {
    return (long) maxConnections * maxQueriesPerConnection * PAGES_PER_ANSWER * pageBytes();
  }

  public static boolean isBelowRecommended(Duration dataTimeout) {
    return dataTimeout.compareTo(DATA_TIMEOUT_RECOMMENDED_MIN) < 0;
  }

  public static void checkTimeout(String name, Duration value) {
    if (value.compareTo(TIMEOUT_MIN) < 0 || value.compareTo(Duration.ofDays(1)) > 0) {
      throw new IllegalArgumentException(
          name + " is " + value.toMillis() + " ms (expected 10 ms .. 1 day)");
    }
  }

  public static void checkCount(String name, int value) {
    checkRange(name, value, 1, COUNT_MAX);
  }

  public static void checkRange(String name, int value, int min, int max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException(
          name + " is " + value + " (expected " + min + ".." + max + ")");
    }
  }
}
