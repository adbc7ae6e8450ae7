package bindery.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.util.List;

/** Locates and loads the PEM files of a certificate chain and its private key. */
public record KeyPairFiles(Path certificate, Path key) {
  /** The contents of both files. The chain starts with the leaf. */
  public record Loaded(List<X509Certificate> chain, PrivateKey key) {}

  /**
   * Reads both files.
   *
   * @throws IOException if a file is unreadable or invalid, or the key does not match; the message
   *     names the file
   */
  public Loaded read() throws IOException {
    List<X509Certificate> chain = PemFile.read(certificate).certificates();
    PrivateKey privateKey = PemFile.read(key).key();
    if (!matches(privateKey, chain.get(0))) {
      throw new IOException(
          key
              + ": the private key does not match the first certificate in "
              + certificate
              + " (expected that certificate's key)");
    }
    return new Loaded(chain, privateKey);
  }

  private static boolean matches(PrivateKey key, X509Certificate certificate) {
    String algorithm =
        switch (key.getAlgorithm()) {
          case "RSA" -> "SHA256withRSA";
          case "EC" -> "SHA256withECDSA";
          default -> key.getAlgorithm();
        };
    try {
      Signature signature = Signature.getInstance(algorithm);
      signature.initSign(key);
      signature.update((byte) 1);
      byte[] signed = signature.sign();
      signature.initVerify(certificate.getPublicKey());
      signature.update((byte) 1);
      return signature.verify(signed);
    } catch (GeneralSecurityException e) {
      return false; // the algorithms differ
    }
  }
}
