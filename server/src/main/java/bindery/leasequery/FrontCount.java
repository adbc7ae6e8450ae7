package bindery.leasequery;

import java.util.Locale;

/**
 * What the front counts since its start, each with its metric {@code bindery_leasequery_..._total}.
 * A line here is all that a further one needs, beside the place that counts.
 */
public enum FrontCount {
  /** Not those that were turned away or over a cap. */
  CONNECTIONS("Connections that were accepted."),
  /** Closed at once. */
  TURNED_AWAY("Connections of requestors not listed."),
  /** Closed at once. */
  OVER_CAP("Connections closed because the wait queue was full."),
  /** Closed at once. */
  OVER_REQUESTOR_CAP(
      "Connections closed because their address had used its share of the wait queue."),
  /** Closed at once. */
  KEPT_FOR_OTHERS("Connections closed because the rest of the wait queue is reserved for others."),
  /** Their queries got QueryTerminated. */
  WAIT_TIMEOUTS("Connections closed because they waited longer than max-wait."),
  /** The longest-idle ones first (RFC 5460 7.4). */
  IDLE_EVICTED("Idle connections closed because more than max-connections were open."),
  /** Each connection once. */
  GUESSED("Connections closed after too many empty replies in a row."),
  /** A frame or an answer made too little way. */
  STALLED("Connections dropped because they stalled."),
  /** Nothing was asked for the idle time-out. */
  IDLE_CLOSED("Connections closed since they were idle."),
  /** Longer than an answer may. */
  OVER_TIME("Answers ended since they took too long."),
  /** By TCP. */
  BINDINGS("Messages with client data that were sent."),
  /** By TCP. */
  BYTES("Octets of answers that were sent."),
  /** Those that were refused, too. */
  ACTIVE_QUERIES("Active queries that were read."),
  /** By replies over UDP. */
  UDP_LINKS_LEFT_OUT("Links not named to a client's requestor, since no address leads to them.");

  private final String help;

  FrontCount(String help) {
    this.help = help;
  }

  /** The metric's name, without what all of them begin with and end in. */
  String metric() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** What the metric says of itself. */
  String help() {
    return help;
  }
}
