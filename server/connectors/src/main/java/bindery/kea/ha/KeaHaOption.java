package bindery.kea.ha;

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
  LISTEN("--listen", "listen", String.class, "HOST:PORT", "127.0.0.1:8765", "Where Kea sends to"),

  KEA(
      "--kea",
      "urls",
      String[].class,
      "URL",
      null,
      "Where Kea listens for its peers: the url of its own entry in its configuration. Of a pair"
          + " both."),

  CONFIGURATION(
      "--kea-config",
      "config",
      Path.class,
      "FILE",
      null,
      "Kea's configuration, whose links are imported before the first lease is compared, and"
          + " whenever it changes. Without one Kea itself is asked for it (config-get)."),

  CONTROL_SOCKET(
      "--control-socket",
      "control-socket",
      Path.class,
      "PATH",
      null,
      "Kea's control socket, to ask there for its configuration. Without one it is asked at"
          + " {KEA}, where it may refuse."),

  ACK_WITHIN(
      "--ack-within",
      "ack-within",
      Duration.class,
      "DURATION",
      "2s",
      "How long Kea waits for the commit at most. It is answered then all the same, and what may"
          + " be missing is repaired by comparing everything with Kea."),

  RECONCILE_EVERY(
      "--reconcile-every",
      "reconcile-every",
      Duration.class,
      "DURATION",
      "1h",
      "How long after the last comparison with Kea the next one begins. It finds what expired and"
          + " what an administrator changed."),

  PAGE(
      "--page",
      "page",
      Integer.class,
      "LEASES",
      "1000",
      "How many leases to ask Kea for at a time, which serves nobody meanwhile."),

  USER(
      "--user",
      "user",
      String.class,
      "NAME",
      null,
      "Whom Kea must say it is: its basic-auth-user."),

  PASSWORD_FILE(
      "--password-file",
      "password-file",
      Path.class,
      "FILE",
      null,
      "A file with that user's password."),

  KEA_USER(
      "--kea-user",
      "kea-user",
      String.class,
      "NAME",
      null,
      "Who to be to Kea, if it asks who connects."),

  KEA_PASSWORD_FILE(
      "--kea-password-file",
      "kea-password-file",
      Path.class,
      "FILE",
      null,
      "A file with that user's password."),

  CERTIFICATE(
      "--kea-certificate",
      "certificate",
      Path.class,
      "FILE",
      null,
      "Listen by HTTPS, with this certificate (PEM), which is also shown to a Kea that asks for"
          + " one."),

  KEY(
      "--kea-key",
      "key",
      Path.class,
      "FILE",
      null,
      "The certificate's key (PEM, PKCS #8, without a password)."),

  CLIENT_AUTHORITY(
      "--client-authority",
      "client-authority",
      Path.class,
      "FILE",
      null,
      "Take only who has a certificate of this authority (PEM)."),

  KEA_AUTHORITY(
      "--kea-authority",
      "kea-authority",
      Path.class,
      "FILE",
      null,
      "The authority of Kea's own certificate (PEM), for urls of https. That certificate must"
          + " name the host of the URL; Kea itself does not look at that.");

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
   * Returns the help text. It has no final period if the node's help continues the sentence.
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
