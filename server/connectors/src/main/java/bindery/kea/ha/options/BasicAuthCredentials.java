package bindery.kea.ha.options;

import bindery.base.InputFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Base64;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds a user name, and the password from a file, for HTTP basic authentication.
 *
 * <p>A changed file takes effect only once Kea refuses the old password, or sends the new one. An
 * operator can so change the file first, and Kea later. An earlier switch, such as at a reload,
 * would stop DHCP if Kea waits for its backup servers. {@code toString} omits the password.
 * Thread-safe.
 */
public final class BasicAuthCredentials {
  private static final Logger LOG = LoggerFactory.getLogger(BasicAuthCredentials.class);
  private static final int FILE_BYTES_MAX = 4 << 10;

  private final String user;
  private final Path file;
  private volatile String header;

  private BasicAuthCredentials(String user, Path file) throws IOException {
    this.user = user;
    this.file = file;
    header = readHeader(user, file);
  }

  /**
   * Reads the password, without surrounding whitespace.
   *
   * @throws IOException if the file is unreadable, too large or empty; the message names it
   * @throws IllegalArgumentException if the user name is empty or has a colon
   */
  public static BasicAuthCredentials read(String user, Path passwordFile) throws IOException {
    if (user.isEmpty() || user.indexOf(':') >= 0) {
      throw new IllegalArgumentException(
          "invalid user name \"" + user + "\" (expected a non-empty name without a colon)");
    }
    return new BasicAuthCredentials(user, passwordFile);
  }

  private static String readHeader(String user, Path file) throws IOException {
    String expected = " (expected a file that contains the password of user " + user + ")";
    String password;
    try {
      password = InputFiles.readText(file, FILE_BYTES_MAX, StandardCharsets.UTF_8).strip();
    } catch (IOException e) {
      throw new IOException(file + ": " + InputFiles.describe(e) + expected, e);
    }
    if (password.isEmpty()) {
      throw new IOException(file + ": the file is empty" + expected);
    }
    byte[] pair = (user + ":" + password).getBytes(StandardCharsets.UTF_8);
    return "Basic " + Base64.getEncoder().encodeToString(pair);
  }

  private String readAgain() {
    // A pipe has no second content, and opening it could block forever.
    if (Files.exists(file) && !Files.isRegularFile(file)) {
      return header;
    }
    try {
      return readHeader(user, file);
    } catch (IOException e) {
      LOG.warn(
          "event=kea_password_unreadable {}; the feeder keeps the previous password",
          e.getMessage());
      return header;
    }
  }

  /** Returns the value of the Authorization header. */
  public String header() {
    return header;
  }

  /** Takes the password from the file, because Kea has refused the current one. */
  public void onRefused() {
    header = readAgain();
  }

  /**
   * Returns whether a request's Authorization header has the current password, or that of a changed
   * file.
   *
   * @param isFromKea whether the changed password then replaces the current one
   */
  public boolean accepts(String given, boolean isFromKea) {
    if (matches(given, header)) {
      return true;
    }
    String inFile = readAgain();
    boolean isChanged = matches(given, inFile);
    if (isChanged && isFromKea) {
      header = inFile;
    }
    return isChanged;
  }

  private static boolean matches(String given, String expected) {
    return MessageDigest.isEqual(
        given.getBytes(StandardCharsets.UTF_8), expected.getBytes(StandardCharsets.UTF_8));
  }

  /** Returns whether an Authorization header has this user name, with any password. */
  public boolean isUserOf(String given) {
    try {
      byte[] pair = Base64.getDecoder().decode(given.replaceFirst("^Basic ", ""));
      return new String(pair, StandardCharsets.UTF_8).startsWith(user + ":");
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  @Override
  public String toString() {
    return "user " + user;
  }
}
