package bindery.cli.admin;

import bindery.command.Durations;
import bindery.v1.SourceStatus;
import bindery.v1.StatusResponse;
import java.util.Optional;

/**
 * Formats a source's last contact with the cluster, for {@code bindery status} and {@code bindery
 * source list}.
 */
final class LastContact {
  private LastContact() {}

  static String format(StatusResponse status, SourceStatus source) {
    if (source.hasHeardMillis()) {
      return ago(source.getHeardMillis());
    }
    // Nodes up to 0.6.0 report only whether a feeder is connected, and the time of the last update.
    if (source.hasLagMillis()
        || source.getFeedersList().stream().anyMatch(feeder -> !feeder.getAddress().isEmpty())) {
      return ago(0);
    }
    return source.getLastItemMillis() == 0
        ? "never"
        : ago(Math.max(0, status.getClusterTimeMillis() - source.getLastItemMillis()));
  }

  /** Returns a note if the source's feeder may have stopped later than {@link #format} says. */
  static Optional<String> findCaveat(StatusResponse status, SourceStatus source) {
    return source.getDisconnected() && !source.hasHeardMillis() && source.getLastItemMillis() != 0
        ? Optional.of(
            "Note: node %s runs an older version, so the time shown for source %s is that of its last update; its feeder may have stopped later"
                .formatted(status.getNode(), source.getName()))
        : Optional.empty();
  }

  private static String ago(long millis) {
    return Durations.format(millis / 1_000) + " ago";
  }
}
