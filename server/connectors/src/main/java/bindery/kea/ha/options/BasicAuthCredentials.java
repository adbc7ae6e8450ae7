package bindery.kea.ha.options;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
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
  public BasicAuthCredentials {
    if (user.isEmpty() || user.indexOf(':') >= 0) {
      throw new IllegalArgumentException(
          "invalid user name \"" + user + "\" (expected a non-empty name without a colon)");
    }
  }

  /** Reads the password; throws, naming the file, if it is unreadable or empty. */
  public static BasicAuthCredentials read(String user, Path passwordFile) throws IOException {
    String expected = " (expected a file that contains the password of user " + user + ")";
    try {
      if (Files.isDirectory(passwordFile)) {
        throw new IOException(passwordFile + ": is a directory" + expected);
      }
      String password = Files.readString(passwordFile).strip();
      if (password.isEmpty()) {
        throw new IOException(passwordFile + ": the file is empty" + expected);
      }
      return new BasicAuthCredentials(user, password);
    } catch (NoSuchFileException e) {
      throw new IOException(passwordFile + ": no such file" + expected, e);
    } catch (AccessDeniedException e) {
      throw new IOException(passwordFile + ": permission denied" + expected, e);
    } catch (CharacterCodingException e) {
      throw new IOException(passwordFile + ": not UTF-8" + expected, e);
    }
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
