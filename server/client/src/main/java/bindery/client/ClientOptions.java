package bindery.client;

import bindery.util.DurationText;
import java.time.Duration;

/**
 * Holds the timeouts and connection settings of a {@link LeasequeryClient}.
 *
 * @param connectTimeout the limit for connecting to one address (BULK_LQ_CONN_TIMEOUT); the DNS
 *     lookup before it may take another 20 s
 * @param dataTimeout the limit for receiving the next complete message (BULK_LQ_DATA_TIMEOUT). A
 *     short one abandons a server that waits for its quorum; a long one detects a dead server late
 * @param halfClose whether to shut down output after the last query (RFC 5460 6.6); the connection
 *     then accepts no more queries
 * @param outstandingMax the maximum number of unanswered queries, 1..64; further ones wait
 * @param layer the layer over each connection, such as TLS
 */
public record ClientOptions(
    Duration connectTimeout,
    Duration dataTimeout,
    boolean halfClose,
    int outstandingMax,
    SocketLayer layer) {
  /** The maximum timeout. */
  public static final Duration TIMEOUT_MAX = Duration.ofDays(1);

  /** The upper limit of {@code outstandingMax}. */
  public static final int OUTSTANDING_MAX = 64;

  /** 30 s to connect, 30 s for each message, no half-close, 4 queries at a time. */
  public static final ClientOptions DEFAULTS =
      new ClientOptions(Duration.ofSeconds(30), Duration.ofSeconds(30), false, 4, SocketLayer.NONE);

  /**
   * Checks the ranges.
   *
   * @throws IllegalArgumentException if a timeout is outside 1 ms..1 day, or the number of queries
   *     outside 1..64
   */
  public ClientOptions {
    checkTimeout("connect timeout", connectTimeout);
    checkTimeout("data timeout", dataTimeout);
    if (outstandingMax < 1 || outstandingMax > OUTSTANDING_MAX) {
      throw new IllegalArgumentException(
          "invalid number of outstanding queries: "
              + outstandingMax
              + " (expected 1.."
              + OUTSTANDING_MAX
              + ")");
    }
  }

  private static void checkTimeout(String name, Duration timeout) {
    if (timeout.compareTo(Duration.ofMillis(1)) < 0 || timeout.compareTo(TIMEOUT_MAX) > 0) {
      throw new IllegalArgumentException(
          name
              + " "
              + DurationText.ofTimeout(timeout)
              + " is out of range (expected 1 ms to 1 day)");
    }
  }

  /** Returns a copy with this connect timeout. */
  public ClientOptions withConnectTimeout(Duration timeout) {
    return new ClientOptions(timeout, dataTimeout, halfClose, outstandingMax, layer);
  }

  /** Returns a copy with this data timeout. */
  public ClientOptions withDataTimeout(Duration timeout) {
    return new ClientOptions(connectTimeout, timeout, halfClose, outstandingMax, layer);
  }

  /** Returns a copy with half-close on or off. */
  public ClientOptions withHalfClose(boolean enabled) {
    return new ClientOptions(connectTimeout, dataTimeout, enabled, outstandingMax, layer);
  }

  /** Returns a copy with this limit on unanswered queries. */
  public ClientOptions withOutstandingMax(int queries) {
    return new ClientOptions(connectTimeout, dataTimeout, halfClose, queries, layer);
  }

  /** Returns a copy with this socket layer. */
  public ClientOptions withLayer(SocketLayer socketLayer) {
    return new ClientOptions(connectTimeout, dataTimeout, halfClose, outstandingMax, socketLayer);
  }
}
