package bindery.deploy.testbed.cluster;

import java.io.IOException;
import java.net.ServerSocket;
import java.util.stream.IntStream;

/** Holds the ports of one node's listeners. */
public record Ports(int leasequery, int api, int raft, int http) {
  /** The default ports of a node that has its own host. */
  public static final Ports STANDARD = new Ports(547, 5470, 5471, 5472);

  /** The default base port of {@code bindery dev}. */
  public static final int DEV_BASE = 15_470;

  private static final int FIRST_EPHEMERAL = 32_768; // Linux: net.ipv4.ip_local_port_range
  private static final int RANGE = 100;

  /** Returns the ports that {@code bindery dev} assigns to a node. Nodes are numbered from 1. */
  public static Ports of(int base, int node) {
    int first = base + 10 * (node - 1) + 1;
    return new Ports(first, first + 1, first + 2, first + 3);
  }

  /**
   * Returns a base port whose range was free a moment ago. The range is below the ephemeral ports,
   * because an outgoing connection could otherwise take a port before the node binds it.
   */
  public static int freeBase() {
    int first = 10_000 + (int) (ProcessHandle.current().pid() % 150) * RANGE;
    for (int base = first; base + RANGE <= FIRST_EPHEMERAL; base += RANGE) {
      if (IntStream.range(base + 1, base + RANGE).allMatch(Ports::isFree)) {
        return base;
      }
    }
    throw new IllegalStateException("no free port range");
  }

  private static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket(port)) {
      return socket.isBound();
    } catch (IOException inUse) {
      return false;
    }
  }
}
