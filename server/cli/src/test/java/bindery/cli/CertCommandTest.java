package bindery.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the {@code bindery cert} commands through the command line. */
@Tag("slow")
final class CertCommandTest {
  @TempDir private Path directory = Path.of("");

  private CommandRun cert(String... arguments) {
    List<String> all = new ArrayList<>(List.of("cert"));
    all.addAll(List.of(arguments));
    return CommandRun.with(
        Map.of("BINDERY_DIR", directory.resolve("pki").toString()), "", all.toArray(new String[0]));
  }

  @BeforeEach
  void createCa() {
    assertThat(cert("ca", "--cluster", "edge-north").exit()).isZero();
  }

  private Path file(String name) {
    return directory.resolve("pki").resolve(name);
  }

  @Test
  void node_issued_keysAreOwnerOnlyAndNoTempFilesRemain() throws IOException {
    assertThat(cert("node", "n1", "--address", "10.0.0.1,fd00::1,n1.example").exit()).isZero();
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file("")))) //
        .isEqualTo("rwx------");
    for (String key : List.of("ca.key", "n1.key")) {
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file(key))))
          .isEqualTo("rw-------");
    }
    try (Stream<Path> all = Files.list(file(""))) {
      assertThat(all.map(path -> path.getFileName().toString()))
          .containsExactlyInAnyOrder("ca.crt", "ca.key", "ca.crl", "n1.crt", "n1.key", "n1.old");
    }
  }

  @Test
  void node_issued_containsNameAndHosts() {
    CommandRun issued = cert("node", "n1", "--address", "10.0.0.1", "--address", "n1.example");
    assertThat(issued.lines())
        .containsExactly(file("n1.crt").toString(), file("n1.key").toString());
    assertThat(issued.err())
        .contains("node n1 of cluster edge-north", "cert: /etc/bindery/tls/n1.crt");

    CommandRun shown = cert("show", file("n1.crt").toString());
    assertThat(shown.exit()).isZero();
    assertThat(shown.out())
        .contains("in cluster bindery:edge-north/node/n1")
        .contains("hosts      n1, 10.0.0.1, n1.example, localhost, 127.0.0.1, 0:0:0:0:0:0:0:1")
        .contains("signed by  CN=bindery authority of edge-north,O=edge-north");
    assertThat(cert("show", file("n1.crt").toString(), "--within", "30").exit()).isZero();
    CommandRun soon = cert("show", file("n1.crt").toString(), "--within", "400");
    assertThat(soon.exit()).isEqualTo(3);
    assertThat(soon.err()).contains("expected to be valid now and for the next 400 days");
  }

  @Test
  void client_issued_containsRoleAndSources() {
    assertThat(cert("client", "kea-1", "--role", "feeder", "--source", "kea1,kea2").err())
        .contains("feeder kea-1 of kea1, kea2 in cluster edge-north");
    assertThat(cert("show", file("kea-1.crt").toString()).out())
        .contains(
            "bindery:edge-north/feeder/kea-1, bindery:edge-north/source/kea1,"
                + " bindery:edge-north/source/kea2");
    assertThat(cert("client", "alice", "--role", "operator").exit()).isZero();
    assertThat(cert("client", "wall", "--role", "viewer").exit()).isZero();
  }

  @Test
  void renew_all_keepsNamesAndRolesWithNewKey() throws IOException {
    cert("client", "kea-1", "--role", "feeder", "--source", "kea1");
    cert("node", "n1", "--address", "10.0.0.1");
    byte[] key = Files.readAllBytes(file("kea-1.key"));
    String before = Files.readString(file("kea-1.crt"));

    CommandRun renewed = cert("renew", "--all", "--days", "30");

    assertThat(renewed.exit()).isZero();
    assertThat(renewed.err()).contains("kea-1: valid until", "n1: valid until");
    assertThat(Files.readAllBytes(file("kea-1.key"))).isNotEqualTo(key);
    assertThat(Files.readString(file("kea-1.crt"))).isNotEqualTo(before);
    assertThat(cert("show", file("kea-1.crt").toString()).out())
        .contains("subject    CN=kea-1,O=edge-north")
        .contains("bindery:edge-north/feeder/kea-1, bindery:edge-north/source/kea1")
        .contains("hosts      -");
    assertThat(cert("show", file("n1.crt").toString()).out()).contains("n1, 10.0.0.1, localhost");
    CommandRun unknown = cert("renew", "bob");
    assertThat(unknown.exit()).isEqualTo(1);
    assertThat(unknown.err()).contains("no such certificate (expected one of [kea-1, n1])");
  }

  @Test
  void renew_revokedName_isSkippedUnlessItIsNamed() {
    cert("node", "n1");
    cert("node", "n2");
    cert("revoke", "n1");
    String revoked = serialNumber("n1.crt");

    CommandRun all = cert("renew", "--all");

    assertThat(all.exit()).isZero();
    assertThat(all.err()).contains("n1: revoked, so it is not renewed", "n2: valid until");
    assertThat(serialNumber("n1.crt")).isEqualTo(revoked);
    assertThat(cert("renew", "n1").err()).contains("n1: valid until");
    assertThat(cert("renew", "--all").err()).contains("n1: valid until");
  }

  @Test
  void renew_allIntoNewCa_revivesNoRevokedName() throws IOException {
    cert("node", "n1");
    cert("node", "n2");
    cert("revoke", "n1");
    Files.delete(file("ca.key"));
    Path newCa = directory.resolve("new-ca");
    String dir = "--dir=" + newCa;
    String oldDir = "--old-dir=" + file("");
    cert("ca", "--cluster", "edge-north", dir);

    assertThat(cert("renew", "--all", oldDir, dir).exit()).isZero();

    assertThat(newCa.resolve("n1.crt")).doesNotExist();
    assertThat(cert("renew", "--all", dir).err()).contains("n2: valid until");
    cert("revoke", "n2", dir);
    assertThat(cert("renew", "--all", oldDir, dir).err()).contains("n2: revoked, so");

    Files.copy(file("n1.crt"), newCa.resolve("n1.crt"));
    CommandRun copied = cert("renew", "--all", dir);
    assertThat(copied.exit()).isEqualTo(1);
    assertThat(copied.err()).contains("n1.crt: issued by another CA", "--old-dir");
    assertThat(newCa.resolve("n1.key")).doesNotExist();
    assertThat(cert("renew", "--all", "--old-dir=" + directory, dir).err()).contains("no CA found");
  }

  private String serialNumber(String name) {
    return cert("show", file(name).toString()).lines().stream()
        .filter(line -> line.startsWith("  number"))
        .findFirst()
        .orElseThrow()
        .substring("  number     ".length());
  }

  @Test
  void revoke_byName_revokesEarlierCertificatesOnly() throws IOException {
    CommandRun none = cert("show", file("ca.crl").toString());
    assertThat(none.exit()).isZero();
    assertThat(none.out()).contains("revoked    0 certificates");

    cert("node", "n3");
    String first = serialNumber("n3.crt");
    cert("renew", "n3");
    String second = serialNumber("n3.crt");
    assertThat(cert("show", file("ca.crl").toString()).out()).contains("revoked    0 certificates");

    CommandRun revoked = cert("revoke", "n3");
    assertThat(revoked.exit()).isZero();
    assertThat(revoked.lines()).containsExactly(file("ca.crl").toString());
    assertThat(revoked.err()).contains("n3: revoked 2 certificates", "Copy ca.crl to every node");
    cert("renew", "n3");
    String third = serialNumber("n3.crt");
    assertThat(cert("show", file("ca.crl").toString()).out())
        .contains("revoked    2 certificates", first + ", on ", second + ", on ")
        .contains("signed by  CN=bindery authority of edge-north,O=edge-north")
        .doesNotContain(third);

    Files.delete(file("n3.crt"));
    Files.delete(file("n3.old"));
    assertThat(cert("revoke", third).err()).contains(third + ": revoked 1 certificate\n");
    CommandRun again = cert("revoke", third, first);
    assertThat(again.exit()).isZero();
    assertThat(again.err()).contains(third + ": already revoked", first + ": already revoked");
    assertThat(cert("show", file("ca.crl").toString()).out()).contains("revoked    3 certificates");

    CommandRun unknown = cert("revoke", "cafe");
    assertThat(unknown.exit()).isEqualTo(1);
    assertThat(unknown.err())
        .contains("no such certificate (expected one of [], or a serial number");
    Files.copy(file("ca.crt"), file("ca.crl"), StandardCopyOption.REPLACE_EXISTING);
    CommandRun lost = cert("revoke", first);
    assertThat(lost.exit()).isEqualTo(1);
    assertThat(lost.err()).contains("not a CRL signed by", "restore that file");
  }

  // The error message advises moving the files away to change a certificate's addresses.
  @Test
  void revoke_certificateFilesRemoved_stillRevokesIt() throws IOException {
    cert("node", "n3");
    String first = serialNumber("n3.crt");
    Files.delete(file("n3.crt"));
    Files.delete(file("n3.key"));
    cert("node", "n3");

    assertThat(cert("revoke", "n3").err()).contains("n3: revoked 2 certificates");
    assertThat(cert("show", file("ca.crl").toString()).out()).contains(first);
  }

  @Test
  void issue_existingFiles_areNotOverwritten() throws IOException {
    cert("node", "n1");
    String original = Files.readString(file("n1.crt"));
    CommandRun again = cert("node", "n1", "--address", "10.0.0.1");
    assertThat(again.exit()).isEqualTo(1);
    assertThat(again.err()).contains("already exists", "bindery cert renew n1");
    assertThat(Files.readString(file("n1.crt"))).isEqualTo(original);
    CommandRun other = cert("ca", "--cluster", "core");
    assertThat(other.exit()).isEqualTo(1);
    assertThat(other.err())
        .contains("a CA already exists; replacing it would invalidate its certificates");
  }

  private Map<Path, String> contents() throws IOException {
    Map<Path, String> contents = new HashMap<>();
    try (Stream<Path> all = Files.list(file(""))) {
      for (Path path : all.toList()) {
        contents.put(path, Files.readString(path));
      }
    }
    return contents;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "node n1 --address fd00::1,n1.example | node n1 --address n1.example,fd00:0::1 | 0",
        "node n1 --days 9000 | node n1 --days 9000 | 0",
        "client k --role feeder --source a,b | client k --role feeder --source b,a | 0",
        "node n1 | ca --cluster edge-north | 0",
        "node n1 | ca --cluster edge-north --days 3649 | 1",
        "node n1 --address fd00::1,fd00::2 | node n1 --address fd00::1 | 1",
        "node n1 | node n1 --days 364 | 1",
        "node n1 | node n1 --days 366 | 1",
        "node n1 | client n1 --role operator | 1",
        "client k --role viewer | client k --role operator | 1",
        "client k --role feeder --source a | client k --role feeder --source a,b | 1"
      })
  void issue_repeated_succeedsOnlyWithTheSameArguments(String first, String second, int exit)
      throws IOException {
    assertThat(cert(first.split(" ")).err()).doesNotContain("nothing has changed");
    Map<Path, String> before = contents();

    CommandRun again = cert(second.split(" "));

    assertThat(again.exit()).isEqualTo(exit);
    assertThat(again.err()).contains("already exists");
    assertThat(again.err().contains("nothing has changed")).isEqualTo(exit == 0);
    assertThat(contents()).isEqualTo(before);
  }

  @Test
  void issue_repeatedForAnUnusableCertificate_failsWithTheReason() throws IOException {
    CommandRun first = cert("node", "n1");
    assertThat(cert("node", "n1").out()).isEqualTo(first.out());
    cert("revoke", "n1");
    assertThat(cert("node", "n1").err()).contains("Error: ", "is revoked");

    cert("node", "n2");
    Files.delete(file("n2.key"));
    assertThat(cert("node", "n2").err()).contains("Error: ", "n2.key is missing");

    cert("node", "n3");
    for (String name : List.of("ca.crt", "ca.key", "ca.crl")) {
      Files.delete(file(name));
    }
    createCa();
    assertThat(cert("node", "n3").err()).contains("Error: ", "another CA");
  }

  @Test
  void show_json_printsAnObjectForEachCertificateAndCrl() throws IOException {
    cert("node", "n1", "--address", "10.0.0.1");
    cert("revoke", "n1");

    CommandRun run =
        cert(
            "show", file("n1.crt").toString(), file("ca.crl").toString(), "-ojson", "--within=400");

    assertThat(run.exit()).isEqualTo(3);
    assertThat(run.lines()).hasSize(2);
    JsonNode certificate = new ObjectMapper().readTree(run.lines().get(0));
    assertThat(certificate.path("kind").asText()).isEqualTo("certificate");
    assertThat(certificate.at("/uris/0").asText()).isEqualTo("bindery:edge-north/node/n1");
    assertThat(certificate.at("/hosts/1").asText()).isEqualTo("10.0.0.1");
    assertThat(certificate.path("valid").asBoolean(true)).isFalse();
    JsonNode crl = new ObjectMapper().readTree(run.lines().get(1));
    assertThat(crl.at("/revoked/0/number").asText()).isEqualTo(serialNumber("n1.crt"));
    assertThat(crl.path("valid").asBoolean()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "client bob --role feeder, --source is missing",
    "client bob --role viewer --source kea1, --source is valid only for feeders",
    "client bob --role node, for nodes: bindery cert node",
    "client bob --role king, expected one of",
    "client b/ob --role viewer, expected 1..64",
    "client ca --role viewer, cannot be used as a certificate name",
    "client bob --role feeder --source k/1, --source \"k/1\"",
    "node n2 --address 10.0.0.1:5470, without a port",
    "node n2 --address 10.0.0.300, without a port",
    "node n2 --address [fd00::1], brackets",
    "node n2 --address n_1, expected a name or an address",
    "node n2 --days 0, expected 1..36500",
    "renew, specify which certificates to renew",
    "revoke ca, cannot be used as a certificate name",
    "revoke, NAME",
    "ca --cluster ed/ge, --cluster \"ed/ge\""
  })
  void cert_invalidArguments_isUsageError(String arguments, String expectedMessage) {
    CommandRun run = cert(arguments.split(" "));
    assertThat(run.exit()).isEqualTo(2);
    assertThat(run.err()).contains(expectedMessage);
  }

  @Test
  void node_withoutCa_explainsHowToCreateOne() {
    CommandRun run =
        CommandRun.of("cert", "node", "n1", "--dir", directory.resolve("nowhere").toString());
    assertThat(run.exit()).isEqualTo(1);
    assertThat(run.err()).contains("no CA found", "bindery cert ca --cluster NAME");
  }

  @Test
  void tlsOptions_severalProblems_areReportedTogether() {
    CommandRun partial = CommandRun.of("status", "--ca", file("ca.crt").toString());
    assertThat(partial.exit()).isEqualTo(2);
    assertThat(partial.err())
        .contains("--ca: cannot be used without --cert and --key (expected all three");
    CommandRun health = CommandRun.of("health", "--ca", file("ca.crt").toString());
    assertThat(health.exit()).isEqualTo(2);
    assertThat(health.err())
        .startsWith(
            partial.err().substring(0, partial.err().indexOf("Usage:")) + "Usage: bindery health ")
        .endsWith("For all options and examples: bindery health --help\n");
    CommandRun missing =
        CommandRun.with(
            Map.of("BINDERY_CA", "/none/ca.crt", "BINDERY_CERT", "/none/a.crt"),
            "",
            "link",
            "list",
            "--key",
            file("ca.crt").toString());
    assertThat(missing.exit()).isEqualTo(2);
    assertThat(missing.err())
        .contains("Error: --ca: /none/ca.crt: no such file")
        .contains("Error: --cert: /none/a.crt: no such file")
        .contains("Error: --key: " + file("ca.crt") + ": all users of this host");
    CommandRun query = CommandRun.of("query", "link", "2001:db8::1", "--tls");
    assertThat(query.exit()).isEqualTo(2);
    assertThat(query.err()).contains("--tls requires --ca, --cert and --key");
  }
}
