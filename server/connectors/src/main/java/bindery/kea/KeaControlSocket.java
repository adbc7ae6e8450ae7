package bindery.kea;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Sends JSON commands to Kea's UNIX domain control socket, one command per connection. Thread-safe.
 * A call blocks for at most the timeout and buffers at most {@value #RESPONSE_BYTES_MAX} bytes.
 */
final class KeaControlSocket {
  private static final int RESPONSE_BYTES_MAX = 64 << 20;
  private static final JsonMapper MAPPER = JsonMapper.builder().build();

  private final Path socket;
  private final Duration timeout;

  KeaControlSocket(Path socket, Duration timeout) {
    this.socket = socket;
    this.timeout = timeout;
  }

  /** Sends {@code status-get}, and throws unless Kea responds with result 0. */
  void checkStatus() throws IOException {
    var unused = execute("status-get");
  }

  /** Returns the response element of {@code config-get}, or throws {@link KeaRefusedException}. */
  JsonNode fetchConfig() throws IOException {
    return execute("config-get");
  }

  /** Returns the latest value of a statistic; 0 if Kea does not have it. */
  long fetchStatistic(String name) throws IOException {
    return execute("statistic-get", ", \"arguments\": { \"name\": \"" + name + "\" }")
        .path("arguments")
        .path(name)
        .at("/0/0")
        .asLong();
  }

  JsonNode execute(String name) throws IOException {
    return execute(name, "");
  }

  private JsonNode execute(String name, String members) throws IOException {
    JsonNode response = send("{ \"command\": \"" + name + "\"" + members + " }");
    JsonNode result = response.path("result");
    if (result.isInt() && result.intValue() == 0) {
      return response;
    }
    String text = response.path("text").asText("");
    throw new KeaRefusedException(
        socket
            + ": Kea refused "
            + name
            + " with result "
            + result
            + (text.isEmpty() ? "" : ", " + text)
            + " (expected result 0)");
  }

  private JsonNode send(String command) throws IOException {
    long deadline = System.nanoTime() + timeout.toNanos();
    try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
        Selector selector = Selector.open()) {
      // Connecting does not block: the kernel accepts or refuses immediately.
      channel.connect(UnixDomainSocketAddress.of(socket));
      channel.configureBlocking(false);
      ByteBuffer request = ByteBuffer.wrap(command.getBytes(StandardCharsets.UTF_8));
      SelectionKey key = channel.register(selector, SelectionKey.OP_WRITE);
      while (request.hasRemaining()) {
        await(selector, deadline);
        channel.write(request);
      }
      key.interestOps(SelectionKey.OP_READ);
      ByteArrayOutputStream response = new ByteArrayOutputStream();
      JsonEndDetector endDetector = new JsonEndDetector();
      ByteBuffer chunk = ByteBuffer.allocate(16 << 10);
      while (true) {
        await(selector, deadline);
        int count = channel.read(chunk.clear());
        if (count > 0) {
          response.write(chunk.array(), 0, count);
        }
        // The response may be complete before Kea closes the connection.
        if (count < 0 || endDetector.scan(chunk.array(), count)) {
          return parse(response.toByteArray());
        }
        if (response.size() > RESPONSE_BYTES_MAX) {
          throw new IOException(
              socket + ": Kea's response exceeds the limit of " + RESPONSE_BYTES_MAX + " bytes");
        }
      }
    } catch (IOException e) {
      String text = String.valueOf(e.getMessage());
      if (text.equals("Permission denied")) {
        text +=
            " (expected write access to the socket, which some Kea versions give only to Kea's own"
                + " user; run the feeder as that user)";
      }
      throw text.startsWith(socket.toString()) ? e : new IOException(socket + ": " + text, e);
    }
  }

  private void await(Selector selector, long deadline) throws IOException {
    long millis = Math.max(1, (deadline - System.nanoTime()) / 1_000_000);
    selector.selectedKeys().clear();
    if (deadline - System.nanoTime() <= 0 || selector.select(millis) == 0) {
      throw new IOException(socket + ": Kea did not respond within " + timeout.toMillis() + " ms");
    }
  }

  private JsonNode parse(byte[] bytes) throws IOException {
    try {
      JsonNode node = MAPPER.readTree(bytes);
      if (node != null && node.isContainerNode()) {
        return node.isArray() ? node.path(0) : node;
      }
    } catch (JsonProcessingException e) {
      throw new IOException(
          socket + ": Kea's response is not JSON: " + JsonText.describeError(e), e);
    }
    throw new IOException(
        socket + ": Kea closed the connection without a response (expected a JSON object)");
  }

  private static final class JsonEndDetector {
    private int depth;
    private boolean isInString;
    private boolean isEscaped;

    private boolean scan(byte[] bytes, int count) {
      for (int i = 0; i < count; i++) {
        byte current = bytes[i];
        if (isInString) {
          isInString = isEscaped || current != '"';
          isEscaped = !isEscaped && current == '\\';
        } else if (current == '"') {
          isInString = true;
        } else if (current == '{' || current == '[') {
          depth++;
        } else if (current == '}' || current == ']') {
          depth--;
          if (depth == 0) {
            return true;
          }
        }
      }
      return false;
    }
  }
}
