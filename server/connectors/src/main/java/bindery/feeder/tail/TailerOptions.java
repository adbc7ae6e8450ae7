package bindery.feeder.tail;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * Holds the settings of a lease file tailer.
 *
 * @param source the DHCPv6 server that owns the bindings
 * @param feeder the tailer's feeder name within the source
 * @param file the lease file at the start
 * @param isAuthoritative whether the files contain all leases of the source, so that a full resync
 *     removes any others
 * @param pollInterval the poll interval, at most {@link #POLL_INTERVAL_MAX}
 * @param positionFile the file that stores the position; empty to store none
 * @param callTimeout the per-server timeout of calls other than the feed stream
 */
public record TailerOptions(
    String source,
    String feeder,
    Path file,
    boolean isAuthoritative,
    Duration pollInterval,
    Optional<Path> positionFile,
    Duration callTimeout) {
  /** Short enough that no server can run two cleanups between polls. */
  public static final Duration POLL_INTERVAL_MAX = Duration.ofMillis(500);

  public TailerOptions {
    if (pollInterval.compareTo(Duration.ofMillis(1)) < 0
        || pollInterval.compareTo(POLL_INTERVAL_MAX) > 0) {
      throw new IllegalArgumentException(
          "invalid poll interval of %sms (expected 1ms..%sms)"
              .formatted(pollInterval.toMillis(), POLL_INTERVAL_MAX.toMillis()));
    }
    if (file.toString().indexOf('\n') >= 0) {
      throw new IllegalArgumentException("the path of the lease file must not contain a line feed");
    }
  }

  /** Returns a further state file beside the position file; empty if no position is saved. */
  public Optional<Path> stateFile(String extension) {
    return positionFile.map(position -> Path.of(position + "." + extension));
  }

  SavedPosition.Owner positionOwner(Path leaseFile) {
    return new SavedPosition.Owner(
        source, feeder, leaseFile.toAbsolutePath().normalize().toString());
  }
}
