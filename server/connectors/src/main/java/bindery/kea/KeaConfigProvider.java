package bindery.kea;

import java.io.IOException;

/** Supplies a Kea server's configuration text, from a file or the server. Not thread-safe. */
public interface KeaConfigProvider {
  String name();

  /** Cheaply returns a token that changes whenever the configuration may have changed. */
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
