package bindery.cli.cert;

import bindery.tls.CertificatePrincipal;
import bindery.tls.KeyPairFiles;
import bindery.tls.Role;
import bindery.tls.TlsFiles;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.jspecify.annotations.Nullable;

/** Creates a test CA in a directory and issues valid and invalid certificates from it. */
public final class TestCertificates {
  private static final Duration DAY = Duration.ofDays(1);

  private final CaDirectory directory;
  private final CertificateAuthority authority;

  public TestCertificates(Path path, String cluster) throws IOException {
    this(path, cluster, DAY);
  }

  /** Creates a CA that expires after the given time. */
  public TestCertificates(Path path, String cluster, Duration validity) throws IOException {
    directory = new CaDirectory(path);
    Instant now = Instant.now();
    authority =
        CertificateAuthority.create(cluster, now.minus(DAY.multipliedBy(9)), now.plus(validity));
    directory.write(CaDirectory.CA, authority.credentials());
  }

  /** Returns the path of the CA certificate. */
  public Path ca() {
    return directory.certificateFile(CaDirectory.CA);
  }

  /** Returns the certificate and key paths for a name. */
  public TlsFiles files(String name) {
    return new TlsFiles(ca(), directory.certificateFile(name), directory.keyFile(name));
  }

  /** Returns the path of the CRL, which exists after the first revocation. */
  public Path crl() {
    return directory.crlFile();
  }

  /** Revokes all certificates issued so far for the names. */
  public void revoke(String... names) throws IOException {
    revoke(authority.expiry(), names);
  }

  /**
   * Revokes the names' certificates.
   *
   * @param nextUpdate the CRL's nextUpdate time
   */
  public void revoke(Instant nextUpdate, String... names) throws IOException {
    List<BigInteger> serials = new ArrayList<>();
    for (String name : names) {
      directory.issued(name).forEach(certificate -> serials.add(certificate.getSerialNumber()));
    }
    revoke(serials, nextUpdate);
  }

  /** Revokes the certificates with these serial numbers. */
  public void revoke(List<BigInteger> serials, Instant nextUpdate) throws IOException {
    directory.write(authority.signCrl(directory.readCrl(), serials, Instant.now(), nextUpdate));
  }

  /** Issues a node certificate for the hosts. */
  public TlsFiles node(String name, String... hosts) throws IOException {
    return write(
        name, new CertificatePrincipal(Role.NODE, name, Set.of()), List.of(hosts), Duration.ZERO);
  }

  /** Issues a client certificate; sources apply to feeders. */
  public TlsFiles client(String name, Role role, String... sources) throws IOException {
    return write(
        name, new CertificatePrincipal(role, name, Set.of(sources)), List.of(), Duration.ZERO);
  }

  /** Issues an expired certificate: a node's if hosts are given, otherwise an operator's. */
  public TlsFiles expired(String name, String... hosts) throws IOException {
    return write(
        name,
        new CertificatePrincipal(hosts.length > 0 ? Role.NODE : Role.OPERATOR, name, Set.of()),
        List.of(hosts),
        DAY.multipliedBy(-1).minusHours(1));
  }

  /** Writes a feeder's certificate that expires after the given time. */
  public TlsFiles expiringFeeder(String name, String source, Duration remaining)
      throws IOException {
    CertificatePrincipal principal = new CertificatePrincipal(Role.FEEDER, name, Set.of(source));
    return write(name, principal, List.of(), remaining.minus(DAY).plusHours(1));
  }

  /** Issues an operator certificate that becomes valid in 23 hours. */
  public TlsFiles notYetValid(String name) throws IOException {
    return write(name, new CertificatePrincipal(Role.OPERATOR, name, Set.of()), List.of(), DAY);
  }

  /** Issues a certificate without a cluster identity. */
  public TlsFiles unnamed(String name) throws IOException {
    return write(name, new CertificateNames(name, List.of("127.0.0.1"), List.of()), Duration.ZERO);
  }

  /** Signs a name's certificate again with another value of an extension; null removes it. */
  public void replaceExtension(
      String name, ASN1ObjectIdentifier type, @Nullable ASN1Encodable value)
      throws IOException, CertificateException, OperatorCreationException {
    KeyPairFiles.Loaded issued =
        new KeyPairFiles(directory.certificateFile(name), directory.keyFile(name)).read();
    X509v3CertificateBuilder builder =
        new JcaX509v3CertificateBuilder(issued.chain().get(0)).removeExtension(type);
    if (value != null) {
      builder.addExtension(type, false, value);
    }
    ContentSigner signer =
        new JcaContentSignerBuilder("SHA256withECDSA").build(authority.credentials().key());
    X509Certificate signed =
        new JcaX509CertificateConverter().getCertificate(builder.build(signer));
    directory.write(name, new CertificateAndKey(signed, issued.key()));
  }

  private TlsFiles write(
      String name, CertificatePrincipal principal, List<String> hosts, Duration shift)
      throws IOException {
    return write(
        name, new CertificateNames(name, hosts, principal.uris(authority.cluster())), shift);
  }

  private TlsFiles write(String name, CertificateNames names, Duration shift) throws IOException {
    Instant notBefore = Instant.now().minus(Duration.ofHours(1)).plus(shift);
    directory.write(name, authority.sign(names, notBefore, notBefore.plus(DAY)));
    return files(name);
  }
}
