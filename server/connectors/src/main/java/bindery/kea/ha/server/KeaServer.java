package bindery.kea.ha.server;

import bindery.kea.ha.server.KeaHaClient.HaStatus;
import bindery.model.LeaseKey;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Optional;

/** Reads the status and the leases of one Kea server. Calls block, with a timeout. Thread-safe. */
public interface KeaServer {
  String FIRST_PAGE = "start";

  URI uri();

  HaStatus fetchStatus() throws IOException, InterruptedException;

  /**
   * Returns whether every address of the host refuses connections. A timeout or an unreachable host
   * does not count, because the server may still be running.
   */
  boolean refusesConnections();

  /**
   * Returns a page of leases, empty after the last. The order is unspecified: Kea before 2.4 with a
   * database backend sorts and pages addresses as text.
   *
   * @param from the address to continue after; {@link #FIRST_PAGE} for the first page
   */
  List<JsonNode> fetchPage(String from, int limit) throws IOException, InterruptedException;

  /**
   * Returns the lease with the key's address; empty only if Kea certainly has none.
   *
   * @throws LookupUnsupportedException if only reading all pages can show that
   */
  Optional<JsonNode> fetchLease(LeaseKey key) throws IOException, InterruptedException;

  /** Signals that this server offers no way to read a single lease. */
  final class LookupUnsupportedException extends IOException {
    public LookupUnsupportedException(String message) {
      super(message);
    }
  }
}
