package bindery.routes.kernel;

import java.io.BufferedReader;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses the standard error of {@code ip -force -batch} into a reason for each failed line. The
 * reason precedes the line number:
 *
 * <pre>{@code
 * RTNETLINK answers: File exists
 * Command failed -:17
 * }</pre>
 *
 * <p>Not thread-safe.
 */
final class IpBatchErrors {
  private static final Pattern FAILED = Pattern.compile("Command failed .*:(\\d{1,9})");
  private static final Pattern ERROR_PREFIX = Pattern.compile("(RTNETLINK answers|Error): ");
  private static final int REASON_SIZE_MAX = 200;
  private static final int REASONS_MAX = 100;

  private final Map<Integer, String> reasons = new LinkedHashMap<>();
  private final Map<String, String> interned = new LinkedHashMap<>();
  private String last = "";

  void read(BufferedReader in) throws IOException {
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      Matcher failed = FAILED.matcher(line);
      if (failed.matches()) {
        reasons.put(Integer.parseInt(failed.group(1)), last);
        last = "";
      } else {
        last = reason(line);
      }
    }
  }

  // Thousands of lines may fail for the same reason, so reasons are interned.
  private String reason(String line) {
    String reason = ERROR_PREFIX.matcher(line).replaceFirst("");
    String text =
        reason.length() <= REASON_SIZE_MAX ? reason : reason.substring(0, REASON_SIZE_MAX) + "...";
    String same = interned.get(text);
    if (same == null && interned.size() < REASONS_MAX) {
      interned.put(text, text);
    }
    return same == null ? text : same;
  }

  /** Returns the reasons by line number, counted from 1. */
  Map<Integer, String> reasons() {
    return reasons;
  }

  /** Returns the last message that belongs to no line; empty if there is none. */
  String trailingMessage() {
    return last;
  }
}
