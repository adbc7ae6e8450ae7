package bindery.admin;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Provides the static files and the JSON data of a node's status page. Thread-safe. */
public final class StatusPage {
  private volatile @Nullable StatusPageJson content;

  public void setContent(StatusPageJson status) {
    content = status;
  }

  /** Returns the page's data; empty while the node is starting. */
  Optional<String> json() {
    StatusPageJson status = content;
    return status == null ? Optional.empty() : Optional.of(status.render());
  }

  static String file(String name) throws IOException {
    try (InputStream in = StatusPage.class.getResourceAsStream("page/" + name)) {
      if (in == null) {
        throw new IOException("the installed package is missing the resource page/" + name);
      }
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
