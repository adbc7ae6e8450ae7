package bindery.apiclient;

import io.grpc.Status;

/** Thrown when a call to a node's gRPC API fails, is refused or gets no response. */
public final class ApiException extends Exception {
  public enum Kind {
    /** No server was reachable, or none had a leader, within the timeout. */
    UNREACHABLE,
    /** A server refused the request and supplied the message. A retry would fail again. */
    REFUSED,
    NOT_FOUND,
    /** Another session of this feeder has taken over, or the epoch is outdated. */
    FENCED,
    /**
     * The cluster was restored or rebuilt, so acknowledged updates may be lost. Feed everything
     * again with a new epoch.
     */
    RESTORED,
    /** The request may or may not have been applied. */
    UNKNOWN_OUTCOME,
    /** Any other error in the server or the transport. */
    OTHER
  }

  private final Kind kind;

  public ApiException(Kind kind, String message) {
    super(message);
    this.kind = kind;
  }

  public ApiException(Kind kind, String message, Throwable cause) {
    super(message, cause);
    this.kind = kind;
  }

  public Kind kind() {
    return kind;
  }

  /** Returns whether the request itself was refused, and not its caller or its time. */
  public boolean isInvalidRequest() {
    return Status.fromThrowable(this).getCode() == Status.Code.INVALID_ARGUMENT;
  }

  /** Returns whether the certificate or the local user was refused. A later call may succeed. */
  public boolean isUnauthenticated() {
    return Status.fromThrowable(this).getCode() == Status.Code.UNAUTHENTICATED;
  }
}
