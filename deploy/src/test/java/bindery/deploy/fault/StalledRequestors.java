package bindery.deploy.fault;

import bindery.deploy.testbed.network.SimulatedNetwork;
import bindery.deploy.testbed.router.SocketRequestor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/**
 * Opens many connections to one node that each query a whole link and never read the answer. Not
 * thread-safe.
 */
final class StalledRequestors {
  // Most of the connections that a test node allows.
  private static final int REQUESTORS = 60;
  private static final int CONNECT_MILLIS = 2_000;
  private static final int BUFFER_BYTES = 4 << 10;

  private final int host;
  private final List<Socket> connections = new ArrayList<>();

  StalledRequestors(int host) {
    this.host = host;
  }

  /** Connects and sends the queries, as far as the node accepts them. */
  void open() {
    for (int i = 0; i < REQUESTORS; i++) {
      Socket connection = new Socket();
      connections.add(connection);
      try {
        connection.setReceiveBufferSize(BUFFER_BYTES);
        connection.connect(
            new InetSocketAddress(SimulatedNetwork.address(host), FaultCluster.QUERY_PORT),
            CONNECT_MILLIS);
        connection
            .getOutputStream()
            .write(
                SocketRequestor.byLink(
                    GroupEncoding.linkAddress(1 + i % FaultWorkload.FEEDERS), true));
      } catch (IOException e) {
        return; // the node is down or partitioned
      }
    }
  }

  void close() {
    for (Socket connection : connections) {
      try {
        connection.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    connections.clear();
  }
}
