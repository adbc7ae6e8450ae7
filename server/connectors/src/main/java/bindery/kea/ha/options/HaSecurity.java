package bindery.kea.ha.options;

import bindery.kea.check.FeederTlsFiles;
import bindery.tls.KeyPairFiles;
import bindery.tls.PemFile;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Holds the TLS and basic authentication settings for both directions between Kea and the HA
 * feeder.
 *
 * @param serverTls supplies the listener's context for each connection, from the current files;
 *     null for plain HTTP
 * @param requiredCredentials the credentials that incoming requests must present, if any
 * @param clientTls supplies the context for requests to Kea; null for the JDK's defaults
 * @param keaCredentials the credentials sent to Kea, if any
 * @param tlsFiles the certificates in both contexts, for the checks of Kea
 */
public record HaSecurity(
    @Nullable Supplier<SslContext> serverTls,
    Optional<BasicAuthCredentials> requiredCredentials,
    @Nullable Supplier<SSLContext> clientTls,
    Optional<BasicAuthCredentials> keaCredentials,
    FeederTlsFiles tlsFiles) {
  public static final HaSecurity INSECURE =
      new HaSecurity(null, Optional.empty(), null, Optional.empty(), FeederTlsFiles.NONE);

  /**
   * The configured values, named after their options.
   *
   * @param user the user name that Kea must present
   * @param keaUser the user name sent to Kea
   * @param certificate the HTTPS server certificate, also sent to Kea as client certificate
   * @param clientCa the CA that must have signed the certificates of connecting clients
   * @param keaCa the CA that must have signed Kea's certificate
   */
  public record SecuritySettings(
      Optional<String> user,
      Optional<Path> passwordFile,
      Optional<String> keaUser,
      Optional<Path> keaPasswordFile,
      Optional<Path> certificate,
      Optional<Path> key,
      Optional<Path> clientCa,
      Optional<Path> keaCa) {
    public FeederTlsFiles tlsFiles() {
      return new FeederTlsFiles(certificate, clientCa, keaCa);
    }

    /**
     * Returns what the listener lacks before other hosts may reach it, or empty if it lacks
     * nothing. HTTPS alone proves only the listener's identity, so any host could send updates.
     */
    public Optional<String> findMissingProtection() {
      String authentication = "--client-authority, or --user and --password-file";
      if (certificate.isEmpty()) {
        return Optional.of(
            "HTTPS is not configured (expected --kea-certificate and --kea-key, and also %s)"
                .formatted(authentication));
      }
      return clientCa.isPresent() || user.isPresent()
          ? Optional.empty()
          : Optional.of(
              "any host could send lease updates without a certificate or a password (expected %s)"
                  .formatted(authentication));
    }

    /**
     * Loads the files.
     *
     * @param problems receives one message per error; if any is added, do not use the result
     */
    public HaSecurity load(List<String> problems) {
      int problemsBefore = problems.size();
      checkBothOrNone("--kea-certificate", certificate, "--kea-key", key, problems);
      if (clientCa.isPresent() && certificate.isEmpty()) {
        problems.add(
            "--client-authority: requires HTTPS (expected --kea-certificate and --kea-key too)");
      }
      checkFile("--kea-certificate", certificate, PemFile::certificates, problems);
      checkFile("--kea-key", key, PemFile::key, problems);
      checkFile("--client-authority", clientCa, PemFile::certificates, problems);
      checkFile("--kea-authority", keaCa, PemFile::certificates, problems);
      HaSecurity security = problems.size() == problemsBefore ? loadTls(problems) : INSECURE;
      return new HaSecurity(
          security.serverTls(),
          loadCredentials("--user", user, "--password-file", passwordFile, problems),
          security.clientTls(),
          loadCredentials("--kea-user", keaUser, "--kea-password-file", keaPasswordFile, problems),
          tlsFiles());
    }

    private static void checkBothOrNone(
        String option,
        Optional<?> value,
        String other,
        Optional<?> otherValue,
        List<String> problems) {
      if (value.isPresent() != otherValue.isPresent()) {
        problems.add(
            "%s: cannot be used alone (expected %s too)"
                .formatted(value.isPresent() ? option : other, value.isPresent() ? other : option));
      }
    }

    private interface PemParser {
      Object parse(PemFile file) throws IOException;
    }

    private static void checkFile(
        String name, Optional<Path> file, PemParser parser, List<String> problems) {
      try {
        if (file.isPresent()) {
          var unused = parser.parse(PemFile.read(file.get()));
        }
      } catch (IOException e) {
        problems.add(name + ": " + e.getMessage());
      }
    }

    private HaSecurity loadTls(List<String> problems) {
      Optional<KeyPairFiles> identity =
          certificate.map(path -> new KeyPairFiles(path, key.orElseThrow()));
      List<Path> files =
          Stream.of(certificate, key, clientCa, keaCa).flatMap(Optional::stream).toList();
      try {
        return new HaSecurity(
            identity.isEmpty()
                ? null
                : new ReloadingSupplier<>(files, () -> KeaTls.server(identity.get(), clientCa)),
            Optional.empty(),
            identity.isEmpty() && keaCa.isEmpty()
                ? null
                : new ReloadingSupplier<>(files, () -> KeaTls.client(keaCa, identity)),
            Optional.empty(),
            tlsFiles());
      } catch (IOException e) {
        problems.add((key.isPresent() ? "--kea-key" : "--kea-authority") + ": " + e.getMessage());
        return INSECURE;
      }
    }

    private static Optional<BasicAuthCredentials> loadCredentials(
        String userOption,
        Optional<String> user,
        String fileOption,
        Optional<Path> file,
        List<String> problems) {
      checkBothOrNone(userOption, user, fileOption, file, problems);
      if (user.isEmpty() || file.isEmpty()) {
        return Optional.empty();
      }
      try {
        return Optional.of(BasicAuthCredentials.read(user.get(), file.get()));
      } catch (IOException e) {
        problems.add(fileOption + ": " + e.getMessage());
      } catch (IllegalArgumentException e) {
        problems.add(userOption + ": " + e.getMessage());
      }
      return Optional.empty();
    }
  }
}
