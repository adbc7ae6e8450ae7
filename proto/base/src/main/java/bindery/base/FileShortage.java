package bindery.base;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes "too many open files" failures, which would otherwise look like disk errors, and
 * supplies advice for them.
 */
public final class FileShortage {
  /** The advice on raising the file descriptor limit. */
  public static final String RAISE =
      "raise the open file limit (LimitNOFILE in the systemd unit, or ulimit -Hn before starting"
          + " the process)";

  /** The cause and the advice, for the end of an error message. */
  public static final String REMEDY =
      "this process has too many open files: " + RAISE + ", then restart this node";

  // Matches both the per-process and the system-wide error.
  private static final String OS_MESSAGE = "too many open files";

  private FileShortage() {}

  /** Returns whether the failure was caused by running out of file descriptors. */
  public static boolean isCauseOf(@Nullable Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (String.valueOf(cause.getMessage()).toLowerCase(Locale.ROOT).contains(OS_MESSAGE)) {
        return true;
      }
    }
    return false;
  }

  /** Returns {@link #REMEDY} if {@link #isCauseOf} is true, and {@code otherwise} if not. */
  public static String advice(Throwable failure, String otherwise) {
    return isCauseOf(failure) ? REMEDY : otherwise;
  }
}
