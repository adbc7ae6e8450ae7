package bindery.cli.cert;

import bindery.base.DurableFiles;
import bindery.command.CommandException;
import bindery.command.ExitCode;
import bindery.tls.KeyPairFiles;
import bindery.tls.PemFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.cert.CRLException;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Reads and writes the certificates, keys and CRL in a CA's directory.
 *
 * <p>It has {@code NAME.crt} and {@code NAME.key} for each issued certificate and for {@code ca},
 * the CRL {@code ca.crl}, and {@code NAME.old} with a name's earlier certificates, which may have
 * to be revoked too. Key files are readable only by their owner from the moment of creation.
 *
 * @param path created on the first write
 */
record CaDirectory(Path path) {
  /** The base name of the CA's own files. */
  static final String CA = "ca";

  private static final FileAttribute<Set<PosixFilePermission>> KEY_PERMISSIONS =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
  private static final FileAttribute<Set<PosixFilePermission>> DIRECTORY_PERMISSIONS =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));
  private static final FileAttribute<Set<PosixFilePermission>> PUBLIC_PERMISSIONS =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-r--r--"));
  private static final String CERTIFICATE_SUFFIX = ".crt";
  private static final int PEM_LINE_LENGTH = 64;

  /** Returns whether a certificate's files with this name would be hidden, or replace the CA's. */
  static boolean isReserved(String name) {
    return name.equals(CA) || name.startsWith(".");
  }

  Path certificateFile(String name) {
    return path.resolve(name + CERTIFICATE_SUFFIX);
  }

  Path keyFile(String name) {
    return path.resolve(name + ".key");
  }

  Path crlFile() {
    return path.resolve(CA + ".crl");
  }

  private Path historyFile(String name) {
    return path.resolve(name + ".old");
  }

  boolean contains(String name) {
    return Files.exists(certificateFile(name)) || Files.exists(keyFile(name));
  }

  /** Returns the sorted names of the issued certificates. */
  List<String> names() throws IOException {
    try (Stream<Path> files = Files.list(path)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(file -> file.endsWith(CERTIFICATE_SUFFIX))
          .map(file -> file.substring(0, file.length() - CERTIFICATE_SUFFIX.length()))
          .filter(name -> !name.equals(CA))
          .sorted()
          .toList();
    }
  }

  /** Creates a CA with an empty CRL. */
  CertificateAuthority createCa(String cluster, Instant notAfter) throws IOException {
    CertificateAuthority ca =
        CertificateAuthority.create(cluster, CertArguments.notBefore(), notAfter);
    write(CA, ca.credentials());
    write(ca.signCrl(Optional.empty(), List.of(), Instant.now(), ca.expiry()));
    return ca;
  }

  CertificateAuthority loadCa() throws CommandException {
    if (!contains(CA)) {
      throw new CommandException(
          ExitCode.ERROR,
          String.format(
              "%s: no CA found (expected %s and %s); create one with bindery cert ca"
                  + " --cluster NAME, or specify its directory with --dir",
              path, certificateFile(CA), keyFile(CA)));
    }
    try {
      return CertificateAuthority.of(read(CA));
    } catch (IOException e) {
      throw new CommandException(ExitCode.ERROR, String.valueOf(e.getMessage()), e);
    }
  }

  /** Reads a certificate and its key; throws if they do not match. */
  CertificateAndKey read(String name) throws IOException {
    KeyPairFiles.Loaded identity = new KeyPairFiles(certificateFile(name), keyFile(name)).read();
    return new CertificateAndKey(identity.chain().get(0), identity.key());
  }

  /** Returns the retained certificates of a name, newest first. */
  List<X509Certificate> issued(String name) throws IOException {
    Set<X509Certificate> issued = new LinkedHashSet<>();
    for (Path file : List.of(certificateFile(name), historyFile(name))) {
      if (Files.exists(file)) {
        issued.addAll(PemFile.read(file).certificates());
      }
    }
    return List.copyOf(issued);
  }

  X509Certificate certificate(String name) throws IOException {
    return PemFile.read(certificateFile(name)).certificates().get(0);
  }

  /** Returns whether the name has a certificate here, and the CRL lists it. */
  boolean isRevoked(String name) throws IOException {
    Optional<X509CRL> crl = readCrl();
    return crl.isPresent()
        && Files.exists(certificateFile(name))
        && crl.get().isRevoked(certificate(name));
  }

  /** Returns whether this directory's CA has signed the name's certificate. */
  boolean isIssuerOf(String name) throws IOException {
    try {
      certificate(name).verify(certificate(CA).getPublicKey());
      return true;
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  /** Reads the CRL, if there is one; throws if this CA did not sign it. Needs no key. */
  Optional<X509CRL> readCrl() throws IOException {
    if (!Files.exists(crlFile())) {
      return Optional.empty();
    }
    List<X509CRL> crls = PemFile.read(crlFile()).revocationLists();
    try {
      if (crls.size() == 1) {
        crls.get(0).verify(certificate(CA).getPublicKey());
        return Optional.of(crls.get(0));
      }
    } catch (GeneralSecurityException e) {
      // reported below
    }
    throw new IOException(
        crlFile()
            + ": not a CRL signed by "
            + certificate(CA).getSubjectX500Principal().getName()
            + " (expected the file that bindery cert revoke wrote last); restore that file, or the"
            + " certificates it revoked will be accepted again");
  }

  void write(X509CRL crl) throws IOException {
    try {
      replace(crlFile(), PUBLIC_PERMISSIONS, "X509 CRL", List.of(crl.getEncoded()));
    } catch (CRLException e) {
      throw new IOException("cannot encode the CRL: " + e.getMessage(), e);
    }
  }

  /**
   * Replaces the certificate and key of a name. All its unexpired certificates, including this one,
   * are also kept in {@code NAME.old}, so that they can be revoked after the files are moved away.
   */
  void write(String name, CertificateAndKey credentials) throws IOException {
    Files.createDirectories(path, DIRECTORY_PERMISSIONS);
    try {
      List<byte[]> all = new ArrayList<>(List.of(credentials.certificate().getEncoded()));
      for (X509Certificate certificate : issued(name)) {
        if (Instant.now().isBefore(certificate.getNotAfter().toInstant())) {
          all.add(certificate.getEncoded());
        }
      }
      if (!name.equals(CA)) { // the CA certificate cannot be revoked
        replace(historyFile(name), PUBLIC_PERMISSIONS, "CERTIFICATE", all);
      }
      replace(
          keyFile(name), KEY_PERMISSIONS, "PRIVATE KEY", List.of(credentials.key().getEncoded()));
      replace(
          certificateFile(name),
          PUBLIC_PERMISSIONS,
          "CERTIFICATE",
          List.of(credentials.certificate().getEncoded()));
    } catch (CertificateEncodingException e) {
      throw new IOException("cannot encode the certificate: " + e.getMessage(), e);
    }
  }

  // Atomic: a concurrent reader sees the old file or the new one.
  private void replace(
      Path file,
      FileAttribute<Set<PosixFilePermission>> permissions,
      String pemLabel,
      List<byte[]> blocks)
      throws IOException {
    Path tempFile =
        Files.createTempFile(path, file.getFileName().toString(), ".new", KEY_PERMISSIONS);
    try {
      Files.setPosixFilePermissions(tempFile, permissions.value());
      StringBuilder text = new StringBuilder();
      for (byte[] der : blocks) {
        text.append("-----BEGIN ").append(pemLabel).append("-----\n");
        text.append(Base64.getMimeEncoder(PEM_LINE_LENGTH, new byte[] {'\n'}).encodeToString(der));
        text.append("\n-----END ").append(pemLabel).append("-----\n");
      }
      Files.writeString(tempFile, text, StandardCharsets.US_ASCII);
      DurableFiles.sync(tempFile);
      DurableFiles.move(tempFile, file);
    } finally {
      Files.deleteIfExists(tempFile);
    }
  }

  static String formatExpiry(X509Certificate certificate) {
    return certificate.getNotAfter().toInstant().toString();
  }
}
