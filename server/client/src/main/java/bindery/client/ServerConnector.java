package bindery.client;

import bindery.model.HostPort;
import bindery.model.Ipv6Address;
import bindery.util.DnsLookup;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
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
 * each address and includes the socket layer's handshake. The DNS lookup has its own limit.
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
        for (InetAddress address : DnsLookup.resolve(server.host())) {
          try {
            return connect(server, address);
          } catch (IOException e) {
            failures.add(
                server + addressSuffix(server, address) + ": " + options.layer().explain(e));
          }
        }
      } catch (UnknownHostException | InterruptedIOException e) {
        failures.add(server + ": " + e.getMessage());
      }
    }
    throw new UnreachableException("cannot connect to " + String.join("; ", failures));
  }

  /**
   * Names the resolved address for an error message; empty if the server was given as an address.
   */
  private static String addressSuffix(HostPort server, InetAddress address) {
    if (DnsLookup.isAddress(server.host())) {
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
