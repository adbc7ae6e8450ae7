package bindery.http;

import java.io.IOException;

/** Produces the HTTP response for a request. Called on any thread; may block. */
@FunctionalInterface
public interface PageProvider {
  /** Returns the page or {@link PageResponse#NOT_FOUND}. A failure refers the client to the log. */
  Page page(PageRequest request) throws IOException;
}
