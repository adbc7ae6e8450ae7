package bindery.raft.model;

import java.io.IOException;

/**
 * Thrown when the other members have a level that this version no longer runs. Another start of
 * this node does not help, and would cost each peer another checkpoint.
 */
public final class OldClusterException extends IOException {
  private static final long serialVersionUID = 1L;

  public OldClusterException(String message) {
    super(message);
  }
}
