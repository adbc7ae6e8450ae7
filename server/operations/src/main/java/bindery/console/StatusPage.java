package bindery.console;

import bindery.http.Page;
import bindery.http.PageRequest;
import bindery.http.PageResponse;
import bindery.lookup.LeaseLookup;
import org.jspecify.annotations.Nullable;

/**
 * Serves the console's status, its lookups and the HTTP API once the node has started. The HTTP
 * server starts earlier, and gets 503 from this class until then. Thread-safe.
 */
public final class StatusPage {
  private static final PageResponse STARTING =
      PageResponse.text(PageResponse.UNAVAILABLE, "the node is starting\n");

  private record Content(StatusPageJson status, LookupRoutes lookups, HttpApiRoutes api) {}

  private volatile @Nullable Content content;

  public void setContent(StatusPageJson status, LeaseLookup lookup) {
    content = new Content(status, new LookupRoutes(lookup), new HttpApiRoutes(lookup));
  }

  Page status(PageRequest request, ConsoleAccess access) {
    Content current = content;
    return current == null
        ? STARTING
        : new PageResponse(
            PageResponse.OK, "application/json", current.status().render(access.check(request)));
  }

  Page api(PageRequest request, ConsoleAccess access) {
    Content current = content;
    return current == null ? STARTING : current.api().page(request, access);
  }

  Page lookup(PageRequest request, ConsoleAccess access) {
    Content current = content;
    return current == null ? STARTING : current.lookups().page(request, access);
  }
}
