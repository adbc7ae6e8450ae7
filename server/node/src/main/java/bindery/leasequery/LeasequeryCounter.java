package bindery.leasequery;

import java.util.Locale;

/**
 * Lists the leasequery server's counters. Each constant is exported automatically as the metric
 * {@code bindery_leasequery_..._total}.
 */
public enum LeasequeryCounter {
  /** Excludes rejected connections. */
  CONNECTIONS("Connections that were accepted."),
  TURNED_AWAY("Connections of requestors not listed."),
  OVER_CAP("Connections closed because the wait queue was full."),
  OVER_REQUESTOR_CAP(
      "Connections closed because their address had used its share of the wait queue."),
  KEPT_FOR_OTHERS("Connections closed because the rest of the wait queue is reserved for others."),
  /** Their queries got QueryTerminated. */
  WAIT_TIMEOUTS("Connections closed because they waited longer than max-wait."),
  /** The longest-idle ones first (RFC 5460 7.4). */
  IDLE_EVICTED("Idle connections closed because more than max-connections were open."),
  GUESSED("Connections closed after too many empty replies in a row."),
  /** A frame or an answer made too little progress. */
  STALLED("Connections dropped because they stalled."),
  IDLE_CLOSED("Connections closed since they were idle."),
  OVER_TIME("Answers ended since they took too long."),
  /** TCP only. */
  BINDINGS("Messages with client data that were sent."),
  /** TCP only. */
  BYTES("Octets of answers that were sent."),
  /** Includes refused queries. */
  ACTIVE_QUERIES("Active queries that were read."),
  /** UDP only. */
  UDP_LINKS_LEFT_OUT("Links not named to a client's requestor, since no address leads to them.");

  private final String help;

  LeasequeryCounter(String help) {
    this.help = help;
  }

  /** Returns the metric name without the common prefix and suffix. */
  String metricName() {
    return name().toLowerCase(Locale.ROOT);
  }

  String help() {
    return help;
  }
}
