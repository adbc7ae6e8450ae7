package bindery.kea.ha.server;

import bindery.kea.config.KeaEndpoint;

/** Reads the status, the leases and the configuration of one Kea server. */
public interface KeaClient extends KeaEndpoint, KeaServer {
  /** Returns whether the server has refused the user or password of the last request. */
  default boolean hasRefusedPassword() {
    return false;
  }
}
