package bindery.base;

import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/** Unwraps exceptions to find the underlying cause of a failure. */
public final class FutureFailure {
  private static final int CAUSES_MAX = 100; // cause chains can be cyclic

  private FutureFailure() {}

  /** Strips {@code CompletionException} and {@code ExecutionException} wrappers; never null. */
  public static Throwable cause(Throwable failure) {
    Throwable cause = failure;
    while ((cause instanceof CompletionException || cause instanceof ExecutionException)
        && cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause;
  }

  /** Returns the root cause, or the failure itself if it has no cause. */
  public static Throwable root(Throwable failure) {
    Throwable root = failure;
    for (int i = 0; i < CAUSES_MAX && root.getCause() != null; i++) {
      root = root.getCause();
    }
    return root;
  }

  /** Returns the root cause's message, or its class name if it has none. */
  public static String rootText(Throwable failure) {
    Throwable root = root(failure);
    return root.getMessage() == null ? root.toString() : root.getMessage();
  }
}
