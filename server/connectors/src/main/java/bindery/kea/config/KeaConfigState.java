package bindery.kea.config;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Describes what a feeder knows about Kea's configuration after one poll.
 *
 * @param config the latest readable one, and the same instance until it changes
 * @param version Kea's version; empty if it is unknown
 * @param fileChangedMillis when the file changed, in milliseconds since 1970; empty if the
 *     configuration is from the running server
 * @param isLoaded whether the configuration is from the running server, or Kea has started or
 *     reloaded since the file changed
 * @param reportedLeaseFile the path in the status of the server that supplied the configuration;
 *     Kea reports it since 3.1.2. Otherwise the path that the environment of Kea's service gives
 * @param hasLeftDataDirectory whether Kea has started without using the data directory that the
 *     feeder's environment gives
 * @param problems what is wrong with the file or the control socket
 * @param error why the configuration is missing or outdated
 * @param serverFailure why the running server could not be read
 */
public record KeaConfigState(
    Optional<KeaConfig> config,
    String version,
    OptionalLong fileChangedMillis,
    boolean isLoaded,
    Optional<String> reportedLeaseFile,
    boolean hasLeftDataDirectory,
    BackupAck backupAck,
    Map<KeaRequirement, String> problems,
    Optional<String> error,
    Optional<IOException> serverFailure) {
  public Optional<KeaSettings> settings() {
    return config.map(
        known ->
            new KeaSettings(known, version, isLoaded, reportedLeaseFile, hasLeftDataDirectory));
  }
}
