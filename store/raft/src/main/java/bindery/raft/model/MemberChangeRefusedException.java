package bindery.raft.model;

/**
 * Thrown when a membership change or leadership transfer is refused. Nothing has changed unless the
 * message says so.
 */
public final class MemberChangeRefusedException extends Exception {
  private static final long serialVersionUID = 1L;

  public MemberChangeRefusedException(String message) {
    super(message);
  }
}
