package bindery.model;

/**
 * Defines the port numbers of a development cluster.
 *
 * @deprecated This is not part of the DHCPv6 model. {@code bindery dev} prints its ports.
 */
@Deprecated
public final class DevPorts {
  public static final int BASE = bindery.base.DevPorts.BASE;
  public static final int LEASEQUERY = bindery.base.DevPorts.LEASEQUERY;
  public static final int API = bindery.base.DevPorts.API;
  public static final int RAFT = bindery.base.DevPorts.RAFT;
  public static final int HTTP = bindery.base.DevPorts.HTTP;
  public static final int STRIDE = bindery.base.DevPorts.STRIDE;
  public static final int NODES_MAX = bindery.base.DevPorts.NODES_MAX;

  private DevPorts() {}

  /** Returns a hint that names the API port of the node with the given port. */
  public static String apiBeside(int port) {
    return bindery.base.DevPorts.apiBeside(port);
  }

  /** Returns a hint that names the leasequery port of the node with the given port. */
  public static String leasequeryBeside(int port) {
    return bindery.base.DevPorts.leasequeryBeside(port);
  }
}
