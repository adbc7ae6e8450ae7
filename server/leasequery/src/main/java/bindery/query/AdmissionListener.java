package bindery.query;

import bindery.store.ReadPoint;
import java.util.List;

/**
 * Receives the result of {@link AnswerFactory#admit(List, Function, AdmissionListener)}, on a
 * thread that must not be blocked. Each query is reported exactly once.
 *
 * @param <T> the caller's record of a query
 */
public interface AdmissionListener<T> {
  /** Reports queries that may be answered from any snapshot that is pinned from now on. */
  void onAdmitted(List<T> queries, ReadPoint point);

  /** Reports queries that cannot be answered now, with a reason for the requestor. */
  void onRefused(List<T> queries, String reason);
}
