package bindery.http;

import java.io.IOException;

/** Produces the HTTP response for a request. Called on any thread; may block. */
@FunctionalInterface
public interface PageProvider {
  /**
   * Returns the requested page, or {@link PageResponse#NOT_FOUND}.
   *
   * @throws IOException on failure; the client is referred to the log
   */
  Page page(PageRequest request) throws IOException;
}
