package bindery.cli.cert;

import bindery.base.PlainName;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Instant;
import java.util.Collection;
import java.util.Date;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.CRLNumber;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.CertIOException;
import org.bouncycastle.cert.X509CRLHolder;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CRLConverter;
import org.bouncycastle.cert.jcajce.JcaX509CRLHolder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v2CRLBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * Acts as a cluster's private CA: issues node and client certificates (RFC 5280), each with a new
 * P-256 key, and signs the CRL. The CA certificate has the cluster name as its organization.
 *
 * <p>Holds the CA key in memory. Not thread-safe.
 */
final class CertificateAuthority {
  private static final String CURVE = "secp256r1";
  private static final String SIGNATURE = "SHA256withECDSA";
  private static final int SERIAL_BITS = 127;
  private static final Pattern ORGANIZATION = Pattern.compile("(?:^|,)O=(" + PlainName.REGEX + ")");
  private static final Pattern ADDRESS = Pattern.compile("[0-9.]+|[0-9A-Fa-f.]*:[0-9A-Fa-f:.]*");

  private final CertificateAndKey credentials;
  private final String cluster;

  private CertificateAuthority(CertificateAndKey credentials, String cluster) {
    this.credentials = credentials;
    this.cluster = cluster;
  }

  static CertificateAuthority create(String cluster, Instant notBefore, Instant notAfter)
      throws IOException {
    try {
      KeyPair keys = generateKeyPair();
      X500Name name = name("bindery authority of " + cluster, cluster);
      X509v3CertificateBuilder builder = builder(name, name, keys.getPublic(), notBefore, notAfter);
      builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(0));
      builder.addExtension(
          Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
      return new CertificateAuthority(
          new CertificateAndKey(sign(builder, keys.getPrivate()), keys.getPrivate()), cluster);
    } catch (GeneralSecurityException | OperatorCreationException e) {
      throw new IOException("cannot create the CA: " + e.getMessage(), e);
    }
  }

  /** Wraps an existing CA; throws if the certificate is not a CA's or names no cluster. */
  static CertificateAuthority of(CertificateAndKey credentials) throws IOException {
    Matcher matcher =
        ORGANIZATION.matcher(credentials.certificate().getSubjectX500Principal().getName());
    if (credentials.certificate().getBasicConstraints() < 0 || !matcher.find()) {
      throw new IOException(
          credentials
              + " is not a cluster CA (expected a CA created by bindery cert ca, with the cluster"
              + " name as its organization)");
    }
    return new CertificateAuthority(credentials, matcher.group(1));
  }

  CertificateAndKey credentials() {
    return credentials;
  }

  Instant expiry() {
    return credentials.certificate().getNotAfter().toInstant();
  }

  String cluster() {
    return cluster;
  }

  /** Issues a certificate with a new key. It expires no later than the CA. */
  CertificateAndKey sign(CertificateNames names, Instant notBefore, Instant notAfter)
      throws IOException {
    try {
      KeyPair keys = generateKeyPair();
      X509v3CertificateBuilder builder =
          builder(
              X500Name.getInstance(
                  credentials.certificate().getSubjectX500Principal().getEncoded()),
              name(names.commonName(), cluster),
              keys.getPublic(),
              notBefore,
              notAfter.isBefore(expiry()) ? notAfter : expiry());
      builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
      builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
      builder.addExtension(
          Extension.extendedKeyUsage,
          false,
          new ExtendedKeyUsage(
              names.isServer()
                  ? new KeyPurposeId[] {
                    KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth
                  }
                  : new KeyPurposeId[] {KeyPurposeId.id_kp_clientAuth}));
      builder.addExtension(Extension.subjectAlternativeName, false, alternativeNames(names));
      builder.addExtension(
          Extension.authorityKeyIdentifier,
          false,
          new JcaX509ExtensionUtils()
              .createAuthorityKeyIdentifier(credentials.certificate().getPublicKey()));
      return new CertificateAndKey(sign(builder, credentials.key()), keys.getPrivate());
    } catch (GeneralSecurityException | OperatorCreationException e) {
      throw new IOException("cannot sign a certificate: " + e.getMessage(), e);
    }
  }

  /**
   * Signs a CRL (RFC 5280 5).
   *
   * @param previous the previous CRL, whose entries are kept; empty for the first
   * @param serials the serial numbers to add; those already listed are ignored
   * @param nextUpdate the CRL's nextUpdate time
   */
  X509CRL signCrl(
      Optional<X509CRL> previous, Collection<BigInteger> serials, Instant now, Instant nextUpdate)
      throws IOException {
    try {
      X509v2CRLBuilder builder =
          new JcaX509v2CRLBuilder(
              credentials.certificate().getSubjectX500Principal(), Date.from(now));
      builder.setNextUpdate(Date.from(nextUpdate));
      BigInteger crlNumber = BigInteger.ONE;
      if (previous.isPresent()) {
        X509CRLHolder previousCrl = new JcaX509CRLHolder(previous.get());
        builder.addCRL(previousCrl);
        Extension numberExtension = previousCrl.getExtension(Extension.cRLNumber);
        if (numberExtension != null) {
          crlNumber =
              CRLNumber.getInstance(numberExtension.getParsedValue())
                  .getCRLNumber()
                  .add(BigInteger.ONE);
        }
      }
      for (BigInteger serial : Set.copyOf(serials)) {
        if (previous.isEmpty() || previous.get().getRevokedCertificate(serial) == null) {
          builder.addCRLEntry(serial, Date.from(now), CRLReason.unspecified);
        }
      }
      builder.addExtension(Extension.cRLNumber, false, new CRLNumber(crlNumber));
      builder.addExtension(
          Extension.authorityKeyIdentifier,
          false,
          new JcaX509ExtensionUtils()
              .createAuthorityKeyIdentifier(credentials.certificate().getPublicKey()));
      return new JcaX509CRLConverter()
          .getCRL(builder.build(new JcaContentSignerBuilder(SIGNATURE).build(credentials.key())));
    } catch (GeneralSecurityException | OperatorCreationException e) {
      throw new IOException("cannot sign the CRL: " + e.getMessage(), e);
    }
  }

  private static KeyPair generateKeyPair() throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec(CURVE));
    return generator.generateKeyPair();
  }

  private static X500Name name(String commonName, String organization) {
    return new X500NameBuilder(BCStyle.INSTANCE)
        .addRDN(BCStyle.O, organization)
        .addRDN(BCStyle.CN, commonName)
        .build();
  }

  private static X509v3CertificateBuilder builder(
      X500Name issuer, X500Name subject, PublicKey key, Instant notBefore, Instant notAfter)
      throws GeneralSecurityException, CertIOException {
    X509v3CertificateBuilder builder =
        new JcaX509v3CertificateBuilder(
            issuer,
            new BigInteger(SERIAL_BITS, new SecureRandom()).setBit(SERIAL_BITS - 1),
            Date.from(notBefore),
            Date.from(notAfter),
            subject,
            key);
    builder.addExtension(
        Extension.subjectKeyIdentifier,
        false,
        new JcaX509ExtensionUtils().createSubjectKeyIdentifier(key));
    return builder;
  }

  /** Compares hosts and URIs in any order, and IP addresses in any notation. */
  static boolean hasNames(X509Certificate certificate, CertificateNames names) {
    return Set.copyOf(List.of(alternativeNames(CertificateNames.of(certificate)).getNames()))
        .equals(Set.copyOf(List.of(alternativeNames(names).getNames())));
  }

  private static GeneralNames alternativeNames(CertificateNames names) {
    Set<GeneralName> all = new LinkedHashSet<>(); // an address can be listed in two notations
    for (String host : names.hosts()) {
      int kind = ADDRESS.matcher(host).matches() ? GeneralName.iPAddress : GeneralName.dNSName;
      all.add(new GeneralName(kind, host));
    }
    names
        .uris()
        .forEach(uri -> all.add(new GeneralName(GeneralName.uniformResourceIdentifier, uri)));
    return new GeneralNames(all.toArray(new GeneralName[0]));
  }

  private static X509Certificate sign(X509v3CertificateBuilder builder, PrivateKey key)
      throws OperatorCreationException, GeneralSecurityException {
    return new JcaX509CertificateConverter()
        .getCertificate(builder.build(new JcaContentSignerBuilder(SIGNATURE).build(key)));
  }
}
