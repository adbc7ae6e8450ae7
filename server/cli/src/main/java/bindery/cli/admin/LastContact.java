package bindery.cli.admin;

import bindery.util.DurationText;
import bindery.v1.SourceStatus;

/**
 * Formats a source's last contact with the cluster, for {@code bindery status} and {@code bindery
 * source list}.
 */
final class LastContact {
  private LastContact() {}

  static String format(SourceStatus source) {
    return source.hasHeardMillis()
        ? DurationText.format(source.getHeardMillis() / 1_000) + " ago"
        : "never";
  }
}
