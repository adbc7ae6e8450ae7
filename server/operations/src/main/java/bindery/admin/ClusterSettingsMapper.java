package bindery.admin;

import bindery.log.v1.Settings;
import bindery.util.DurationText;
import bindery.v1.SetSettingsRequest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Validates changes to cluster-wide settings, and formats them as in a configuration file. */
final class ClusterSettingsMapper {
  private static final long DAY_SECONDS = 86_400;

  // 100 years; adding more to a timestamp could overflow.
  private static final long SECONDS_MAX = 36_500 * DAY_SECONDS;

  private ClusterSettingsMapper() {}

  /** Returns the formatted values by name, omitting unset ones. */
  static Map<String, String> format(Settings settings) {
    Map<String, String> values = new LinkedHashMap<>();
    if (settings.hasRetainEndedSeconds()) {
      values.put("retain-ended", DurationText.ofSeconds(settings.getRetainEndedSeconds()));
    }
    if (settings.hasRetainHistorySeconds()) {
      long seconds = settings.getRetainHistorySeconds();
      boolean isDays = seconds > DAY_SECONDS && seconds % DAY_SECONDS == 0;
      values.put(
          "retain-history", isDays ? seconds / DAY_SECONDS + "d" : DurationText.ofSeconds(seconds));
    }
    if (settings.hasSourceSilentAfterSeconds()) {
      values.put(
          "source-silent-after", DurationText.ofSeconds(settings.getSourceSilentAfterSeconds()));
    }
    if (settings.hasSweepLimitPermille()) {
      values.put("sweep-limit", formatPercentage(settings.getSweepLimitPermille()));
    }
    return values;
  }

  /** Returns a warning for each configured setting that differs from the cluster's. */
  static List<String> mismatchWarnings(Settings cluster, Settings configured) {
    Map<String, String> clusterValues = format(cluster);
    List<String> warnings = new ArrayList<>();
    format(configured)
        .forEach(
            (name, value) -> {
              String effective = clusterValues.getOrDefault(name, value);
              if (!effective.equals(value)) {
                warnings.add(
                    String.format(
                        "feed.%s is %s in the cluster but %s in this node's"
                            + " configuration; the cluster's value applies. Change it with"
                            + " `bindery settings set`, or correct the configuration",
                        name, effective, value));
              }
            });
    return warnings;
  }

  /**
   * Validates and converts a request.
   *
   * @throws IllegalArgumentException if it is empty or a value is out of range
   */
  static Settings fromRequest(SetSettingsRequest request) {
    Settings.Builder settings = Settings.newBuilder();
    if (request.hasRetainEndedSeconds()) {
      settings.setRetainEndedSeconds(checkSeconds("retain_ended", request.getRetainEndedSeconds()));
    }
    if (request.hasRetainHistorySeconds()) {
      settings.setRetainHistorySeconds(
          checkSeconds("retain_history", request.getRetainHistorySeconds()));
    }
    if (request.hasSourceSilentAfterSeconds()) {
      settings.setSourceSilentAfterSeconds(
          checkSeconds("source_silent_after", request.getSourceSilentAfterSeconds()));
    }
    if (request.hasSweepLimitPermille()) {
      int permille = request.getSweepLimitPermille();
      if (permille < 0 || permille > 1_000) {
        throw new IllegalArgumentException(
            "sweep_limit_permille " + Integer.toUnsignedString(permille) + " (expected 0..1000)");
      }
      settings.setSweepLimitPermille(permille);
    }
    if (settings.build().equals(Settings.getDefaultInstance())) {
      throw new IllegalArgumentException("the request contains no setting (expected at least one)");
    }
    return settings.build();
  }

  static long checkSeconds(String name, long seconds) {
    if (seconds < 1 || seconds > SECONDS_MAX) {
      throw new IllegalArgumentException(
          "%s_seconds %s (expected 1..%s)"
              .formatted(name, Long.toUnsignedString(seconds), SECONDS_MAX));
    }
    return seconds;
  }

  private static String formatPercentage(int permille) {
    return permille / 10 + (permille % 10 == 0 ? "" : "." + permille % 10) + "%";
  }
}
