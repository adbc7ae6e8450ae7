package bindery.kea.check;

import java.nio.file.Path;
import java.util.Optional;

/**
 * Names the certificates that the HA feeder uses with Kea.
 *
 * @param certificate the feeder's server and client certificate; empty if it listens without TLS
 * @param clientCa verifies Kea when Kea connects; empty if the feeder requires no certificate
 * @param keaCa verifies Kea when the feeder connects; empty for the JDK's trust store
 */
public record FeederTlsFiles(
    Optional<Path> certificate, Optional<Path> clientCa, Optional<Path> keaCa) {
  public static final FeederTlsFiles NONE =
      new FeederTlsFiles(Optional.empty(), Optional.empty(), Optional.empty());
}
