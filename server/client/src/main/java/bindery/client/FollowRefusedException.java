package bindery.client;

import bindery.model.HostPort;
import bindery.wire.Status;

/**
 * Thrown when a server permanently refuses a subscription to changes, either in general or for this
 * requestor. Retrying does not help.
 */
public final class FollowRefusedException extends Exception {
  private static final long serialVersionUID = 1L;

  private final transient HostPort server;
  private final transient Status status;

  FollowRefusedException(HostPort server, Status status) {
    super("cannot follow changes at " + server + ": " + status);
    this.server = server;
    this.status = status;
  }

  /** Returns the server that refused. */
  public HostPort server() {
    return server;
  }

  /** Returns the status that explains the refusal. */
  public Status status() {
    return status;
  }
}
