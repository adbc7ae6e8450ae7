package bindery.tls;

import bindery.base.InputFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CRLException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads certificates, CRLs or a private key from a PEM file. Text outside the blocks is ignored.
 */
public final class PemFile {
  private static final int BYTES_MAX = 16 << 20; // a CRL of 300,000 certificates
  private static final Pattern BLOCK =
      Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----([^-]*)-----END \\1-----");
  private static final Pattern CRL_BEGIN = Pattern.compile("-----BEGIN [A-Z0-9 ]*CRL-----");
  // Of a legacy key (RFC 1421). BLOCK does not match a block with headers.
  private static final String ENCRYPTED_HEADER = "Proc-Type: 4,ENCRYPTED";
  private static final List<String> ALGORITHMS = List.of("EC", "RSA", "EdDSA");

  private final Path file;
  private final String text;

  private PemFile(Path file, String text) {
    this.file = file;
    this.text = text;
  }

  /** Reads the file without parsing it. */
  public static PemFile read(Path file) throws IOException {
    try {
      // ISO 8859-1 maps every byte, so binary content causes no decoding error.
      return new PemFile(file, InputFiles.readText(file, BYTES_MAX, StandardCharsets.ISO_8859_1));
    } catch (AccessDeniedException e) {
      throw new IOException(
          file + ": permission denied (expected a PEM file that this user can read)", e);
    } catch (IOException e) {
      throw new IOException(file + ": " + InputFiles.describe(e) + " (expected a PEM file)", e);
    }
  }

  /** Returns all certificates in order; throws if there is none, or one is damaged. */
  public List<X509Certificate> certificates() throws IOException {
    List<X509Certificate> certificates = new ArrayList<>();
    Matcher block = BLOCK.matcher(text);
    try {
      while (block.find()) {
        if (block.group(1).endsWith("CERTIFICATE")) {
          byte[] der = Base64.getMimeDecoder().decode(block.group(2));
          certificates.add(
              (X509Certificate)
                  CertificateFactory.getInstance("X.509")
                      .generateCertificate(new ByteArrayInputStream(der)));
        }
      }
    } catch (CertificateException | IllegalArgumentException e) {
      throw new IOException(file + ": cannot parse a certificate: " + e.getMessage(), e);
    }
    if (certificates.isEmpty()) {
      throw new IOException(
          file
              + ": contains no certificate (expected a PEM block that starts with -----BEGIN"
              + " CERTIFICATE-----)");
    }
    return certificates;
  }

  /** Returns all CRLs in order, if any; throws if one is damaged. */
  public List<X509CRL> revocationLists() throws IOException {
    List<X509CRL> lists = new ArrayList<>();
    Matcher block = BLOCK.matcher(text);
    try {
      while (block.find()) {
        if (block.group(1).endsWith("CRL")) {
          byte[] der = Base64.getMimeDecoder().decode(block.group(2));
          lists.add(
              (X509CRL)
                  CertificateFactory.getInstance("X.509")
                      .generateCRL(new ByteArrayInputStream(der)));
        }
      }
    } catch (CertificateException | CRLException | IllegalArgumentException e) {
      throw new IOException(file + ": cannot parse a CRL: " + e.getMessage(), e);
    }
    // Otherwise a truncated file would admit the certificates on its last CRL.
    if (CRL_BEGIN.matcher(text).results().count() != lists.size()) {
      throw new IOException(file + ": contains a truncated CRL (expected -----END X509 CRL-----)");
    }
    return lists;
  }

  public boolean hasCertificates() {
    return BLOCK.matcher(text).results().anyMatch(block -> block.group(1).endsWith("CERTIFICATE"));
  }

  /**
   * Returns the private key.
   *
   * @throws IOException if there is no usable one; the message never quotes the file's content
   */
  public PrivateKey key() throws IOException {
    Matcher block = BLOCK.matcher(text);
    while (block.find()) {
      switch (block.group(1)) {
        case "PRIVATE KEY" -> {
          return parseKey(block.group(2));
        }
        case "ENCRYPTED PRIVATE KEY" -> throw encryptedKeyError();
        case "RSA PRIVATE KEY", "EC PRIVATE KEY" -> {
          throw new IOException(
              String.format(
                  "%s: the key has the legacy format \"%s\" (expected PKCS #8; convert it"
                      + " with: openssl pkcs8 -topk8 -nocrypt -in %s -out NEW)",
                  file, block.group(1), file));
        }
        default -> {
          // A certificate, or parameters of the key.
        }
      }
    }
    if (text.contains(ENCRYPTED_HEADER)) {
      throw encryptedKeyError();
    }
    throw new IOException(
        file
            + ": contains no private key (expected a PEM block that starts with -----BEGIN PRIVATE"
            + " KEY-----)");
  }

  private IOException encryptedKeyError() {
    return new IOException(
        file
            + ": password-protected keys are not supported (expected an unencrypted key that only"
            + " this user can read; convert it with: openssl pkcs8 -topk8 -nocrypt -in "
            + file
            + " -out NEW)");
  }

  private PrivateKey parseKey(String base64) throws IOException {
    try {
      PKCS8EncodedKeySpec encoded = new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(base64));
      for (String algorithm : ALGORITHMS) {
        try {
          return KeyFactory.getInstance(algorithm).generatePrivate(encoded);
        } catch (InvalidKeySpecException e) {
          // try the next algorithm
        }
      }
    } catch (IllegalArgumentException | GeneralSecurityException e) {
      throw new IOException(file + ": cannot parse the private key", e);
    }
    throw new IOException(
        "%s: the private key is damaged or uses an unsupported algorithm (expected one of %s)"
            .formatted(file, ALGORITHMS));
  }
}
