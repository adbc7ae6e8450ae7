package bindery.kea;

import java.io.IOException;

/**
 * Supplies the configuration text of a Kea server, from a file or from the server itself. Not
 * thread-safe.
 */
public interface KeaConfigProvider {
  String name();

  /**
   * Returns a token that changes whenever the configuration may have changed. Cheap to call.
   *
   * @throws IOException if the configuration is unavailable
   */
  String changeToken() throws IOException;

  /**
   * Returns the configuration in Kea's extended JSON: an object that contains {@code Dhcp6}.
   *
   * @throws KeaRefusedException if Kea refuses the command
   * @throws java.net.ConnectException if Kea is not running, so there are no leases to feed either
   * @throws IOException on a temporary failure
   * @throws KeaFormatException if the content is not a configuration
   */
  byte[] read() throws IOException, KeaFormatException, InterruptedException;
}
