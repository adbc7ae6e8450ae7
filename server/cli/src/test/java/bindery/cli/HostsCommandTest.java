package bindery.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.base.DurableFiles;
import bindery.node.config.LeasequerySettings;
import bindery.node.config.NodeConfig;
import bindery.node.config.NodeSettings;
import bindery.tls.ValidityPolicy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code bindery hosts}. The system's tar and shell read what it writes. */
@Tag("slow")
final class HostsCommandTest {
  private static final String DESCRIPTION =
      """
      cluster: edge-north
      nodes: { n1: 10.0.0.1, n2: 10.0.0.2, n3: 10.0.0.3 }
      sources: { kea1: [ kea1 ] }
      routers: [ "2001:db8:ff::/48" ]
      admin: 10.0.0.9
      retain-history: 90d
      """;
  private static final String NODE_FILE = "etc/bindery/bindery.yaml";

  @TempDir private Path directory = Path.of("");

  private CommandRun hosts(String description, String... options) throws IOException {
    List<String> arguments = new ArrayList<>(List.of("hosts"));
    arguments.add(Files.writeString(directory.resolve("cluster.yaml"), description).toString());
    arguments.addAll(List.of(options));
    return CommandRun.with(Map.of(), "", arguments.toArray(new String[0]));
  }

  private CommandRun succeed(String description, String... options) throws IOException {
    CommandRun run = hosts(description, options);
    assertThat(run.exit()).as(run.err()).isZero();
    return run;
  }

  private String cert(String arguments) {
    CommandRun run =
        CommandRun.with(
            Map.of("BINDERY_DIR", caFile("").toString()), "", ("cert " + arguments).split(" ", -1));
    assertThat(run.exit()).as(run.err()).isZero();
    return run.out();
  }

  private Path caFile(String name) {
    return directory.resolve("bindery-ca").resolve(name);
  }

  private Path archive(String name) {
    return directory.resolve("bindery-hosts").resolve(name + ".tar");
  }

  /** Returns the lines that name a changed archive, without their directory. */
  private List<String> listed(CommandRun run) {
    return run.lines().stream()
        .filter(line -> !line.startsWith(" "))
        .map(line -> line.replace(directory.resolve("bindery-hosts") + "/", ""))
        .toList();
  }

  private static String execute(String... command) throws Exception {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }

  private List<String> list(String archive) throws Exception {
    return execute("tar", "-tvf", archive(archive).toString())
        .lines()
        .map(line -> line.replaceFirst(" +\\d+ \\S+ \\S+", ""))
        .toList();
  }

  private String extract(String archive, String file) throws Exception {
    return execute("tar", "-xOf", archive(archive).toString(), file);
  }

  private Path unpack(String archive) throws Exception {
    Path root = Files.createTempDirectory(directory, "root");
    execute("tar", "-C", root.toString(), "--no-same-owner", "-xf", archive(archive).toString());
    return root;
  }

  /** Loads a node's file as the node does, with the TLS files from its archive. */
  private NodeConfig load(String node) throws Exception {
    Path root = unpack(node);
    Path file = root.resolve(NODE_FILE);
    Files.writeString(file, Files.readString(file).replace("/etc/", root + "/etc/"));
    NodeConfig config = NodeConfig.load(Map.of(), Map.of(), file);
    assertThat(config.fileProblems(ValidityPolicy.REJECT)).isEmpty();
    return config;
  }

  private Map<Path, String> allFiles() throws IOException {
    Map<Path, String> files = new TreeMap<>();
    try (Stream<Path> paths = Files.walk(directory)) {
      for (Path file : paths.filter(Files::isRegularFile).toList()) {
        files.put(file, HexFormat.of().formatHex(Files.readAllBytes(file)));
      }
    }
    return files;
  }

  @Test
  void newCluster_eachArchiveHasOnlyItsOwnKeysAndNoDirectory() throws Exception {
    CommandRun run = succeed(DESCRIPTION);

    assertThat(listed(run))
        .containsExactly(
            "n1.tar: new", "n2.tar: new", "n3.tar: new", "kea1.tar: new", "admin.tar: new");
    assertThat(run.out())
        .contains("bindery node --init", "systemctl enable --now bindery-kea-csv@kea1")
        .doesNotContain("member add");
    assertThat(list("n2"))
        .containsExactly(
            "-rw-r--r-- root/root etc/bindery/bindery.yaml",
            "-rw-r--r-- root/root etc/bindery/tls/ca.crl",
            "-rw-r--r-- root/root etc/bindery/tls/ca.crt",
            "-rw-r--r-- root/root etc/bindery/tls/n2.crt",
            "-rw-r----- root/bindery etc/bindery/tls/n2.key");
    assertThat(list("kea1"))
        .containsExactly(
            "-rw-r--r-- root/root etc/bindery/tls/ca.crl",
            "-rw-r--r-- root/root etc/bindery/tls/ca.crt",
            "-rw-r--r-- root/root etc/bindery/tls/kea1.crt",
            "-rw-r----- root/bindery etc/bindery/tls/kea1.key",
            "-rw------- root/root etc/default/bindery-kea-kea1");
    assertThat(list("admin"))
        .containsExactly(
            "-rw------- root/root etc/bindery/edge-north-backup.env",
            "-rw-r--r-- root/root etc/bindery/edge-north-prometheus.yaml",
            "-rw------- root/root etc/bindery/edge-north.env",
            "-rw-r--r-- root/root etc/bindery/tls/edge-north-backup.crt",
            "-rw-r----- root/bindery etc/bindery/tls/edge-north-backup.key",
            "-rw-r--r-- root/root etc/bindery/tls/edge-north-ca.crl",
            "-rw-r--r-- root/root etc/bindery/tls/edge-north-ca.crt",
            "-rw-r--r-- root/root etc/bindery/tls/edge-north-operator.crt",
            "-rw------- root/root etc/bindery/tls/edge-north-operator.key");
    for (Path file : allFiles().keySet()) {
      if (file.toString().endsWith(".tar")) {
        assertThat(Files.readString(file)).doesNotContain(Files.readString(caFile("ca.key")));
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
            .isEqualTo("rw-------");
      }
    }
  }

  @Test
  void newCluster_nodeAcceptsItsFiles() throws Exception {
    succeed(DESCRIPTION);

    NodeConfig config = load("n2");
    assertThat(config.identity().cluster()).isEqualTo("edge-north");
    assertThat(config.identity().listen()).isEqualTo("10.0.0.2:5471");
    assertThat(config.identity().members()).hasSize(3);
    assertThat(config.list(LeasequerySettings.REQUESTORS))
        .extracting(rule -> rule.from())
        .containsExactly("2001:db8:ff::/48", "10.0.0.9", "::1", "127.0.0.1");
    assertThat(config.feed().initial().getRetainHistorySeconds())
        .isEqualTo(Duration.ofDays(90).toSeconds());
    assertThat(config.optionWarnings()).isEmpty();
    assertThat(extract("admin", "etc/bindery/edge-north.env"))
        .contains(
            "export BINDERY_SERVER=10.0.0.1:5470,10.0.0.2:5470,10.0.0.3:5470\n",
            "export BINDERY_QUERY_SERVER=10.0.0.1:547,10.0.0.2:547,10.0.0.3:547\n");
  }

  @Test
  void repeated_changesNothingAndRecreatesTheSameBytes() throws IOException {
    succeed(DESCRIPTION);
    Map<Path, String> before = allFiles();

    CommandRun again = succeed(DESCRIPTION);
    assertThat(again.out()).isEmpty();
    assertThat(again.err()).contains("nothing has changed").hasLineCount(1);
    assertThat(allFiles()).isEqualTo(before);

    DurableFiles.delete(directory.resolve("bindery-hosts"));
    assertThat(succeed(DESCRIPTION).out()).doesNotContain("--init", "member add");
    assertThat(allFiles()).isEqualTo(before);
  }

  @Test
  void certificateExpiresSoon_isRenewedInAnArchiveWithoutConfiguration() throws Exception {
    succeed(DESCRIPTION);
    cert("renew n1 --days 59");
    cert("renew n2 --days 61");
    String n2 = Files.readString(caFile("n2.crt"));

    CommandRun run = succeed(DESCRIPTION);

    assertThat(listed(run))
        .containsExactly("renewal/n1.tar: only certificates", "renewal/n2.tar: only certificates");
    cert("show " + caFile("n1.crt") + " --within 360");
    assertThat(extract("renewal/n2", "etc/bindery/tls/n2.crt")).isEqualTo(n2);
    assertThat(list("renewal/n1")).hasSize(4).allMatch(line -> line.contains("etc/bindery/tls/"));
    assertThat(extract("n1", "etc/bindery/tls/n1.key"))
        .isEqualTo(Files.readString(caFile("n1.key")));
  }

  @Test
  void caExpiresSoon_warnsAndDoesNotRenewAtEachRun() throws IOException {
    cert("ca --cluster edge-north --days 40");
    succeed(DESCRIPTION);

    assertThat(succeed(DESCRIPTION).err()).contains("replace-the-ca", "nothing has changed");
  }

  @Test
  void fourthNode_isAddedAndTheOthersNeedNoRestart() throws Exception {
    succeed(DESCRIPTION);

    CommandRun run = succeed(DESCRIPTION.replace("10.0.0.3 }", "10.0.0.3, n4: \"2001:db8::4\" }"));

    assertThat(run.out())
        .containsSubsequence(
            "n3.tar: changed configuration\n    The node needs no restart.",
            "n4.tar: new",
            "bindery member add n4 '[2001:db8::4]:5471'",
            "systemctl restart bindery-kea-csv@kea1")
        .doesNotContain("--init");
    assertThat(load("n4").identity().members()).hasSize(4);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "ff::/48 | fe::/48 | The node needs no restart.",
        "90d | 30d | bindery settings set",
        "n1: 10.0.0.1 | n1: 10.0.0.7 | Do not unpack it yet",
        "admin: 10.0.0.9 | options: { leasequery: { active: any } } | Restart the node",
        "admin: 10.0.0.9 | options: { data: /srv/b } | move its data from /var/lib/bindery to /srv/b",
        "[ kea1 ] | { hosts: kea1, feeder: kea-ha } | switch-to-the-other-feeder",
        "kea1: [ | kea2: [ | no longer used: /etc/default/bindery-kea-kea1",
      })
  void changedDescription_namesTheStep(String before, String after, String step)
      throws IOException {
    succeed(DESCRIPTION);

    assertThat(succeed(DESCRIPTION.replace(before, after)).out()).contains(step);
  }

  @Test
  void changedFileOfTheSameSize_getsAnotherTime() throws Exception {
    succeed(DESCRIPTION);
    Path before = unpack("n1").resolve(NODE_FILE);
    succeed(DESCRIPTION.replace("ff::/48", "fe::/48"));
    Path after = unpack("n1").resolve(NODE_FILE);

    assertThat(after).hasSize(Files.size(before));
    assertThat(Files.getLastModifiedTime(after)).isNotEqualTo(Files.getLastModifiedTime(before));
  }

  @Test
  void optionsAndSettings_arePassedThroughAlsoForOneHost() throws Exception {
    succeed(
        """
        cluster: edge-north
        nodes:
          n1: n1.invalid
          n2:
            address: 10.0.0.2
            names: [ bindery.example.net ]
            options:
              data: /srv/100% data
              raft.listen: "[::]:6471"
              api: { listen: "10.9.0.2:6470" }
              store: { cache: 2GiB }
              leasequery: { requestors: [ 192.0.2.1 ] }
        options: { store: { cache: 1GiB }, leasequery: { active: any } }
        routers: [ { from: "::1", query-types: [ 3 ] } ]
        sources:
          pair:
            user: _kea
            settings: { BINDERY_HTTP: "[::]:5475", BINDERY_KEA: [ "http://a:1/", "http://b:1/" ] }
            hosts:
              kea1:
              n1: { settings: { BINDERY_KEA_USER: "a \\"$(b)\\" `c` \\\\ 'd'" } }
          old: { hosts: kea1, feeder: dhcpd }
        admin: { operator: alice, backup: { host: vault, settings: { BINDERY_KEEP: 14 } } }
        """);

    NodeConfig n1 = load("n1");
    NodeConfig n2 = load("n2");
    assertThat(n1.get(NodeSettings.STORE_CACHE)).isEqualTo(1L << 30);
    assertThat(n2.get(NodeSettings.STORE_CACHE)).isEqualTo(2L << 30);
    assertThat(n1.find(NodeSettings.MEMBERS))
        .contains(Map.of("n1", "n1.invalid:5471", "n2", "10.0.0.2:6471"));
    assertThat(n2.list(LeasequerySettings.REQUESTORS))
        .extracting(rule -> rule.from())
        .containsExactly("::1", "192.0.2.1", "127.0.0.1");
    assertThat(cert("show " + caFile("n2.crt"))).contains("10.9.0.2, bindery.example.net");
    assertThat(extract("n2", "etc/systemd/system/bindery.service.d/hosts-data.conf"))
        .contains("RequiresMountsFor=\"/srv/100%% data\"", "ReadWritePaths=\"/srv/100%% data\"");

    String print = ". $0; echo \"$BINDERY_SERVER $BINDERY_FEEDER $BINDERY_KEA $BINDERY_KEA_USER\"";
    assertThat(execute("sh", "-c", print, unpack("n1") + "/etc/default/bindery-kea-pair"))
        .isEqualTo(
            "n1.invalid:5470,10.9.0.2:6470 n1-feeder http://a:1/,http://b:1/ a \"$(b)\" `c` \\ 'd'\n");
    assertThat(extract("kea1", "etc/default/bindery-kea-pair")).doesNotContain("KEA_USER");
    assertThat(extract("kea1", "etc/systemd/system/bindery-kea-ha@pair.service.d/hosts-user.conf"))
        .contains("User=_kea");
    assertThat(extract("kea1", "etc/default/bindery-dhcpd-old")).contains("tls/kea1.crt");
    assertThat(cert("show " + caFile("kea1.crt"))).contains("source/old", "source/pair");
    assertThat(extract("vault", "etc/bindery/edge-north-backup.env")).contains("BINDERY_KEEP=14");
    assertThat(extract("admin", "etc/bindery/edge-north-prometheus.yaml"))
        .contains("\"n1.invalid:5472\"", "\"kea1:5475\" ]\n        labels: { source: \"pair\" }");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "routers: | router: | unknown key router (did you mean routers?)",
        "cluster: edge-north | '' | cluster: missing (expected the cluster's name",
        "edge-north | edge north | cluster: \"edge north\", not a valid name",
        "90d | 90 | retain-history: \"90\"",
        "10.0.0.2 | 10.0.0.2:5471 | nodes.n2.address: \"10.0.0.2:5471\" (expected an IP address",
        "10.0.0.2 | 10.0.0.1 | two members have the same address",
        "n2: | ../n2: | nodes: \"../n2\" (expected a name",
        "n2: | ca: | nodes: \"ca\" (expected a name",
        "n2: | edge-north-operator: | and the operator on admin both have the certificate",
        "ff::/48 | ff::/480 | routers: leasequery.requestors: entry 1 (2001:db8:ff::/480)",
        "10.0.0.9 | admin.example.net | admin.address: \"admin.example.net\" (expected the IP",
        "[ kea1 ] | [] | sources.kea1.hosts: [] (expected the hosts",
        "[ kea1 ] | [ \"a\\0\" ] | sources.kea1.hosts: \"a\\u0000\" (expected a name",
        "[ kea1 ] | { hosts: a, feeder: kea } | feeder: \"kea\" (expected kea-csv, kea-ha or dhcpd)",
        "[ kea1 ] | { hosts: a, settings: { BINDERY_ACEPT: x } } | (did you mean BINDERY_ACCEPT?)",
        "[ kea1 ] | { hosts: a, settings: { BINDERY_TIMEOUT: soon } } | \"soon\"",
        "[ kea1 ] | { hosts: a, settings: { timeout: 5s } } | timeout is no variable",
        "[ kea1 ] | { hosts: a, settings: { A: \"b\\nC=d\" } } | (expected a text on one line",
        "admin: 10.0.0.9 | options: { stor: { cache: 1 } } | options: unknown option stor",
        "admin: 10.0.0.9 | options: { store: { cache: 1B } } | options: store.cache: \"1B\", too small",
        "admin: 10.0.0.9 | options: { node: x } | options: node cannot be set here",
        "admin: 10.0.0.9 | options: { data: data } | data: \"data\" (expected an absolute path)",
        "admin: 10.0.0.9 | options: { api: { listen: \"[::]:547\" } } | port 547 is already used",
      })
  void invalidDescription_namesTheValueAndWritesNothing(String before, String after, String error)
      throws IOException {
    CommandRun run = hosts(DESCRIPTION.replace(before, after));

    assertThat(run.err()).contains("cluster.yaml: ", error);
    assertThat(run.exit()).isEqualTo(2);
    assertThat(allFiles()).hasSize(1);
  }

  @Test
  void revokedName_isNotRevivedAndTheOtherHostsGetTheCrl() throws Exception {
    succeed(DESCRIPTION);
    cert("renew kea1 --days 1");
    cert("revoke kea1");
    Files.delete(caFile("kea1.crt"));
    Files.delete(caFile("kea1.key"));

    CommandRun run = hosts(DESCRIPTION);

    assertThat(run.exit()).isEqualTo(1);
    assertThat(run.err()).contains("the certificate kea1 is revoked");
    assertThat(caFile("kea1.crt")).doesNotExist();
    assertThat(listed(run))
        .map(line -> line.substring(0, line.indexOf(':')))
        .containsExactly("renewal/n1.tar", "renewal/n2.tar", "renewal/n3.tar", "renewal/admin.tar");
    assertThat(extract("renewal/n1", "etc/bindery/tls/ca.crl"))
        .isEqualTo(Files.readString(caFile("ca.crl")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"none", "kea1.crt", "kea1.crt kea1.key"})
  void revokedName_renewedByTheOperator_getsItsNewKey(String deleted) throws IOException {
    succeed(DESCRIPTION);
    cert("revoke kea1");
    for (String file : deleted.split(" ", -1)) {
      Files.deleteIfExists(caFile(file));
    }
    assertThat(hosts(DESCRIPTION).exit()).isEqualTo(1);
    cert("renew kea1");

    assertThat(listed(succeed(DESCRIPTION))).containsExactly("renewal/kea1.tar: only certificates");
  }

  @Test
  void revokedName_afterTheCaIsReplaced_isNotRevived() throws IOException {
    succeed(DESCRIPTION);
    cert("revoke kea1");
    Path old = Files.move(caFile(""), directory.resolve("old"));
    cert("ca --cluster edge-north");
    cert("renew --all --old-dir " + old);

    assertThat(hosts(DESCRIPTION).err()).contains("certificate kea1, which this CA has not issued");
    assertThat(caFile("kea1.crt")).doesNotExist();

    cert("client kea1 --role feeder --source kea1");
    assertThat(listed(succeed(DESCRIPTION))).hasSize(5);
    assertThat(Files.readString(archive("n1"))).contains(Files.readString(caFile("ca.crt")));
  }

  @Test
  void hostThatHasLeft_isReportedUntilItIsRevoked() throws IOException {
    succeed(DESCRIPTION);
    String smaller = DESCRIPTION.replace(", n3: 10.0.0.3", "");
    succeed(smaller);

    assertThat(succeed(smaller).err())
        .contains("Warning: n3 has left", "bindery member remove n3", "bindery cert revoke n3,");
    assertThat(archive("n3")).exists();

    cert("revoke n3");
    assertThat(succeed(smaller).err()).doesNotContain("Warning");
    assertThat(archive("n3")).doesNotExist();
    assertThat(archive("renewal/n3")).doesNotExist();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "10.0.0.9 | { address: 10.0.0.9, backup: vault }",
        "kea1: [ | south: [",
      })
  void fileLeavesHostButCertificateIsStillUsed_advisesNoRevocation(String before, String after)
      throws IOException {
    succeed(DESCRIPTION);

    CommandRun run = succeed(DESCRIPTION.replace(before, after));

    assertThat(run.out()).contains("no longer used");
    assertThat(run.out() + run.err()).doesNotContain("revoke");
  }

  @Test
  void nodeLeavesHostThatStays_namesTheMemberAndItsCertificate() throws IOException {
    String description = DESCRIPTION.replace("10.0.0.9", "{ address: 10.0.0.9, backup: n3 }");
    succeed(description);

    assertThat(succeed(description.replace(", n3: 10.0.0.3", "")).err())
        .contains("bindery member remove n3", "bindery cert revoke n3,");
  }

  @Test
  void feederGetsAnotherName_advisesToRemoveThePreviousName() throws IOException {
    String single = DESCRIPTION.replace("[ kea1 ]", "{ hosts: [ kea1 ], feeder: kea-ha }");
    String pair = single.replace("[ kea1 ]", "[ kea1, kea2 ]");
    succeed(single);

    assertThat(succeed(pair).out()).contains("bindery source remove-feeder kea1 kea-ha\n");
    assertThat(succeed(pair.replace("10.0.0.3", "10.0.0.3, n4: 10.0.0.4")).out())
        .doesNotContain("remove-feeder");
    assertThat(succeed(single).out()).contains("bindery source remove-feeder kea1 kea1\n");
  }

  @Test
  void archivesOfAnotherCluster_areNeitherReplacedNorDeleted() throws IOException {
    succeed(DESCRIPTION);
    String labCa = directory.resolve("lab-ca").toString();
    cert("ca --cluster lab --dir " + labCa);
    String lab = "{ cluster: lab, nodes: { n1: 10.9.0.1 } }";
    Files.writeString(directory.resolve("cluster.yaml"), lab);
    Map<Path, String> before = allFiles();

    CommandRun run = hosts(lab, "--dir", labCa);

    assertThat(run.err()).contains("belongs to another cluster (expected lab)");
    assertThat(run.exit()).isEqualTo(1);
    assertThat(allFiles()).isEqualTo(before);
  }

  @Test
  void caMissingOrOfAnotherCluster_createsNothing() throws IOException {
    succeed(DESCRIPTION);
    assertThat(hosts(DESCRIPTION.replace("north", "south")).err())
        .contains("has the CA of cluster edge-north (expected edge-south)");

    Files.move(caFile(""), directory.resolve("moved"));
    assertThat(hosts(DESCRIPTION).err()).contains("no CA found, but");
    assertThat(caFile("")).doesNotExist();
    assertThat(succeed(DESCRIPTION, "--dir", directory.resolve("moved").toString()).err())
        .contains("nothing has changed");
  }

  @Test
  void caFromCertCommands_keepsItsCertificatesAndWritesConfigurationOnRequest() throws Exception {
    cert("ca --cluster edge-north");
    cert("node n1 --address 10.0.0.1 --address n1.example.net --days 20");
    cert("node n2 --address 10.0.0.2");
    cert("node n3 --address 10.0.0.3");
    cert("client alice --role operator");
    cert("client kea-1 --role feeder --source kea1");
    cert("client n1-shell --role viewer --days 20");
    String n2 = Files.readString(caFile("n2.key"));

    CommandRun refused = hosts(DESCRIPTION);
    assertThat(refused.exit()).isEqualTo(1);
    assertThat(refused.err())
        .contains("kea1: { hosts: { kea1: { certificate: kea-1 } } }", "operator: alice");
    assertThat(caFile("kea1.crt")).doesNotExist();

    String description =
        DESCRIPTION
            .replace("[ kea1 ]", "{ hosts: { kea1: { certificate: kea-1 } } }")
            .replace("10.0.0.9", "{ address: 10.0.0.9, operator: alice }");
    CommandRun adopted = succeed(description);
    assertThat(listed(adopted)).hasSize(5).allMatch(line -> line.endsWith("only certificates"));
    assertThat(adopted.err()).contains("viewer n1-shell expires on", "--with-configuration");
    assertThat(archive("n1")).doesNotExist();
    assertThat(extract("renewal/n2", "etc/bindery/tls/n2.key")).isEqualTo(n2);
    assertThat(cert("show " + caFile("n1.crt") + " --within 360")).contains("n1.example.net");

    assertThat(succeed(description, "--with-configuration").out())
        .contains("n1.tar: new\n    It replaces the host's configuration.")
        .doesNotContain("--init", "member add");
    assertThat(listed(succeed(description.replace("ff::/48", "fe::/48"))))
        .hasSize(3)
        .contains("n1.tar: changed configuration");
  }
}
