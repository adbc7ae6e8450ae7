package bindery.util;

import java.util.Optional;

/** Defines the ports of {@code bindery dev}. Each node's are 10 above the previous node's. */
public final class DevPorts {
  /** The default base port. */
  public static final int BASE = 15_470;

  /** The offset of the leasequery port. */
  public static final int LEASEQUERY = 1;

  /** The offset of the API port. */
  public static final int API = 2;

  /** The offset of the Raft port. */
  public static final int RAFT = 3;

  /** The offset of the status and metrics port. */
  public static final int HTTP = 4;

  /** The distance between the ports of consecutive nodes. */
  public static final int STRIDE = 10;

  /** The maximum number of nodes. */
  public static final int NODES_MAX = 9;

  private DevPorts() {}

  /** Names the leasequery port of the node with this port, or else the usual one. */
  public static String leasequeryBeside(int port) {
    return siblingPort(port, LEASEQUERY).orElse("leasequery.listen, usually port 547");
  }

  /** Returns true if this is a node's leasequery port with the default base port. */
  public static boolean isLeasequery(int port) {
    return isDevPort(port) && offset(port) == LEASEQUERY;
  }

  /** Names another port of the node with this port; empty if that is no development port. */
  public static Optional<String> siblingPort(int port, int role) {
    return isDevPort(port)
        ? Optional.of("port " + (port - offset(port) + role) + " of the same host")
        : Optional.empty();
  }

  private static boolean isDevPort(int port) {
    return offset(port) >= LEASEQUERY && offset(port) <= HTTP && port < BASE + NODES_MAX * STRIDE;
  }

  private static int offset(int port) {
    return (port - BASE) % STRIDE;
  }
}
