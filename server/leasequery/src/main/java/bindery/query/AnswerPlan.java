package bindery.query;

import bindery.store.scan.BindingSelector;
import bindery.wire.Status;
import bindery.wire.StatusCode;
import java.util.Optional;
import java.util.OptionalLong;

/** Describes how a query is answered: by scanning bindings, or by a refusal. */
public sealed interface AnswerPlan {
  /**
   * Scans the selected bindings and sends them.
   *
   * @param isBulk whether many bindings may match
   * @param ifEmpty the refusal to send instead of an empty answer; empty if an empty answer is safe
   * @param silentSince when a source went silent, in seconds since 2000; leases that expired later
   *     do not justify an empty answer. Empty if no source is silent
   */
  public record Scan(
      BindingSelector selector, boolean isBulk, Optional<Refuse> ifEmpty, OptionalLong silentSince)
      implements AnswerPlan {}

  /**
   * Replies with an error status only (S-44).
   *
   * @param closesConnection whether the connection is then drained and closed; always true for
   *     QueryTerminated
   * @param withheld why an empty answer is withheld; empty if the query itself is refused
   */
  public record Refuse(Status status, boolean closesConnection, Optional<WithheldReason> withheld)
      implements AnswerPlan {
    public static Refuse with(StatusCode code, String reason) {
      return of(new Status(code, reason), Optional.empty());
    }

    static Refuse withheld(WithheldReason reason) {
      return of(reason.status(), Optional.of(reason));
    }

    private static Refuse of(Status status, Optional<WithheldReason> withheld) {
      return new Refuse(status, status.code().equals(StatusCode.QUERY_TERMINATED), withheld);
    }

    /** Returns true for QueryTerminated, which the requestor can retry later. */
    boolean isTermination() {
      return status.code().equals(StatusCode.QUERY_TERMINATED);
    }
  }
}
