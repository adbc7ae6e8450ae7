package bindery.leasequery.stats;

import bindery.query.Answer;

/** Lists the ways in which a query can end, for the metrics and the audit log. */
public enum QueryOutcome {
  /** Bindings were sent, followed by DONE. */
  ANSWERED,
  /** The reply said that nothing matches. */
  EMPTY,
  /** The reply had an error status other than QueryTerminated. */
  REFUSED,
  /** QueryTerminated was sent, before or after the first binding. */
  TERMINATED,
  /** No reply was sent, as the protocol requires for such a message. */
  DISCARDED,
  /** A UDP query was over a limit, or its reply could not be built or sent. */
  UNANSWERED,
  /** The connection closed before the answer ended. */
  CUT_OFF;

  public static QueryOutcome of(Answer.Result result) {
    return switch (result) {
      case IN_PROGRESS -> CUT_OFF;
      case ANSWERED -> ANSWERED;
      case EMPTY -> EMPTY;
      case REFUSED -> REFUSED;
      case TERMINATED -> TERMINATED;
    };
  }
}
