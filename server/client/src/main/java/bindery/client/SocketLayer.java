package bindery.client;

import bindery.model.HostPort;
import bindery.util.NetworkErrors;
import java.io.IOException;
import java.net.Socket;

/**
 * Wraps a leasequery connection in a protocol layer such as TLS. Implementations must be
 * thread-safe.
 */
public interface SocketLayer {
  /** Plain TCP. */
  SocketLayer NONE =
      new SocketLayer() {
        @Override
        public Socket over(Socket connected, HostPort server) {
          return connected;
        }

        @Override
        public String explain(IOException failure) {
          return NetworkErrors.describe(failure);
        }
      };

  /**
   * Wraps a connected socket.
   *
   * @param connected its reads fail once the connect timeout has passed; the caller closes it if
   *     this method throws
   * @param server the server as the caller named it
   * @return the socket to read and write instead; closing it closes the connection
   * @throws IOException if the handshake fails
   */
  Socket over(Socket connected, HostPort server) throws IOException;

  /** Returns a sentence that explains a failure of a connection with this layer. */
  String explain(IOException failure);
}
