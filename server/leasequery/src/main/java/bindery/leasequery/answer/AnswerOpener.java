package bindery.leasequery.answer;

import bindery.query.Answer;
import bindery.store.ReadPoint;
import org.jspecify.annotations.Nullable;

/** Creates the answer that an {@link AnswerPump} streams. Called once, on a scan thread. */
@FunctionalInterface
public interface AnswerOpener {
  /**
   * Creates the answer.
   *
   * @param point null if no read point was requested or granted
   * @param endReason why the query must be terminated; null if it can be answered
   */
  Answer open(@Nullable ReadPoint point, @Nullable String endReason);
}
