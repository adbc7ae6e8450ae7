package bindery.kea.ha.server;

import bindery.kea.lease.KeaLease;
import bindery.kea.lease.LeaseJsonParser;
import bindery.kea.lease.MalformedLeaseException;
import bindery.kea.lease.RelayVariables;
import bindery.model.Ipv6Address;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads all leases of several Kea servers side by side, and returns the versions of each address
 * together. It holds one page for each server. If a server sorts its pages as text, the versions of
 * an address may be returned apart, but each is returned once. Not thread-safe.
 */
public final class LeaseScan {
  private static final int PAGES_MAX = 1_000_000;

  private static final class Cursor {
    final KeaServer server;
    final Deque<KeaLease> page = new ArrayDeque<>();
    @Nullable String from = KeaServer.FIRST_PAGE; // null after the last page
    int pages;

    Cursor(KeaServer server) {
      this.server = server;
    }
  }

  private final List<Cursor> cursors;
  private final int pageLeases;
  private final RelayVariables variables;
  private final BiConsumer<String, MalformedLeaseException> onMalformed;
  private final Map<KeaServer, IOException> failures = new LinkedHashMap<>();

  /**
   * Creates a scan that starts at the first page.
   *
   * @param pageLeases leases per request; Kea serves no clients while it reads a page
   * @param onMalformed receives the address of each lease that cannot be parsed, and the cause
   */
  public LeaseScan(
      List<KeaServer> servers,
      int pageLeases,
      RelayVariables variables,
      BiConsumer<String, MalformedLeaseException> onMalformed) {
    cursors = servers.stream().map(Cursor::new).toList();
    this.pageLeases = pageLeases;
    this.variables = variables;
    this.onMalformed = onMalformed;
  }

  /** Returns the servers that have failed so far. The scan goes on without them. */
  public Map<KeaServer, IOException> failures() {
    return failures;
  }

  /** Returns the versions of the next address; null after the last. Blocks to fetch pages. */
  public @Nullable LeaseVersions next() throws InterruptedException {
    Ipv6Address lowest = null;
    for (Cursor cursor : cursors) {
      fill(cursor);
      if (!cursor.page.isEmpty() && (lowest == null || nextAddress(cursor).compareTo(lowest) < 0)) {
        lowest = nextAddress(cursor);
      }
    }
    Map<KeaServer, KeaLease> versions = new LinkedHashMap<>();
    for (Cursor cursor : cursors) {
      if (!cursor.page.isEmpty() && nextAddress(cursor).equals(lowest)) {
        versions.put(cursor.server, cursor.page.remove());
      }
    }
    return versions.isEmpty() ? null : new LeaseVersions(versions);
  }

  private static Ipv6Address nextAddress(Cursor cursor) {
    return cursor.page.element().key().prefix().address();
  }

  private void fill(Cursor cursor) throws InterruptedException {
    try {
      while (cursor.page.isEmpty() && cursor.from != null) {
        cursor.from = readPage(cursor, cursor.from);
      }
    } catch (IOException e) {
      cursor.from = null;
      failures.put(cursor.server, e);
    }
  }

  private @Nullable String readPage(Cursor cursor, String from)
      throws IOException, InterruptedException {
    if (++cursor.pages > PAGES_MAX) {
      throw new IOException(
          "%s: Kea returned more than %s pages of leases (increase --page)"
              .formatted(cursor.server.uri(), PAGES_MAX));
    }
    List<JsonNode> leases = cursor.server.fetchPage(from, pageLeases);
    for (JsonNode lease : leases) {
      try {
        cursor.page.add(LeaseJsonParser.parse(lease, variables));
      } catch (MalformedLeaseException e) {
        onMalformed.accept(lease.path("ip-address").asText("a lease without ip-address"), e);
      }
    }
    if (leases.size() < pageLeases) {
      return null;
    }
    String last = leases.get(leases.size() - 1).path("ip-address").asText("");
    if (last.isEmpty() || last.equals(from)) {
      throw new IOException(
          "%s: cannot continue reading leases, because the page after %s does not end with a new address"
              .formatted(cursor.server.uri(), from));
    }
    return last;
  }
}
