package bindery.kea.config;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.time.Duration;

/**
 * Sends commands to a running Kea, on its control socket or its HA listener. A call throws {@link
 * KeaRefusedException} if Kea refuses the command.
 */
public interface KeaEndpoint {
  /** Kea needs many seconds to serialize and send a large configuration. */
  Duration CONFIG_TIMEOUT = Duration.ofMinutes(5);

  /** Returns the path or URL, for messages. */
  String name();

  /** Sends a command without arguments, and returns the response element. */
  JsonNode execute(String command) throws IOException, InterruptedException;

  /** Sends {@code config-get}. Kea serves no client while it builds the response. */
  KeaConfigParser.Response fetchConfig() throws IOException, InterruptedException;
}
