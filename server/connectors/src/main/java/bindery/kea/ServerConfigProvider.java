package bindery.kea;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Fetches the configuration of a running Kea server with the {@code config-get} command. Polls
 * every 30 s; retries 5 s after a failure and one hour after a refusal.
 *
 * <pre>{@code
 * { "result": 0, "arguments": { "Dhcp6": { ... }, "hash": "..." } }
 * }</pre>
 *
 * <p>A refusal is not a failure: newer Kea versions restrict the commands of their HA listener, and
 * links can be configured in other ways.
 */
public final class ServerConfigProvider implements KeaConfigProvider {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(30);
  private static final Duration RETRY_AFTER_FAILURE = Duration.ofSeconds(5);
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final Duration RETRY_AFTER_REFUSAL = Duration.ofHours(1);
  private static final JsonMapper MAPPER = JsonMapper.builder().build();

  private final String name;
  private final Fetcher fetcher;
  private final String advice;
  private final LongSupplier nanoClock;
  private Duration delay = Duration.ZERO;
  private long lastReadNanos;
  private long pollCount;

  public interface Fetcher {
    /**
     * Returns Kea's response element.
     *
     * @throws KeaRefusedException if its result is not 0
     * @throws java.net.ConnectException if Kea is not running, so there are no leases to feed
     *     either
     * @throws IOException on a temporary failure
     */
    JsonNode fetch() throws IOException, InterruptedException;
  }

  /**
   * Creates a provider.
   *
   * @param name Kea's address, for messages
   * @param advice the remedy to append to a refusal, in parentheses
   */
  public ServerConfigProvider(String name, Fetcher fetcher, String advice, LongSupplier nanoClock) {
    this.name = name;
    this.fetcher = fetcher;
    this.advice = advice;
    this.nanoClock = nanoClock;
  }

  public static ServerConfigProvider forControlSocket(Path controlSocket, String advice) {
    return new ServerConfigProvider(
        controlSocket.toString(),
        new KeaControlSocket(controlSocket, TIMEOUT)::fetchConfig,
        advice,
        System::nanoTime);
  }

  @Override
  public String name() {
    return name + ": config-get";
  }

  @Override
  public String changeToken() {
    if (nanoClock.getAsLong() - lastReadNanos >= delay.toNanos()) {
      pollCount++;
    }
    return String.valueOf(pollCount);
  }

  @Override
  public byte[] read() throws IOException, InterruptedException {
    delay = RETRY_AFTER_FAILURE;
    try {
      JsonNode response = fetcher.fetch();
      delay = POLL_INTERVAL;
      // Drop the fields that change although the configuration does not.
      ObjectNode configuration = MAPPER.createObjectNode();
      configuration.putObject("arguments").set("Dhcp6", response.path("arguments").path("Dhcp6"));
      return MAPPER.writeValueAsBytes(configuration);
    } catch (KeaRefusedException e) {
      delay = RETRY_AFTER_REFUSAL;
      throw new KeaRefusedException(e.getMessage() + " " + advice, e);
    } finally {
      lastReadNanos = nanoClock.getAsLong();
    }
  }
}
