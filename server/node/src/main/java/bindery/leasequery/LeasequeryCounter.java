package bindery.leasequery;

import java.util.Locale;

/**
 * Lists the leasequery server's counters. Each constant is exported automatically as the metric
 * {@code bindery_leasequery_..._total}.
 */
public enum LeasequeryCounter {
  CONNECTIONS("Leasequery connections accepted."),
  TURNED_AWAY(
      "Connections rejected because the address is not in leasequery.requestors, or because the TLS"
          + " handshake or the certificate check failed."),
  PROXY_HEADER_ERRORS(
      "Connections rejected because a listed proxy sent no valid PROXY header, or because another"
          + " peer sent one."),
  OVER_CAP("Connections closed because the wait queue was full."),
  OVER_REQUESTOR_CAP(
      "Connections closed because their address had used its share of the wait queue."),
  KEPT_FOR_OTHERS("Connections closed because the rest of the wait queue is reserved for others."),
  /** Their queries got QueryTerminated. */
  WAIT_TIMEOUTS("Connections closed because they waited longer than max-wait."),
  /** The longest-idle ones first (RFC 5460 7.4). */
  IDLE_EVICTED("Idle connections closed because more than max-connections were open."),
  GUESSED("Connections closed after too many consecutive empty replies (max-empty-replies)."),
  STALLED("Connections closed because the requestor sent or read data too slowly."),
  IDLE_CLOSED("Connections closed because they were idle for longer than idle-timeout."),
  OVER_TIME("Answers terminated because they took longer than max-answer-time."),
  BINDINGS("Messages with client data sent over TCP."),
  BYTES("Bytes of answers sent over TCP."),
  ACTIVE_QUERIES("Active leasequeries received, including refused ones."),
  UDP_LINKS_LEFT_OUT(
      "Links omitted from UDP replies because they have no usable address of their own.");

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
