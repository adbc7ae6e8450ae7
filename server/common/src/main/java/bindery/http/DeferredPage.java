package bindery.http;

import java.util.function.BooleanSupplier;

/**
 * Represents a complete response that takes long to compute. It shares the threads and the limit of
 * {@link StreamedPage}, but its status can depend on the outcome.
 */
@FunctionalInterface
public non-sealed interface DeferredPage extends Page {
  /**
   * Computes the response. Runs on its own thread and may block.
   *
   * @param isClosed returns true once the client has closed the connection
   */
  PageResponse compute(BooleanSupplier isClosed);
}
