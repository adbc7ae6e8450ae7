package bindery.deploy.query;

import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A fake leasequery server that answers any query with a fixed number of leases, one per message,
 * as fast as the requestor reads them. It uses plain sockets and no production code.
 */
final class FakeLeasequeryServer implements AutoCloseable {
  private static final byte[] SERVER_ID =
      HexFormat.of().parseHex("0002000e0002000000090cc084d303000912");
  private static final int READ_TIMEOUT_MILLIS = 60_000;

  private final ServerSocket listener;
  private final long leases;
  private final AtomicLong sentCount = new AtomicLong();

  private FakeLeasequeryServer(ServerSocket listener, long leases) {
    this.listener = listener;
    this.leases = leases;
  }

  static FakeLeasequeryServer start(long leases) throws IOException {
    FakeLeasequeryServer server =
        new FakeLeasequeryServer(new ServerSocket(0, 10, InetAddress.getLoopbackAddress()), leases);
    Thread acceptor = new Thread(server::accept, "streaming-server");
    acceptor.setDaemon(true);
    acceptor.start();
    return server;
  }

  private void accept() {
    while (!listener.isClosed()) {
      try (Socket socket = listener.accept()) {
        socket.setSoTimeout(READ_TIMEOUT_MILLIS);
        serve(socket);
      } catch (IOException e) {
        // the requestor disconnected, or the test is over
      }
    }
  }

  private void serve(Socket socket) throws IOException {
    DataInputStream in = new DataInputStream(socket.getInputStream());
    byte[] query = new byte[in.readUnsignedShort()];
    in.readFully(query);
    int clientIdLength = 4 + query[7]; // CLIENTID is the first option, and short
    OutputStream out = new BufferedOutputStream(socket.getOutputStream(), 64 * 1_024);
    for (long i = 0; i < leases; i++) {
      byte[] data = clientData(i);
      ByteBuffer frame =
          ByteBuffer.allocate(6 + (i == 0 ? SERVER_ID.length + clientIdLength : 0) + data.length);
      frame.putShort((short) (frame.capacity() - 2)).put((byte) (i == 0 ? 15 : 17));
      frame.put(query, 1, 3);
      if (i == 0) {
        frame.put(SERVER_ID).put(query, 4, clientIdLength);
      }
      out.write(frame.put(data).array());
      sentCount.incrementAndGet();
    }
    out.write(ByteBuffer.allocate(6).putShort((short) 4).put((byte) 16).put(query, 1, 3).array());
    out.flush();
    socket.shutdownOutput();
    while (in.read() >= 0) {
      // wait for the requestor to close
    }
  }

  /** Builds the CLIENT_DATA of a client with one delegated prefix, last seen one second ago. */
  private static byte[] clientData(long number) {
    return ByteBuffer.allocate(4 + 14 + 8 + 29)
        .putShort((short) 45)
        .putShort((short) 51)
        .putShort((short) 1)
        .putShort((short) 10)
        .putShort((short) 3)
        .putLong(number)
        .putShort((short) 46)
        .putShort((short) 4)
        .putInt(1)
        .putShort((short) 26)
        .putShort((short) 25)
        .putInt(3_600)
        .putInt(7_200)
        .put((byte) 64)
        .putLong(0x3fff_0000_0000_0000L + number)
        .putLong(0)
        .array();
  }

  String address() {
    return "127.0.0.1:" + listener.getLocalPort();
  }

  /**
   * Returns the number of messages written. Those that the requestor has not read fit in the socket
   * buffers.
   */
  long sentCount() {
    return sentCount.get();
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
