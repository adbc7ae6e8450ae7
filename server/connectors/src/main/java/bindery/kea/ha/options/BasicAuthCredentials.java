package bindery.kea.ha.options;

import bindery.base.InputFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;

/**
 * Holds a user name and password for HTTP basic authentication. {@code toString} omits the
 * password.
 *
 * @param user non-empty and without a colon
 * @param password without surrounding whitespace
 */
public record BasicAuthCredentials(String user, String password) {
  private static final int FILE_BYTES_MAX = 4 << 10;

  public BasicAuthCredentials {
    if (user.isEmpty() || user.indexOf(':') >= 0) {
      throw new IllegalArgumentException(
          "invalid user name \"" + user + "\" (expected a non-empty name without a colon)");
    }
  }

  /** Reads the password; throws, naming the file, if it is unreadable, too large or empty. */
  public static BasicAuthCredentials read(String user, Path passwordFile) throws IOException {
    String expected = " (expected a file that contains the password of user " + user + ")";
    String password;
    try {
      password = InputFiles.readText(passwordFile, FILE_BYTES_MAX, StandardCharsets.UTF_8).strip();
    } catch (IOException e) {
      throw new IOException(passwordFile + ": " + InputFiles.describe(e) + expected, e);
    }
    if (password.isEmpty()) {
      throw new IOException(passwordFile + ": the file is empty" + expected);
    }
    return new BasicAuthCredentials(user, password);
  }

  public String header() {
    return "Basic "
        + Base64.getEncoder()
            .encodeToString((user + ":" + password).getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public String toString() {
    return "user " + user;
  }
}
