package bindery.feeder;

import bindery.model.Duid;
import bindery.v1.Exchange;

/** What was read next of what a source has to tell. */
public sealed interface FeedEntry {
  /** The lines it was read from. */
  Lines lines();

  /** An exchange to be fed. */
  record Update(Lines lines, Exchange exchange) implements FeedEntry {}

  /**
   * Input that cannot be fed.
   *
   * @param lease what stands in the place of its address, by which the same fault is known again;
   *     empty if that is not known
   * @param reason what was found, what was expected
   */
  record Fault(Lines lines, String lease, String reason) implements FeedEntry {
    /** Of no known lease. */
    public Fault(Lines lines, String reason) {
      this(lines, "", reason);
    }
  }

  /**
   * Well-formed input whose client has an invalid DUID, so that the cluster cannot store it.
   *
   * <p>Unlike a {@link Fault}, it does not make a resync incomplete. The input shows that this
   * client holds the leases, so the resync removes no lease that another client still holds.
   *
   * @param reason what was found, what was expected
   */
  record Skipped(Lines lines, String reason) implements FeedEntry {
    /** Returns the reason for a DUID of that many octets. */
    public static String invalidDuid(int size) {
      return "a DUID of "
          + size
          + " octets (expected "
          + Duid.SIZE_MIN
          + ".."
          + Duid.SIZE_MAX
          + ")";
    }
  }

  /**
   * Input that is sound, but none of the cluster's business.
   *
   * @param kind what it is, in a word
   */
  record LeftOut(Lines lines, String kind) implements FeedEntry {
    /** What the input ends with is in pieces: still being written, or cut off. */
    public static final String UNFINISHED = "unfinished row";

    /** The file has no bytes: the server has not started yet, or the file was truncated. */
    public static final String EMPTY = "empty file";
  }

  /**
   * Some lines of an input.
   *
   * @param name the file's, or {@code -} for standard input
   * @param first from 1
   * @param last from 1
   * @param count how many of these lines hold something, at least 1, save of {@link #NONE}
   */
  record Lines(String name, long first, long last, int count) {
    /** No line: of what a feed says of itself. */
    public static final Lines NONE = new Lines("-", 0, 0, 0);

    public static Lines of(String name, long line) {
      return new Lines(name, line, line, 1);
    }

    /** {@code NAME:LINE} or {@code NAME:FIRST-LAST}. */
    @Override
    public String toString() {
      return name + ":" + first + (last == first ? "" : "-" + last);
    }
  }
}
