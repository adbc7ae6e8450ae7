package bindery.query;

import bindery.wire.Status;
import bindery.wire.StatusCode;

/**
 * Lists the reasons for which a query gets an error status instead of a possibly incomplete or
 * empty answer. A relay trusts an empty answer and withdraws its customers' routes, so one is sent
 * only when it is certain.
 */
public enum WithheldReason {
  /** Nothing was ever committed. */
  NEVER_FED(
      StatusCode.QUERY_TERMINATED,
      "no DHCPv6 server has fed any bindings yet",
      "start a feeder, see bindery feed"),
  /** The only source's first sync is still running. */
  FIRST_SYNC(
      StatusCode.QUERY_TERMINATED,
      "the first sync of the DHCPv6 server's bindings is still running",
      "wait for it, see bindery source list"),
  /** Nothing was found, and a later source's first sync is still running. */
  LATER_FIRST_SYNC(
      StatusCode.QUERY_TERMINATED,
      "nothing found, but the first sync of another DHCPv6 server's bindings is still running",
      "wait for it, see bindery source list"),
  /** Nothing was found, and a source's first sync ended incomplete. */
  PARTLY_FED(
      StatusCode.QUERY_TERMINATED,
      "nothing found, but not all of the DHCPv6 server's bindings could be fed",
      "mend what the feeder rejected and resync, see bindery source list"),
  /** The only leases found expired after their source went silent. */
  SILENT(
      StatusCode.QUERY_TERMINATED,
      "what was held has run out since its DHCPv6 server was last heard of: it may hold all the"
          + " same",
      "have the source's feeder reach its server, see bindery source list"),
  /** The bindings of the queried link are being re-homed. */
  REHOMING(
      StatusCode.QUERY_TERMINATED,
      "links were changed, and the bindings of this one are still being moved; ask again shortly",
      "wait for the job, see bindery status"),
  /** The query is by relay-ID, and no source supplies relay-IDs. */
  RELAY_ID_NEVER_FED(
      StatusCode.UNKNOWN_QUERY_TYPE,
      "no binding of a current source has carried a relay-ID",
      "a Kea server keeps it only with store-extended-info: true"),
  /** The query is by remote-ID, and no source supplies remote-IDs. */
  REMOTE_ID_NEVER_FED(
      StatusCode.UNKNOWN_QUERY_TYPE,
      "no binding of a current source has carried a remote-ID",
      "a Kea server keeps it only with store-extended-info: true");

  // StatusCode is an immutable record, although its type is not annotated.
  @SuppressWarnings("ImmutableEnumChecker")
  private final StatusCode code;

  private final String reason;
  private final String remedy;

  WithheldReason(StatusCode code, String reason, String remedy) {
    this.code = code;
    this.reason = reason;
    this.remedy = remedy;
  }

  Status status() {
    return new Status(code, reason);
  }

  String reason() {
    return reason;
  }

  String remedy() {
    return remedy;
  }
}
