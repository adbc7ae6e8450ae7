package bindery.deploy.kea.replies;

import bindery.deploy.kea.SubscriberLine;
import bindery.simulator.world.Grant;

/** Adds to a grant its line and its origin. Times are milliseconds since 1970. */
final class LineGrant extends Grant {
  final SubscriberLine line;
  final Origin origin;

  /** Whether the cluster was seen to know this line, and the lease has had no other since. */
  boolean isConfirmed;

  enum Origin {
    REPLY,
    REGISTRATION,
    /** Kea's administrator or Kea's own rules, of which the client has heard nothing. */
    SERVER
  }

  LineGrant(
      String lease, String client, SubscriberLine line, Origin origin, long from, long expiry) {
    super(lease, client, nameOf(line), origin != Origin.SERVER, from, expiry);
    this.line = line;
    this.origin = origin;
  }

  /** Returns the line's remote-ID, as lookups print it. */
  static String nameOf(SubscriberLine line) {
    return "32473:" + line.name();
  }

  boolean isRegistered() {
    return origin == Origin.REGISTRATION;
  }
}
