package bindery.simulator.world;

import java.util.Locale;

/**
 * Describes one difference between the server's replies and what Bindery shows.
 *
 * @param subject the lease, or the message of an error
 * @param detail what a reader needs to find the cause
 */
public record Fault(Kind kind, String subject, String detail) {
  /** Lists the kinds of fault. */
  public enum Kind {
    /** A customer's lease is absent. */
    MISSING,
    /** A customer's lease, or a part of its prefix, leads to another client or line. */
    WRONG,
    /** A lease is present, although no grant allows it. */
    SURPLUS,
    /** A customer's lease has the lifetime of another grant, so its route can end early. */
    OUTDATED,
    /** A query got no successful answer. */
    FAILED;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public static Fault failure(String message) {
    return new Fault(Kind.FAILED, message, message);
  }

  /** Adds the name of the server or router that has this fault. */
  public Fault at(String name) {
    return new Fault(kind, subject, name + ": " + detail);
  }

  @Override
  public String toString() {
    return kind + ": " + detail;
  }
}
