package bindery.tls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Locates and validates the PEM files of one endpoint's TLS configuration.
 *
 * @param ca the CAs that may sign the peer's certificate
 * @param certificate the local certificate, followed by its intermediates
 * @param key the private key, which other users must not be able to read
 * @param crl empty if the configuration names none
 */
public record TlsFiles(Path ca, Path certificate, Path key, Optional<Path> crl) {
  /** The option names used in error messages. */
  public static final String CA = "ca";

  public static final String CERT = "cert";

  public static final String KEY = "key";

  /** Only a node has this option. */
  public static final String CRL = "crl";

  private static final Set<PosixFilePermission> OTHERS_ACCESS =
      Set.of(PosixFilePermission.OTHERS_READ, PosixFilePermission.OTHERS_WRITE);

  public TlsFiles(Path ca, Path certificate, Path key) {
    this(ca, certificate, key, Optional.empty());
  }

  public TlsFiles withCrl(Optional<Path> list) {
    return new TlsFiles(ca, certificate, key, list);
  }

  /**
   * Returns the named CRL, or else the CA's file with the extension {@code .crl}. So one directory
   * can have the files of several clusters.
   */
  public Path crlOrDefault() {
    String name = ca.getFileName().toString().replaceFirst("\\.[^.]*$", "");
    return crl.orElse(ca.resolveSibling(name + ".crl"));
  }

  /**
   * Combines three options that must be given together or not at all.
   *
   * @param optionLocation maps an option name to its location, for messages
   * @return null if none is given, or if a problem was added
   */
  public static @Nullable TlsFiles of(
      @Nullable Path ca,
      @Nullable Path certificate,
      @Nullable Path key,
      UnaryOperator<String> optionLocation,
      List<String> problems) {
    if (ca != null && certificate != null && key != null) {
      return new TlsFiles(ca, certificate, key);
    }
    StringJoiner given = new StringJoiner(" and ");
    StringJoiner missing = new StringJoiner(" and ");
    (ca == null ? missing : given).add(optionLocation.apply(CA));
    (certificate == null ? missing : given).add(optionLocation.apply(CERT));
    (key == null ? missing : given).add(optionLocation.apply(KEY));
    if (given.length() > 0) {
      problems.add(
          given
              + ": cannot be used without "
              + missing
              + " (expected all three: the cluster's CA certificate, a certificate signed by it,"
              + " and that certificate's key; bindery cert creates them)");
    }
    return null;
  }

  /** Returns a sentence for each current problem with the files. */
  public List<String> problems(UnaryOperator<String> optionLocation, ValidityPolicy validity) {
    List<String> problems = new ArrayList<>();
    collectProblem(CA, () -> PemFile.read(ca).certificates(), optionLocation, problems);
    collectProblem(CERT, () -> PemFile.read(certificate).certificates(), optionLocation, problems);
    collectProblem(KEY, this::readKey, optionLocation, problems);
    crl.ifPresent(
        file ->
            collectProblem(
                CRL, () -> PemFile.read(file).revocationLists(), optionLocation, problems));
    if (problems.isEmpty()) {
      collectProblem(CERT, () -> read(validity), optionLocation, problems);
    }
    if (problems.isEmpty() && crl.isPresent()) {
      collectProblem(
          CRL,
          () -> RevocationLists.read(crl.get(), read(validity).issuers()),
          optionLocation,
          problems);
    }
    return problems;
  }

  private interface FileCheck {
    Object read() throws IOException;
  }

  private static void collectProblem(
      String option, FileCheck check, UnaryOperator<String> optionLocation, List<String> problems) {
    try {
      var unused = check.read();
    } catch (IOException e) {
      problems.add(optionLocation.apply(option) + ": " + e.getMessage());
    }
  }

  private Object readKey() throws IOException {
    checkPrivate(key);
    return PemFile.read(key).key();
  }

  /**
   * Reads all files except the CRL, and checks that a peer could accept the certificate.
   *
   * @throws IOException if a file is unreadable or invalid, the files do not match, or the policy
   *     rejects the certificate's dates; the message names the file
   */
  TlsMaterial read(ValidityPolicy validity) throws IOException {
    List<X509Certificate> caCertificates = PemFile.read(ca).certificates();
    checkPrivate(key);
    TlsMaterial material =
        TlsMaterial.of(new KeyPairFiles(certificate, key).read(), caCertificates);
    try {
      if (validity == ValidityPolicy.REJECT) {
        TrustDiagnoser.checkValidity(material.keyPair().chain());
      }
      TrustDiagnoser.checkIssuer(material.keyPair().chain(), caCertificates, ca.toString());
    } catch (CertificateException e) {
      throw new IOException(certificate + ": " + e.getMessage(), e);
    }
    return material;
  }

  private static void checkPrivate(Path key) throws IOException {
    PosixFileAttributeView view = Files.getFileAttributeView(key, PosixFileAttributeView.class);
    if (view == null || !Files.exists(key)) {
      return; // no POSIX permissions here, or a missing file, which the reader reports
    }
    if (view.readAttributes().permissions().stream().anyMatch(OTHERS_ACCESS::contains)) {
      throw new IOException(
          key
              + ": all users of this host can read or change the private key (expected access only"
              + " for its owner or group: chmod 600 "
              + key
              + "; if others had access, replace the key)");
    }
  }
}
