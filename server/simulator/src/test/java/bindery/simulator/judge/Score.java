package bindery.simulator.judge;

/**
 * Lists what the judge counts, in minutes for each prefix unless stated. Less is better. A missing
 * route is <em>warned</em> while {@code bindery health} shows a source warning that can cost
 * routes, and <em>silent</em> otherwise.
 */
public enum Score {
  /** A route is missing or wrong. Its server has the lease, and a feeder could read it. */
  LOST_SILENT,
  LOST_WARNED,
  /** A feeder could read the lease, but its server has lost it, or has let it expire early. */
  DROPPED_SILENT,
  DROPPED_WARNED,
  /** No feeder could read the lease. Only the lack of a warning is Bindery's fault. */
  UNFED_SILENT,
  UNFED_WARNED,
  /** Two customers were promised the prefix, and the other one has the route. */
  DOUBLE,
  /** The answer has a route that no client was promised. */
  SURPLUS,
  /** The query for a link fails. It is counted once for each link. */
  REFUSED,
  /** History is certain that a client held the prefix, and that is wrong. */
  WRONG_HOLDER,
  /** History is certain that nobody held a customer's prefix. */
  WRONG_NOBODY,
  /** History is certain and wrong, and no feeder could read the grant or the Release in time. */
  WRONG_UNFED,
  /** History was certain and right, and is unknown at the end of the day. */
  FORGOTTEN,
  /** History is unknown at the end of the day. */
  UNKNOWN,
  /** A warning says that routes may be missing, and none is. It is counted once for the source. */
  NEEDLESS_WARNING,
  /**
   * A calm day has a warning, or one that claims a loss has outlasted a planned job. It is counted
   * once for the source.
   */
  NOISE,
  /**
   * An HA day has an undone lease or a refused item. Or it ends with a difference from Kea, an
   * unfinished reconciliation, an open gap or a damaged store.
   */
  UNREPAIRED,

  /** An exception has ended a task of the product or of the simulator. */
  CRASH;

  public String label() {
    return Labels.of(this);
  }

  /** Returns the score with this label, or throws {@link IllegalArgumentException}. */
  public static Score parse(String label) {
    return Labels.parse(Score.class, "score", label);
  }
}
