package bindery.cli.feed;

import bindery.kea.ha.options.HaSecurity;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Holds the password and TLS options for the connections between Kea and {@code feed kea-ha}. */
final class KeaSecurityArguments {
  @Option(
      names = "--user",
      paramLabel = "NAME",
      description =
          "User name that Kea must send for HTTP basic authentication: the basic-auth-user of"
              + " this peer in Kea's configuration.")
  private @Nullable String user;

  @Option(
      names = "--password-file",
      paramLabel = "FILE",
      description = "File with the password that Kea must send for HTTP basic authentication.")
  private @Nullable Path passwordFile;

  @Option(
      names = "--kea-user",
      paramLabel = "NAME",
      description = "User name for HTTP basic authentication to Kea.")
  private @Nullable String keaUser;

  @Option(
      names = "--kea-password-file",
      paramLabel = "FILE",
      description = "File with the password for HTTP basic authentication to Kea.")
  private @Nullable Path keaPasswordFile;

  @Option(
      names = "--kea-certificate",
      paramLabel = "FILE",
      description =
          "Certificate (PEM) that enables HTTPS on the listener for Kea. It is also sent as"
              + " the client certificate if Kea requests one.")
  private @Nullable Path certificate;

  @Option(
      names = "--kea-key",
      paramLabel = "FILE",
      description =
          "Private key of the certificate for connections with Kea (PEM, PKCS #8,"
              + " unencrypted).")
  private @Nullable Path key;

  @Option(
      names = "--client-authority",
      paramLabel = "FILE",
      description =
          "CA certificate (PEM). The listener for Kea then requires client certificates from"
              + " it.")
  private @Nullable Path clientCa;

  @Option(
      names = "--kea-authority",
      paramLabel = "FILE",
      description =
          "CA certificate (PEM) for verifying Kea's certificate, which must match the https"
              + " URL's host, although Kea itself does not check host names.")
  private @Nullable Path keaCa;

  HaSecurity.SecuritySettings settings() {
    return new HaSecurity.SecuritySettings(
        Optional.ofNullable(user),
        Optional.ofNullable(passwordFile),
        Optional.ofNullable(keaUser),
        Optional.ofNullable(keaPasswordFile),
        Optional.ofNullable(certificate),
        Optional.ofNullable(key),
        Optional.ofNullable(clientCa),
        Optional.ofNullable(keaCa));
  }
}
