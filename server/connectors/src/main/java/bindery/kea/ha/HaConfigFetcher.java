package bindery.kea.ha;

import bindery.kea.KeaRefusedException;
import bindery.kea.ServerConfigProvider;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.ConnectException;
import java.util.List;

/**
 * Fetches Kea's configuration over the HA listeners, from the first server that returns it. Many
 * Kea servers restrict the commands on that listener and refuse {@code config-get}.
 */
final class HaConfigFetcher implements ServerConfigProvider.Fetcher {
  private final List<KeaHaClient> servers;

  HaConfigFetcher(List<KeaHaClient> servers) {
    this.servers = List.copyOf(servers);
  }

  @Override
  public JsonNode fetch() throws IOException, InterruptedException {
    IOException failure = new ConnectException("no Kea server is configured");
    for (KeaHaClient kea : servers) {
      try {
        return kea.fetchConfig();
      } catch (IOException e) {
        // Prefer a refusal: it is more informative and applies to both servers.
        failure = failure instanceof KeaRefusedException ? failure : e;
      }
    }
    throw failure;
  }
}
