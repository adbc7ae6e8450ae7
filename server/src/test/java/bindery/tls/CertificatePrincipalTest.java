package bindery.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.cli.cert.TestCertificates;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CertificatePrincipalTest {
  @TempDir private Path directory = Path.of("");

  private static X509Certificate certificate(TlsFiles files) throws Exception {
    return PemFile.read(files.certificate()).certificates().get(0);
  }

  @Test
  void of_eachRole_returnsNamedPrincipal() throws Exception {
    TestCertificates edge = new TestCertificates(directory, "edge");
    assertThat(CertificatePrincipal.of(certificate(edge.node("n1", "n1.example")), "edge"))
        .isEqualTo(new CertificatePrincipal(Role.NODE, "n1", Set.of()));
    CertificatePrincipal feeder =
        CertificatePrincipal.of(certificate(edge.client("f", Role.FEEDER, "kea2", "kea1")), "edge");
    assertThat(feeder)
        .isEqualTo(new CertificatePrincipal(Role.FEEDER, "f", Set.of("kea1", "kea2")));
    assertThat(feeder).hasToString("feeder f of kea1, kea2");
    assertThat(feeder.mayFeedAs("kea1")).isTrue();
    assertThat(feeder.mayFeedAs("kea3")).isFalse();
    CertificatePrincipal viewer =
        CertificatePrincipal.of(certificate(edge.client("v", Role.VIEWER)), "edge");
    assertThat(viewer.mayFeedAs("kea1")).isFalse();
    assertThat(new CertificatePrincipal(Role.OPERATOR, "o", Set.of()).mayFeedAs("kea1")).isTrue();
  }

  @Test
  void of_otherCluster_throws() throws Exception {
    TestCertificates edge = new TestCertificates(directory, "edge");
    assertThatThrownBy(
            () -> CertificatePrincipal.of(certificate(edge.client("v", Role.VIEWER)), "core"))
        .isInstanceOf(NoPrincipalException.class)
        .hasMessageContaining("grants no role in cluster core; it contains bindery:edge/viewer/v")
        .hasMessageContaining(
            "expected a subject alternative name such as bindery:core/operator/NAME");
    assertThatThrownBy(() -> CertificatePrincipal.of(certificate(edge.unnamed("u")), "edge"))
        .isInstanceOf(NoPrincipalException.class)
        .hasMessageContaining("it contains no bindery: URI");
  }

  @Test
  void of_sourcesInconsistentWithRole_throws() throws Exception {
    TestCertificates edge = new TestCertificates(directory, "edge");
    assertThatThrownBy(
            () -> CertificatePrincipal.of(certificate(edge.client("f", Role.FEEDER)), "edge"))
        .isInstanceOf(NoPrincipalException.class)
        .hasMessageContaining("expected at least one source for a feeder");
    assertThatThrownBy(
            () -> CertificatePrincipal.of(certificate(edge.client("v", Role.VIEWER, "a")), "edge"))
        .isInstanceOf(NoPrincipalException.class)
        .hasMessageContaining("and none for other roles");
  }
}
