package bindery.raft.model;

import java.io.IOException;

/**
 * Thrown when a node refuses to start because its whole cluster has a level that this version no
 * longer runs. Another start does not help, and would cost each peer another checkpoint.
 */
public final class OldClusterException extends IOException {
  private static final long serialVersionUID = 1L;

  public OldClusterException(String message) {
    super(message);
  }
}
