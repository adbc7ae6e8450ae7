package bindery.client;

import bindery.model.HostPort;
import bindery.model.Ipv6Address;
import java.io.IOException;
import java.io.InputStream;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Opens a TCP connection to the first reachable leasequery server. The connect timeout applies to
 * each address and includes the socket layer's handshake.
 *
 * @param onSocketCreated receives each socket before it connects; closing the socket from any
 *     thread aborts the attempt
 */
record ServerConnector(ClientOptions options, Consumer<Socket> onSocketCreated) {
  /** The number of bytes that can be sent while the server is not reading. */
  static final int SEND_BUFFER_SIZE = 192 * 1_024;

  /**
   * An established connection.
   *
   * @param socket the raw socket, whose reads have a deadline
   * @param layered the socket with its layer, such as TLS
   * @param in the input stream of {@code layered}
   */
  record Connection(HostPort server, DeadlineSocket socket, Socket layered, InputStream in) {}

  /** Tries each address of each server in order, and returns the first connection. */
  Connection connect(List<HostPort> servers) throws UnreachableException {
    if (servers.isEmpty()) {
      throw new IllegalArgumentException("no server to connect to (expected at least one)");
    }
    List<String> failures = new ArrayList<>();
    for (HostPort server : servers) {
      try {
        for (InetAddress address : InetAddress.getAllByName(server.host())) {
          try {
            return connect(server, address);
          } catch (IOException e) {
            failures.add(
                server + addressSuffix(server, address) + ": " + options.layer().explain(e));
          }
        }
      } catch (UnknownHostException e) {
        failures.add(
            server
                + (server.host().indexOf('%') < 0
                    ? ": unknown host"
                    : ": the network interface does not exist, or has no address of that scope"));
      }
    }
    throw new UnreachableException("cannot connect to " + String.join("; ", failures));
  }

  /**
   * Names the resolved address for an error message; empty if the server was given as an address.
   */
  private static String addressSuffix(HostPort server, InetAddress address) {
    boolean isAddress = server.host().indexOf(':') >= 0 || server.host().matches("[0-9.]+");
    if (isAddress) {
      return "";
    }
    return " at "
        + (address instanceof Inet6Address
            ? Ipv6Address.of(address.getAddress())
            : address.getHostAddress());
  }

  private Connection connect(HostPort server, InetAddress address) throws IOException {
    DeadlineSocket socket = new DeadlineSocket(options.connectTimeout());
    try {
      onSocketCreated.accept(socket);
      socket.setTcpNoDelay(true);
      socket.setSendBufferSize(SEND_BUFFER_SIZE);
      socket.connect(new InetSocketAddress(address, server.port()));
      Socket layered = options.layer().over(socket, server);
      return new Connection(server, socket, layered, layered.getInputStream());
    } catch (IOException | RuntimeException e) {
      socket.close();
      throw e;
    }
  }
}
