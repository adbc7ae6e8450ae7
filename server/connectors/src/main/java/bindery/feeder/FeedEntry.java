package bindery.feeder;

import bindery.model.Duid;
import bindery.util.Plural;
import bindery.v1.Exchange;

/** Represents one input record: an update, or input that is malformed, skipped or ignored. */
public sealed interface FeedEntry {
  LineRange lines();

  public record Update(LineRange lines, Exchange exchange) implements FeedEntry {}

  /**
   * Input that cannot be fed.
   *
   * @param lease the text in the address field, used to recognize the same error again; empty if
   *     unknown
   * @param reason what was found and what was expected
   */
  public record Malformed(LineRange lines, String lease, String reason) implements FeedEntry {
    public Malformed(LineRange lines, String reason) {
      this(lines, "", reason);
    }
  }

  /**
   * Well-formed input whose client has an invalid DUID, so that the cluster cannot store it.
   *
   * <p>Unlike a {@link Malformed}, it does not make a resync incomplete. The input shows that this
   * client holds the leases, so the resync removes no lease that another client still holds.
   *
   * @param reason what was found, what was expected
   */
  record Skipped(LineRange lines, String reason) implements FeedEntry {
    public static String invalidDuid(int size) {
      return "invalid DUID length of %s (expected %s..%s)"
          .formatted(Plural.of(size, "octet"), Duid.SIZE_MIN, Duid.SIZE_MAX);
    }
  }

  /** Valid input that the cluster does not store, with a short label for the summary. */
  public record Ignored(LineRange lines, String kind) implements FeedEntry {
    /** The last row is incomplete: still being written, or truncated. */
    public static final String UNFINISHED = "unfinished row";

    /** The file has no bytes: the server has not started yet, or the file was truncated. */
    public static final String EMPTY = "empty file";
  }

  /**
   * A range of input lines, numbered from 1.
   *
   * @param name the file name, or {@code -} for standard input
   * @param count the number of lines with content, including a joined row from outside the range;
   *     at least 1, except in {@link #NONE}
   */
  public record LineRange(String name, long first, long last, int count) {
    /** Used for control items, which have no input line. */
    public static final LineRange NONE = new LineRange("-", 0, 0, 0);

    public static LineRange of(String name, long line) {
      return new LineRange(name, line, line, 1);
    }

    @Override
    public String toString() {
      return name + ":" + first + (last == first ? "" : "-" + last);
    }
  }
}
