package bindery.raft;

import java.util.Optional;

/** Who leads, as this node knows. */
interface Leadership {
  /** Whether this node leads and may propose. */
  boolean isLeader();

  /** The leader's name; empty if unknown. */
  Optional<String> leader();
}
