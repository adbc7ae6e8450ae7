package bindery.kea.ha.options;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Defines the options of the Kea HA connector, each of which is both a flag of {@code bindery feed
 * kea-ha} and a key in a node's {@code kea-ha} section.
 */
public enum KeaHaOption {
  LISTEN(
      "--listen",
      "listen",
      String.class,
      "HOST:PORT",
      "127.0.0.1:8765",
      "Address on which to listen for lease updates from Kea"),

  KEA(
      "--kea",
      "urls",
      String[].class,
      "URL",
      null,
      "URL of Kea's HA listener: the url of the server's own entry under peers in its"
          + " configuration. For an HA pair, give the URLs of both servers."),

  CONFIGURATION(
      "--kea-config",
      "config",
      Path.class,
      "FILE",
      null,
      "Kea configuration file to check and to import links from, at startup and after changes. If not set, config-get is used."),

  CONTROL_SOCKET(
      "--control-socket",
      "control-socket",
      Path.class,
      "PATH",
      null,
      "Kea's control socket, for its configuration and grant count. Default: the socket that {CONFIGURATION} names, if it can be opened. Without both options, config-get is sent"
          + " to the URL in {KEA}, where Kea may refuse it."),

  ACCEPT(
      "--accept",
      "accept",
      String[].class,
      "CHECK",
      null,
      "Checks of Kea that may fail without a warning, such as store-extended-info."),
  WAIT_FOR_COMMIT(
      "--wait-for-commit",
      "wait-for-commit",
      CommitWait.class,
      "WHEN",
      "auto",
      "When the response to Kea waits until the cluster has committed the lease update: always,"
          + " never, or auto. Auto waits if Kea's configuration has wait-backup-ack or cannot be"
          + " read. Waiting limits the update rate."),

  ACK_WITHIN(
      "--ack-within",
      "ack-within",
      Duration.class,
      "DURATION",
      "2s",
      "Maximum time that a response to Kea waits for the commit (see {WAIT_FOR_COMMIT})."
          + " Kea then gets success anyway, and reconciliation repairs any missed update."),

  RECONCILE_EVERY(
      "--reconcile-every",
      "reconcile-every",
      Duration.class,
      "DURATION",
      "1h",
      "Time from the end of one reconciliation to the start of the next. A reconciliation reads all"
          + " leases from Kea, which finds expired leases and changes made by an administrator."),

  PAGE(
      "--page",
      "page",
      Integer.class,
      "LEASES",
      "1000",
      "Number of leases to request from Kea at a time during reconciliation. Kea serves no clients"
          + " while it reads a page."),

  USER(
      "--user",
      "user",
      String.class,
      "NAME",
      null,
      "User name that Kea must send for HTTP basic authentication: the basic-auth-user of this peer"
          + " in Kea's configuration."),

  PASSWORD_FILE(
      "--password-file",
      "password-file",
      Path.class,
      "FILE",
      null,
      "File with the password that Kea must send for HTTP basic authentication."),

  KEA_USER(
      "--kea-user",
      "kea-user",
      String.class,
      "NAME",
      null,
      "User name for HTTP basic authentication to Kea."),

  KEA_PASSWORD_FILE(
      "--kea-password-file",
      "kea-password-file",
      Path.class,
      "FILE",
      null,
      "File with the password for HTTP basic authentication to Kea."),

  CERTIFICATE(
      "--kea-certificate",
      "certificate",
      Path.class,
      "FILE",
      null,
      "Certificate (PEM) that enables HTTPS on the listener for Kea. It is also sent as the client"
          + " certificate if Kea requests one."),

  KEY(
      "--kea-key",
      "key",
      Path.class,
      "FILE",
      null,
      "Private key of the certificate for connections with Kea (PEM, PKCS #8, unencrypted)."),

  CLIENT_AUTHORITY(
      "--client-authority",
      "client-authority",
      Path.class,
      "FILE",
      null,
      "CA certificate (PEM). The listener for Kea then requires client certificates from it."),

  KEA_AUTHORITY(
      "--kea-authority",
      "kea-authority",
      Path.class,
      "FILE",
      null,
      "CA certificate (PEM) for verifying Kea's certificate, which must match the https URL's host, although Kea itself does not check host names.");

  private final String flag;
  private final String key;
  private final Class<?> type;
  private final String label;
  private final @Nullable String defaultValue;
  private final String description;

  KeaHaOption(
      String flag,
      String key,
      Class<?> type,
      String label,
      @Nullable String defaultValue,
      String description) {
    this.flag = flag;
    this.key = key;
    this.type = type;
    this.label = label;
    this.defaultValue = defaultValue;
    this.description = description;
  }

  public String flag() {
    return flag;
  }

  /** Returns the key in the {@code kea-ha} section. */
  public String key() {
    return key;
  }

  public Class<?> type() {
    return type;
  }

  public String label() {
    return label;
  }

  public Optional<String> defaultValue() {
    return Optional.ofNullable(defaultValue);
  }

  /**
   * Returns the help text.
   *
   * @param names maps references to other options to their flags or keys
   */
  public String description(Function<KeaHaOption, String> names) {
    String text = description;
    for (KeaHaOption option : values()) {
      text = text.replace("{" + option.name() + "}", names.apply(option));
    }
    return text;
  }
}
