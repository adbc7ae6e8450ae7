package bindery.kea.ha.options;

import bindery.kea.check.FeederTlsFiles;
import bindery.tls.KeyPairFiles;
import bindery.tls.PemFile;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Holds the TLS and basic authentication settings for both directions between Kea and the HA
 * connector.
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
   * Returns what a listener lacks before other hosts may reach it, or empty if it lacks nothing.
   * HTTPS alone proves only the listener's identity, so any host could send updates.
   *
   * @param names maps options to their flags or keys
   */
  public static Optional<String> findMissingProtection(
      Predicate<KeaHaOption> isSet, Function<KeaHaOption, String> names) {
    String authentication =
        "%s, or %s and %s"
            .formatted(
                names.apply(KeaHaOption.CLIENT_AUTHORITY),
                names.apply(KeaHaOption.USER),
                names.apply(KeaHaOption.PASSWORD_FILE));
    if (!isSet.test(KeaHaOption.CERTIFICATE)) {
      return Optional.of(
          "HTTPS is not configured (expected %s and %s, and also %s)"
              .formatted(
                  names.apply(KeaHaOption.CERTIFICATE),
                  names.apply(KeaHaOption.KEY),
                  authentication));
    }
    return isSet.test(KeaHaOption.CLIENT_AUTHORITY) || isSet.test(KeaHaOption.USER)
        ? Optional.empty()
        : Optional.of(
            "any host could send lease updates without a certificate or a password (expected %s)"
                .formatted(authentication));
  }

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
     * Loads the files.
     *
     * @param optionLabel maps an option name to its spelling in messages
     * @param problems receives one message per error; if any is added, do not use the result
     */
    public HaSecurity load(UnaryOperator<String> optionLabel, List<String> problems) {
      int problemsBefore = problems.size();
      if (certificate.isPresent() != key.isPresent()) {
        problems.add(
            optionLabel.apply(certificate.isPresent() ? "certificate" : "key")
                + ": cannot be used alone (expected "
                + optionLabel.apply(certificate.isPresent() ? "key" : "certificate")
                + " too)");
      }
      if (clientCa.isPresent() && certificate.isEmpty()) {
        problems.add(
            optionLabel.apply("client-authority")
                + ": requires HTTPS (expected "
                + optionLabel.apply("certificate")
                + " and "
                + optionLabel.apply("key")
                + " too)");
      }
      checkFile("certificate", certificate, PemFile::certificates, optionLabel, problems);
      checkFile("key", key, PemFile::key, optionLabel, problems);
      checkFile("client-authority", clientCa, PemFile::certificates, optionLabel, problems);
      checkFile("kea-authority", keaCa, PemFile::certificates, optionLabel, problems);
      HaSecurity security =
          problems.size() == problemsBefore ? loadTls(optionLabel, problems) : INSECURE;
      return new HaSecurity(
          security.serverTls(),
          loadCredentials("user", user, "password-file", passwordFile, optionLabel, problems),
          security.clientTls(),
          loadCredentials(
              "kea-user", keaUser, "kea-password-file", keaPasswordFile, optionLabel, problems),
          tlsFiles());
    }

    private interface PemParser {
      Object parse(PemFile file) throws IOException;
    }

    private static void checkFile(
        String name,
        Optional<Path> file,
        PemParser parser,
        UnaryOperator<String> optionLabel,
        List<String> problems) {
      try {
        if (file.isPresent()) {
          var unused = parser.parse(PemFile.read(file.get()));
        }
      } catch (IOException e) {
        problems.add(optionLabel.apply(name) + ": " + e.getMessage());
      }
    }

    private HaSecurity loadTls(UnaryOperator<String> optionLabel, List<String> problems) {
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
        problems.add(
            optionLabel.apply(key.isPresent() ? "key" : "kea-authority") + ": " + e.getMessage());
        return INSECURE;
      }
    }

    private static Optional<BasicAuthCredentials> loadCredentials(
        String userOption,
        Optional<String> user,
        String fileOption,
        Optional<Path> file,
        UnaryOperator<String> optionLabel,
        List<String> problems) {
      if (user.isEmpty() && file.isEmpty()) {
        return Optional.empty();
      }
      if (user.isEmpty() || file.isEmpty()) {
        problems.add(
            optionLabel.apply(user.isPresent() ? userOption : fileOption)
                + ": cannot be used alone (expected "
                + optionLabel.apply(user.isPresent() ? fileOption : userOption)
                + " too)");
        return Optional.empty();
      }
      try {
        return Optional.of(BasicAuthCredentials.read(user.get(), file.get()));
      } catch (IOException e) {
        problems.add(optionLabel.apply(fileOption) + ": " + e.getMessage());
      } catch (IllegalArgumentException e) {
        problems.add(optionLabel.apply(userOption) + ": " + e.getMessage());
      }
      return Optional.empty();
    }
  }
}
