package bindery.tls;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.cli.cert.TestCertificates;
import bindery.released.CommandOutput;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests starts and reloads with certificates whose key usages a peer would reject. */
final class CertificateUsageTest {
  @TempDir private Path directory = Path.of("");

  private TestCertificates ca;
  private TlsFiles files;

  @BeforeEach
  void createCertificate() throws Exception {
    ca = new TestCertificates(directory.resolve("ca"), "edge");
    files = ca.node("n1", "127.0.0.1");
  }

  private ReloadingTls startNode() throws Exception {
    ReloadingTls tls =
        ReloadingTls.openForNode(files, CertificateNameVerifier.ANY, ValidityPolicy.WARN);
    tls.logValidityChange();
    return tls;
  }

  private void renewFor(KeyPurposeId... purposes) throws Exception {
    ca.node("n1", "127.0.0.1");
    ca.replaceExtension("n1", Extension.extendedKeyUsage, new ExtendedKeyUsage(purposes));
  }

  private static void assertRefused(ReloadingTls tls, String usage) {
    X509Certificate before = tls.certificate();
    try (CapturedLog log = new CapturedLog(ReloadingTls.class)) {
      tls.reloadIfChanged();
      tls.reloadIfChanged();
      assertThat(log.lines())
          .singleElement()
          .asString()
          .contains("ERROR event=tls_files_refused", "is not valid for " + usage);
    }
    String alias = tls.keyManager().chooseServerAlias("EC", null, null);
    assertThat(tls.keyManager().getCertificateChain(alias)).containsExactly(before);
    assertThat(tls.warnings()).anyMatch(text -> text.contains("is not valid for " + usage));
  }

  private static void assertLoaded(ReloadingTls tls) {
    X509Certificate before = tls.certificate();
    tls.reloadIfChanged();
    assertThat(tls.certificate()).isNotEqualTo(before);
  }

  @Test
  void reload_nodeLosesAUsage_keepsThePreviousCertificateUntilCorrected() throws Exception {
    ReloadingTls tls = startNode();
    renewFor(KeyPurposeId.id_kp_serverAuth);
    assertRefused(tls, "clientAuth");
    renewFor(KeyPurposeId.id_kp_clientAuth);
    assertRefused(tls, "serverAuth");

    renewFor(KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth);
    assertLoaded(tls);
    assertThat(tls.warnings()).noneMatch(text -> text.contains("is not valid for"));
  }

  @Test
  void reload_keyMayNotSign_isRefused() throws Exception {
    ReloadingTls tls = startNode();
    ca.replaceExtension("n1", Extension.keyUsage, new KeyUsage(KeyUsage.keyAgreement));
    assertRefused(tls, "serverAuth");
  }

  @Test
  void reload_unrestrictedCertificate_isLoaded() throws Exception {
    ReloadingTls tls = startNode();
    renewFor(KeyPurposeId.anyExtendedKeyUsage);
    assertLoaded(tls);
    ca.replaceExtension("n1", Extension.extendedKeyUsage, null);
    assertLoaded(tls);
    assertThat(tls.usageWarning()).isEmpty();
  }

  @Test
  void reload_atAClient_needsOnlyClientAuth() throws Exception {
    ReloadingTls tls = ReloadingTls.open(files);
    renewFor(KeyPurposeId.id_kp_serverAuth);
    assertRefused(tls, "clientAuth");
    renewFor(KeyPurposeId.id_kp_clientAuth);
    assertLoaded(tls);
    assertThat(tls.usageWarning()).isEmpty();
  }

  @Test
  void reload_previousCertificateHasExpired_loadsTheNewOneAndWarns() throws Exception {
    ca.expired("n1", "127.0.0.1");
    ReloadingTls tls = startNode();
    assertThat(tls.usageWarning()).isEmpty();
    renewFor(KeyPurposeId.id_kp_serverAuth);
    assertLoaded(tls);
    assertThat(tls.usageWarning()).isPresent();
  }

  @Test
  void start_withoutClientAuth_warnsOnceAndRenewsTheSameKind() throws Exception {
    renewFor(KeyPurposeId.id_kp_serverAuth);
    try (CapturedLog log = new CapturedLog(ReloadingTls.class)) {
      ReloadingTls tls = startNode();
      tls.reloadIfChanged();
      assertThat(log.lines())
          .singleElement()
          .asString()
          .contains("WARN event=tls_usage_missing", "is not valid for clientAuth");

      renewFor(KeyPurposeId.id_kp_serverAuth);
      assertLoaded(tls);
      assertThat(tls.warnings()).anyMatch(text -> text.contains("is not valid for clientAuth"));
    }
  }

  @Test
  void nodeCheck_withoutClientAuth_warnsAndSucceeds() throws Exception {
    renewFor(KeyPurposeId.id_kp_serverAuth);
    CommandOutput check =
        CommandOutput.run(
            directory.resolve("state"),
            "node",
            "--check",
            "--cluster=edge",
            "--node=n1",
            "--data=" + directory.resolve("data"),
            "--tls-ca=" + files.ca(),
            "--tls-cert=" + files.certificate(),
            "--tls-key=" + files.key());
    assertThat(check.err()).containsPattern("Warning: .* is not valid for clientAuth");
    assertThat(check.exit()).isZero();
  }
}
