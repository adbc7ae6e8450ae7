package bindery.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.cli.cert.TestCertificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the validation errors for local TLS files, and reloading when they change. */
final class TlsFilesTest {
  @TempDir private Path directory = Path.of("");

  private TestCertificates edge;
  private TlsFiles good;

  @BeforeEach
  void createCertificates() throws Exception {
    edge = new TestCertificates(directory.resolve("edge"), "edge");
    good = edge.client("alice", Role.OPERATOR);
  }

  private static List<String> problems(TlsFiles files) {
    return files.problems(option -> "--" + option, ValidityPolicy.REJECT);
  }

  private void assertProblem(TlsFiles files, String... fragments) {
    assertThat(problems(files)).singleElement().asString().contains(fragments);
    assertThatThrownBy(() -> ReloadingTls.open(files)).isInstanceOf(IOException.class);
  }

  @Test
  void validFiles_haveNoProblems() throws Exception {
    assertThat(problems(good)).isEmpty();
    ReloadingTls tls = ReloadingTls.open(good);
    assertThat(tls.warnings()).hasSize(2);
    assertThat(tls.warnings().get(0))
        .startsWith(good.certificate() + " expires on " + tls.expiry())
        .contains("bindery cert renew");
    assertThat(tls.warnings().get(1))
        .startsWith(good.ca() + " expires on " + tls.caExpiry())
        .contains("a new CA");
  }

  @Test
  void caExpiry_withSeveralCas_isThatOfIssuer() throws Exception {
    Instant ownCaExpiry = ReloadingTls.open(good).caExpiry();
    TestCertificates old =
        new TestCertificates(directory.resolve("old"), "edge", Duration.ofHours(2));
    Path both = directory.resolve("both.crt");
    Files.writeString(both, Files.readString(old.ca()) + Files.readString(good.ca()));

    ReloadingTls tls = ReloadingTls.open(new TlsFiles(both, good.certificate(), good.key()));
    assertThat(tls.caExpiry()).isEqualTo(ownCaExpiry).isAfter(tls.expiry().minusSeconds(3_600));
  }

  @Test
  void severalInvalidFiles_areReportedTogether() throws Exception {
    Path prose = Files.writeString(directory.resolve("prose"), "no PEM at all");
    Path missing = directory.resolve("missing.crt");
    Files.setPosixFilePermissions(prose, PosixFilePermissions.fromString("rw-------"));
    assertThat(problems(new TlsFiles(directory, missing, prose)))
        .containsExactly(
            "--ca: " + directory + ": is a directory (expected a PEM file)",
            "--cert: " + missing + ": no such file (expected a PEM file)",
            "--key: "
                + prose
                + ": contains no private key (expected a PEM block that starts with -----BEGIN PRIVATE KEY-----)");
  }

  @ParameterizedTest
  @ValueSource(strings = {"rw-r--r--", "rw-----w-", "rw-r-----", "r--------"})
  void key_thatOthersMayRead_isRefused(String permissions) throws Exception {
    Files.setPosixFilePermissions(good.key(), PosixFilePermissions.fromString(permissions));
    if (permissions.endsWith("---")) {
      assertThat(problems(good)).isEmpty();
    } else {
      assertProblem(good, "--key: " + good.key(), "all users of this host", "chmod 600");
    }
  }

  @Test
  void key_ofAnotherCertificate_isRefused() throws Exception {
    TlsFiles bob = edge.client("bob", Role.OPERATOR);
    assertProblem(
        new TlsFiles(good.ca(), good.certificate(), bob.key()),
        bob.key()
            + ": the private key does not match the first certificate in "
            + good.certificate());
  }

  @Test
  void certificate_outsideValidityPeriod_isRefused() throws Exception {
    assertProblem(edge.expired("late"), "--cert: ", "late.crt", "expired on", "bindery cert renew");
    assertProblem(
        edge.notYetValid("early"), "early.crt", "is not valid before", "check this host's clock");
  }

  @ParameterizedTest
  @ValueSource(strings = {"expired on", "is not valid before"})
  void service_certificateOutsideValidityPeriod_warnsUntilItIsReplaced(String reason)
      throws Exception {
    TlsFiles files = reason.equals("expired on") ? edge.expired("own") : edge.notYetValid("own");
    ReloadingTls tls = ReloadingTls.open(files, CertificateNameVerifier.ANY, ValidityPolicy.WARN);
    try (CapturedLog log = new CapturedLog(ReloadingTls.class)) {
      tls.reloadIfChanged();
      tls.reloadIfChanged();
      assertThat(log.lines())
          .singleElement()
          .asString()
          .contains("WARN event=tls_certificate_invalid", reason);
      assertThat(tls.warnings()).anyMatch(warning -> warning.contains(reason));

      replaceFiles(good, files);
      tls.reloadIfChanged();
      assertThat(log.lines()).last().asString().startsWith("INFO event=tls_certificate_valid");
      assertThat(tls.warnings()).noneMatch(warning -> warning.contains(reason));
    }
  }

  @Test
  void service_certificateChangedToExpired_keepsPrevious() throws Exception {
    ReloadingTls tls = ReloadingTls.open(good, CertificateNameVerifier.ANY, ValidityPolicy.WARN);
    var before = tls.certificate();
    replaceFiles(edge.expired("late"), good);
    tls.reloadIfChanged();
    assertThat(tls.certificate()).isEqualTo(before);
  }

  @Test
  void service_expiredCertificateFromOtherCa_isRefused() throws Exception {
    TlsFiles other = new TestCertificates(directory.resolve("other"), "other").expired("late");
    TlsFiles files = new TlsFiles(good.ca(), other.certificate(), other.key());
    assertThat(files.problems(option -> option, ValidityPolicy.WARN))
        .singleElement()
        .asString()
        .contains("not a trusted CA");
  }

  @Test
  void certificate_fromOtherCa_isRefused() throws Exception {
    TestCertificates other = new TestCertificates(directory.resolve("other"), "other");
    assertProblem(
        new TlsFiles(other.ca(), good.certificate(), good.key()),
        "CN=alice",
        "is signed by",
        "authority of edge",
        "which is not a trusted CA in " + other.ca(),
        "expected a signature by",
        "authority of other");
  }

  @Test
  void options_partlyGiven_areReportedTogether() {
    List<String> problems = new ArrayList<>();
    assertThat(TlsFiles.of(good.ca(), null, null, name -> "tls." + name, problems)).isNull();
    assertThat(problems)
        .singleElement()
        .asString()
        .startsWith("tls.ca: cannot be used without tls.cert and tls.key (expected all three");
    problems.clear();
    assertThat(TlsFiles.of(null, null, null, name -> "tls." + name, problems)).isNull();
    assertThat(problems).isEmpty();
  }

  private static void replaceFiles(TlsFiles from, TlsFiles to) throws IOException {
    for (Path[] pair :
        new Path[][] {{from.certificate(), to.certificate()}, {from.key(), to.key()}}) {
      Path fresh = pair[1].resolveSibling("fresh");
      Files.copy(pair[0], fresh, StandardCopyOption.COPY_ATTRIBUTES);
      Files.move(fresh, pair[1], StandardCopyOption.REPLACE_EXISTING);
    }
  }

  private static boolean isRevoked(ReloadingTls tls, TlsFiles files) throws IOException {
    try {
      tls.checkRevoked(ReloadingTls.open(files).certificate());
      return false;
    } catch (CertificateException e) {
      assertThat(e).hasMessageContaining("is revoked by its CA (expected a new certificate");
      return true;
    }
  }

  @Test
  void crl_invalidOrFromOtherCa_isReportedAtStartup() throws Exception {
    TestCertificates other = new TestCertificates(directory.resolve("other"), "edge");
    other.revoke();
    assertProblem(
        good.withCrl(Optional.of(other.crl())),
        "--crl: " + other.crl(),
        "is not signed by a trusted CA");
    assertProblem(
        good.withCrl(Optional.of(good.ca())),
        "--crl: "
            + good.ca()
            + ": contains no CRL (expected a PEM block that starts with -----BEGIN");
    assertProblem(good.withCrl(Optional.of(directory.resolve("none"))), "--crl: ", "no such file");
    Path both = directory.resolve("both.crl");
    edge.revoke("alice");
    Files.writeString(both, Files.readString(edge.crl()) + Files.readString(other.crl()));
    assertProblem(
        good.withCrl(Optional.of(both)), "--crl: " + both, "is not signed by a trusted CA");
    String content = Files.readString(both);
    Path broken =
        Files.writeString(
            directory.resolve("broken.crl"), content.substring(0, content.length() - 60));
    assertProblem(
        good.withCrl(Optional.of(broken)), "--crl: " + broken, "contains a truncated CRL");
    Path caFile = directory.resolve("both.crt");
    Files.writeString(caFile, Files.readString(good.ca()) + Files.readString(other.ca()));
    TlsFiles withBoth = new TlsFiles(caFile, good.certificate(), good.key());
    assertThat(problems(withBoth.withCrl(Optional.of(both)))).isEmpty();
    assertThat(isRevoked(ReloadingTls.open(withBoth.withCrl(Optional.of(both))), good)).isTrue();
  }

  @Test
  void crl_changed_isReloadedAndNotifiesListeners() throws Exception {
    edge.revoke();
    ReloadingTls tls = ReloadingTls.open(good.withCrl(Optional.of(edge.crl())));
    TlsFiles bob = edge.client("bob", Role.OPERATOR);
    AtomicInteger notifications = new AtomicInteger();
    tls.addRevocationListener(notifications::incrementAndGet);
    tls.reloadIfChanged();
    assertThat(isRevoked(tls, bob)).isFalse();
    edge.revoke("bob");
    tls.reloadIfChanged();
    assertThat(isRevoked(tls, bob)).isTrue();
    assertThat(isRevoked(tls, good)).isFalse();
    assertThat(notifications).hasValue(1);
    // A certificate that is issued later has another serial number.
    assertThat(isRevoked(tls, edge.client("bob", Role.OPERATOR))).isFalse();
    edge.revoke("alice");
    tls.reloadIfChanged();
    assertThat(tls.warnings())
        .anySatisfy(warning -> assertThat(warning).contains("this node's certificate is revoked"));
  }

  private ReloadingTls openNodeWithoutCrlOption() throws IOException {
    return ReloadingTls.openForNode(
        edge.node("n1", "127.0.0.1"), CertificateNameVerifier.ANY, ValidityPolicy.WARN);
  }

  @ParameterizedTest
  @CsvSource({
    "ca.crt, ca.crl",
    "west-ca.crt, west-ca.crl",
    "west.v2.pem, west.v2.crl",
    "ca, ca.crl"
  })
  void defaultCrl_hasTheNameOfTheCa(String ca, String crl) {
    TlsFiles files = new TlsFiles(Path.of("tls", ca), Path.of("a.crt"), Path.of("a.key"));

    assertThat(files.crlOrDefault()).isEqualTo(Path.of("tls", crl));
  }

  @Test
  void defaultCrl_appearsLater_isLoadedAndOutlastsItsFile() throws Exception {
    ReloadingTls tls = openNodeWithoutCrlOption();
    tls.reloadIfChanged();
    assertThat(tls.crlWarnings()).isEmpty();

    edge.revoke("alice");
    tls.reloadIfChanged();
    assertThat(isRevoked(tls, good)).isTrue();

    Files.delete(edge.crl());
    tls.reloadIfChanged();
    assertThat(isRevoked(tls, good)).isTrue();
    assertThat(tls.crlWarnings()).singleElement().asString().contains("stays in force");
  }

  @Test
  void defaultCrl_overdue_refusesOnlyWhatItLists() throws Exception {
    edge.revoke(Instant.now().minusSeconds(60), "alice");

    ReloadingTls tls = openNodeWithoutCrlOption();

    assertThat(isRevoked(tls, good)).isTrue();
    assertThat(isRevoked(tls, edge.client("bob", Role.OPERATOR))).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"is not signed by a trusted CA", "contains no CRL", "is a directory"})
  void defaultCrl_unusableAtStartup_warnsUntilItIsDeleted(String reason) throws Exception {
    TestCertificates other = new TestCertificates(directory.resolve("other"), "edge");
    other.revoke();
    switch (reason) {
      case "is a directory" -> Files.createDirectory(edge.crl());
      case "contains no CRL" -> Files.writeString(edge.crl(), "");
      default -> Files.copy(other.crl(), edge.crl());
    }

    ReloadingTls tls = openNodeWithoutCrlOption();

    assertThat(isRevoked(tls, good)).isFalse();
    assertThat(tls.crlWarnings()).singleElement().asString().contains("cannot be used", reason);
    tls.reloadIfChanged();
    assertThat(tls.crlWarnings()).hasSize(1);
    Files.delete(edge.crl());
    tls.reloadIfChanged();
    assertThat(tls.crlWarnings()).isEmpty();
  }

  @Test
  void crl_changedToInvalid_keepsPreviousAndLogsOnce() throws Exception {
    TestCertificates other = new TestCertificates(directory.resolve("other"), "edge");
    other.revoke();
    TlsFiles bob = edge.client("bob", Role.OPERATOR);
    edge.revoke("bob");
    ReloadingTls tls = ReloadingTls.open(good.withCrl(Optional.of(edge.crl())));
    String list = Files.readString(edge.crl());
    for (String bad : List.of("", list.substring(0, 200), Files.readString(other.crl()))) {
      try (CapturedLog log = CapturedLog.of("bindery.tls.ReloadingCrls")) {
        Files.writeString(edge.crl(), bad);
        for (int i = 0; i < 3; i++) {
          tls.reloadIfChanged();
        }
        assertThat(log.lines())
            .singleElement()
            .asString()
            .startsWith("ERROR event=tls_revocations_refused")
            .contains("the previous CRL stays in force (revoked certificates: 1): " + edge.crl());
      }
      assertThat(isRevoked(tls, bob)).isTrue();
      assertThat(isRevoked(tls, good)).isFalse();
      assertThat(tls.warnings().get(0)).contains("changed but cannot be loaded", "stays in force");
      Files.writeString(edge.crl(), list);
      tls.reloadIfChanged();
    }
    Files.delete(edge.crl());
    tls.reloadIfChanged();
    assertThat(isRevoked(tls, bob)).isTrue();
    assertThat(tls.warnings().get(0)).contains("no such file");
    Files.writeString(edge.crl(), list);
    tls.reloadIfChanged();
    assertThat(tls.warnings()).noneMatch(warning -> warning.contains("stays in force"));
  }

  @Test
  void crl_lackingListOfTrustedCa_keepsRevocations() throws Exception {
    TestCertificates other = new TestCertificates(directory.resolve("other"), "edge");
    TlsFiles carol = other.client("carol", Role.OPERATOR);
    edge.revoke();
    other.revoke("carol");
    Path caFile = directory.resolve("both.crt");
    Files.writeString(caFile, Files.readString(good.ca()) + Files.readString(carol.ca()));
    Path lists = directory.resolve("lists.crl");
    Files.writeString(lists, Files.readString(edge.crl()) + Files.readString(other.crl()));
    ReloadingTls tls =
        ReloadingTls.open(
            new TlsFiles(caFile, good.certificate(), good.key()).withCrl(Optional.of(lists)));

    Files.writeString(lists, Files.readString(edge.crl()));
    tls.reloadIfChanged();

    assertThat(isRevoked(tls, carol)).isTrue();
    assertThat(tls.warnings().get(0)).contains("the CRL of", " is missing");
  }

  // An error in the other TLS files must not delay a revocation.
  @Test
  void crl_whileOtherFilesAreInvalid_isReloaded() throws Exception {
    edge.revoke();
    TlsFiles bob = edge.client("bob", Role.OPERATOR);
    ReloadingTls tls = ReloadingTls.open(good.withCrl(Optional.of(edge.crl())));
    Files.writeString(good.key(), "half a key");
    edge.revoke("bob");
    tls.reloadIfChanged();
    assertThat(isRevoked(tls, bob)).isTrue();
  }

  @Test
  void crl_overdue_staysInForceAndLogsOnce() throws Exception {
    TlsFiles bob = edge.client("bob", Role.OPERATOR);
    Instant nextUpdate = Instant.now().minusSeconds(60);
    edge.revoke(nextUpdate, "bob");
    ReloadingTls tls = ReloadingTls.open(good.withCrl(Optional.of(edge.crl())));
    try (CapturedLog log = CapturedLog.of("bindery.tls.ReloadingCrls")) {
      tls.reloadIfChanged();
      tls.reloadIfChanged();
      assertThat(log.lines())
          .singleElement()
          .asString()
          .startsWith("WARN event=tls_revocations_overdue the CRL in " + edge.crl());
    }
    assertThat(isRevoked(tls, bob)).isTrue();
    assertThat(isRevoked(tls, good)).isFalse();
    assertThat(tls.warnings().get(0)).contains("was due for an update on", "stays in force");
    assertThat(tls.crlNextUpdate()).isEqualTo(nextUpdate.truncatedTo(ChronoUnit.SECONDS));
  }

  @Test
  void certificate_changed_isReloaded() throws Exception {
    ReloadingTls tls = ReloadingTls.open(good);
    TlsFiles bob = edge.client("bob", Role.OPERATOR);
    try (CapturedLog log = new CapturedLog(ReloadingTls.class)) {
      replaceFiles(bob, good);
      tls.reloadIfChanged();
      assertThat(tls.certificate()).isEqualTo(ReloadingTls.open(bob).certificate());
      assertThat(tls.keyManager().getCertificateChain("1")[0]).isEqualTo(tls.certificate());
      assertThat(tls.keyManager().getCertificateChain("0")[0]).isNotEqualTo(tls.certificate());
      assertThat(log.lines())
          .singleElement()
          .asString()
          .startsWith("INFO event=tls_reloaded")
          .contains("CN=bob");
    }
  }

  @Test
  void key_changedToInvalid_keepsPreviousLogsOnceAndRecovers() throws Exception {
    ReloadingTls tls = ReloadingTls.open(good);
    var before = tls.certificate();
    byte[] key = Files.readAllBytes(good.key());
    try (CapturedLog log = new CapturedLog(ReloadingTls.class)) {
      Files.writeString(good.key(), "half a key");
      tls.reloadIfChanged();
      assertThat(log.lines()).isEmpty(); // the file may be being replaced
      tls.reloadIfChanged();
      tls.reloadIfChanged();
      assertThat(tls.certificate()).isEqualTo(before);
      assertThat(log.lines())
          .singleElement()
          .asString()
          .startsWith("ERROR event=tls_files_refused")
          .contains(good.key() + ": contains no private key");
      assertThat(tls.warnings())
          .singleElement()
          .asString()
          .contains("still using the previous certificate");

      Files.write(good.key(), key);
      tls.reloadIfChanged();
      assertThat(tls.certificate()).isEqualTo(before);
      assertThat(tls.warnings())
          .noneMatch(warning -> warning.contains("still using the previous certificate"));
    }
  }
}
