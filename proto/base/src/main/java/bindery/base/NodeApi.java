package bindery.base;

import bindery.util.DevPorts;

/** Defines constants that clients and servers of the gRPC API share. */
public final class NodeApi {
  /** Names the only failed check that cannot cost routes, because its leases arrive another way. */
  public static final String UPDATE_PATH_CHECK = "update-path";

  /** The default API port. */
  public static final int PORT = 5_470;

  /**
   * The trailer that gives the size limit in bytes, in decimal, when a message was too large. An
   * overload also fails with RESOURCE_EXHAUSTED, but without this trailer.
   */
  public static final String MESSAGE_LIMIT_TRAILER = "bindery-message-octets-max";

  /**
   * The header in which a call names the DUID of the cluster that it requires, in hexadecimal. A
   * node of another cluster refuses the call, and gives its DUID in a trailer of this name.
   */
  public static final String CLUSTER_DUID_HEADER = "bindery-cluster-duid";

  /**
   * Precedes the last number in the status description that fences a feeder. That number is the
   * feeder's current epoch, or 0 if the feeder or its source no longer exists.
   */
  public static final String HELD_EPOCH = "held epoch ";

  /**
   * Begins the message of a feed stream that the node has ended because a resync would set several
   * live leases back to earlier grants.
   */
  public static final String SERVER_WENT_BACK = "the DHCP server has gone back";

  /** Begins the name of a finding that nodes show as a note, without a warning or an alert. */
  public static final String NOTE_PREFIX = "note.";

  /** The health check that has a note until the first source has been fed. */
  public static final String NEVER_FED_CHECK = "never-fed";

  private NodeApi() {}

  /** Names the API port of the development node with this port, or else the usual one. */
  public static String portBeside(int port) {
    return DevPorts.siblingPort(port, DevPorts.API).orElse("api.listen, usually port " + PORT);
  }
}
