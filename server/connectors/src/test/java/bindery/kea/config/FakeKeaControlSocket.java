package bindery.kea.config;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Simulates Kea's control socket: reads one command per connection, sends a preset response and
 * closes.
 */
public final class FakeKeaControlSocket implements AutoCloseable {
  public final List<String> commands = new CopyOnWriteArrayList<>();

  private final ServerSocketChannel socket;
  private volatile String response;
  private volatile String configResponse = "";

  public FakeKeaControlSocket(Path path, String response) throws IOException {
    this.response = response;
    socket = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    socket.bind(UnixDomainSocketAddress.of(path));
    Thread thread = new Thread(this::serve, "fake-kea");
    thread.setDaemon(true);
    thread.start();
  }

  /** Sets the response; an empty string means never to respond. */
  public void setResponse(String text) {
    response = text;
  }

  /** Sets the response to config-get. */
  public void setConfigResponse(String text) {
    configResponse = text;
  }

  private void serve() {
    while (socket.isOpen()) {
      try (SocketChannel connection = socket.accept()) {
        ByteBuffer command = ByteBuffer.allocate(4_096);
        connection.read(command);
        commands.add(new String(command.array(), 0, command.position(), StandardCharsets.UTF_8));
        String preset = configResponse;
        boolean isConfiguration = commands.get(commands.size() - 1).contains("config-get");
        String text = isConfiguration && !preset.isEmpty() ? preset : response;
        // Send in pieces, like a long response.
        int step = Math.max(10, text.length() / 100);
        for (int i = 0; i < text.length(); i += step) {
          String piece = text.substring(i, Math.min(text.length(), i + step));
          connection.write(ByteBuffer.wrap(piece.getBytes(StandardCharsets.UTF_8)));
        }
        if (text.isEmpty()) {
          connection.read(command.clear()); // blocks until the client times out
        }
      } catch (IOException e) {
        // The client disconnected, or the socket was closed, which ends the loop.
      }
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
