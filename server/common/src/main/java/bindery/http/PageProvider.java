package bindery.http;

import java.io.IOException;

/** Produces the HTTP response for a request path. Called on any thread; may block. */
@FunctionalInterface
public interface PageProvider {
  /**
   * Returns the page for a path, or {@link PageResponse#NOT_FOUND}.
   *
   * @param query the query string; empty if there is none
   * @throws IOException on failure; the client is referred to the log
   */
  PageResponse page(String path, String query) throws IOException;
}
