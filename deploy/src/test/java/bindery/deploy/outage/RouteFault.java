package bindery.deploy.outage;

import java.util.Locale;

/**
 * Describes one difference between Kea's replies and a routing table or an answer.
 *
 * @param subject the prefix, or the message of an error
 * @param detail what a reader needs to find the cause
 */
record RouteFault(Kind kind, String subject, String detail) {
  /** The kinds of fault, which a day counts separately. */
  enum Kind {
    /** A customer's prefix is absent. */
    MISSING,
    /** A customer's prefix, or a part of it, leads to another client. */
    WRONG,
    /** A prefix is present, although it has ended or belongs to a test client. */
    SURPLUS,
    /** A customer's prefix has the lifetime of an earlier grant, so its route would end early. */
    OUTDATED,
    /** A query got no successful answer. */
    FAILED;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  static RouteFault of(Kind kind, BadDayCustomers.Grant grant) {
    return new RouteFault(kind, grant.prefix(), grant.toString());
  }

  static RouteFault failure(String message) {
    return new RouteFault(Kind.FAILED, message, message);
  }

  /** Adds the name of the server or router that has this fault. */
  RouteFault at(String name) {
    return new RouteFault(kind, subject, name + ": " + detail);
  }
}
