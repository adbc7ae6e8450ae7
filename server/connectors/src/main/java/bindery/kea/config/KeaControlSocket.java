package bindery.kea.config;

import bindery.kea.syntax.JsonText;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.io.InputStream;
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
 * A call blocks for at most its timeout. Only a configuration may exceed {@value
 * #RESPONSE_BYTES_MAX} bytes.
 */
final class KeaControlSocket implements KeaEndpoint {
  private static final int RESPONSE_BYTES_MAX = 4 << 20;
  private static final JsonMapper MAPPER =
      JsonMapper.builder(
              JsonFactory.builder()
                  .streamReadConstraints(
                      StreamReadConstraints.builder().maxDocumentLength(RESPONSE_BYTES_MAX).build())
                  .build())
          .build();

  private final Path socket;
  private final Duration timeout;

  private interface ResponseParser<T> {
    T parse(InputStream response) throws IOException;
  }

  KeaControlSocket(Path socket, Duration timeout) {
    this.socket = socket;
    this.timeout = timeout;
  }

  @Override
  public String name() {
    return socket.toString();
  }

  @Override
  public KeaConfigParser.Response fetchConfig() throws IOException {
    KeaConfigParser.Response response =
        send(
            "config-get",
            "",
            CONFIG_TIMEOUT,
            in -> KeaConfigParser.parseResponse(in, socket + ": config-get"));
    checkResult("config-get", response.status());
    return response;
  }

  /** Returns the latest value of a statistic; 0 if Kea does not have it. */
  long fetchStatistic(String name) throws IOException {
    return execute("statistic-get", ", \"arguments\": { \"name\": \"" + name + "\" }")
        .path("arguments")
        .path(name)
        .at("/0/0")
        .asLong();
  }

  @Override
  public JsonNode execute(String command) throws IOException {
    return execute(command, "");
  }

  private JsonNode execute(String command, String members) throws IOException {
    JsonNode root = send(command, members, timeout, MAPPER::readTree);
    JsonNode response = root.isArray() ? root.path(0) : root;
    checkResult(command, response);
    return response;
  }

  private void checkResult(String command, JsonNode response) throws IOException {
    if (!response.isObject()) {
      throw new IOException(
          socket + ": Kea closed the connection without a response (expected a JSON object)");
    }
    JsonNode result = response.path("result");
    if (!result.isInt() || result.intValue() != 0) {
      String text = response.path("text").asText("");
      throw new KeaRefusedException(
          "%s: Kea refused %s with result %s%s (expected result 0)"
              .formatted(socket, command, result, text.isEmpty() ? "" : ", " + text));
    }
  }

  private <T> T send(String command, String members, Duration limit, ResponseParser<T> parser)
      throws IOException {
    try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
        Selector selector = Selector.open()) {
      // A blocking connect would wait without limit once a frozen Kea's backlog is full.
      channel.configureBlocking(false);
      if (!channel.connect(UnixDomainSocketAddress.of(socket))) {
        throw new IOException("Kea does not accept the connection");
      }
      Connection connection = new Connection(channel, selector, limit);
      connection.write("{ \"command\": \"" + command + "\"" + members + " }");
      return parser.parse(connection);
    } catch (JsonProcessingException e) {
      throw new IOException(
          socket + ": Kea's response is not JSON: " + JsonText.describeError(e), e);
    } catch (IOException e) {
      String text = String.valueOf(e.getMessage());
      if (text.equals("Permission denied")) {
        text +=
            " (expected write access to the socket, which some Kea versions give only to Kea's own"
                + " user; run the feeder as that user)";
      }
      throw new IOException(socket + ": " + text, e);
    }
  }

  /** Writes a request and streams the response, within one deadline. */
  private static final class Connection extends InputStream {
    private final SocketChannel channel;
    private final Selector selector;
    private final Duration timeout;
    private final long startNanos = System.nanoTime();

    Connection(SocketChannel channel, Selector selector, Duration timeout) {
      this.channel = channel;
      this.selector = selector;
      this.timeout = timeout;
    }

    void write(String request) throws IOException {
      ByteBuffer bytes = ByteBuffer.wrap(request.getBytes(StandardCharsets.UTF_8));
      while (bytes.hasRemaining()) {
        await(SelectionKey.OP_WRITE);
        channel.write(bytes);
      }
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      int count = 0;
      while (count == 0 && length > 0) {
        await(SelectionKey.OP_READ);
        count = channel.read(ByteBuffer.wrap(into, offset, length));
      }
      return count;
    }

    private void await(int operation) throws IOException {
      long millis = timeout.minusNanos(System.nanoTime() - startNanos).toMillis();
      channel.register(selector, operation);
      selector.selectedKeys().clear();
      if (millis <= 0 || selector.select(millis) == 0) {
        throw new IOException("Kea did not respond within " + timeout.toMillis() + " ms");
      }
    }
  }
}
