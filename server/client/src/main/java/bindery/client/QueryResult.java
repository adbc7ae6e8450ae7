package bindery.client;

import bindery.wire.Status;
import java.util.OptionalLong;

/**
 * Describes how one bulk leasequery ended (RFC 5460 6.3.1).
 *
 * @param outcome whether the received data is complete
 * @param status the status of the server's REPLY if it refused, else of its DONE; Success if it
 *     sent none
 * @param reason why the answer is incomplete or no server was reached; empty for other outcomes
 * @param baseTime the last base-time received, in seconds since 2000; empty if there was none
 * @param clientDataCount the number of delivered messages with client data
 */
public record QueryResult(
    Outcome outcome, Status status, String reason, OptionalLong baseTime, long clientDataCount) {

  /** Returns whether all bindings that match the query were received; there may be none. */
  public boolean isComplete() {
    return outcome == Outcome.COMPLETE || outcome == Outcome.NOTHING_FOUND;
  }

  /** The ways a query can end. */
  public enum Outcome {
    /** All matching bindings were received. */
    COMPLETE,
    /** The server reported that no binding matches. */
    NOTHING_FOUND,
    /** The server did not run the query; the status gives the reason. */
    REFUSED,
    /**
     * The server or the connection cut the answer off, or a message was unusable. The received data
     * is valid, but the absence of a binding proves nothing.
     */
    INCOMPLETE,
    /** No server was reachable, so the query was not sent. */
    UNREACHABLE
  }
}
