package bindery.raft.model;

import java.util.Optional;

public interface Leadership {
  /** Returns whether this node leads and may propose. */
  boolean isLeader();

  Optional<String> leader();
}
