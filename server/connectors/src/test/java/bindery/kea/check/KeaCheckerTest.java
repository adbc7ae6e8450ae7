package bindery.kea.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import bindery.Checkout;
import bindery.base.TestSchedulers;
import bindery.kea.config.KeaConfigMonitor;
import bindery.kea.config.KeaRequirement;
import bindery.v1.Finding;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Breaks each {@link KeaRequirement}, and tests setups that look wrong but are right. */
final class KeaCheckerTest {
  private static final String CONFIG =
      """
      { "Dhcp6": { "store-extended-info": true, "cache-max-age": 0,
        "lease-database": { "type": "memfile" },
        "client-classes": [ { "name": "modems" } ],
        "hooks-libraries": [ { "library": "/hooks/libdhcp_lease_cmds.so" },
          { "library": "libdhcp_ha.so", "parameters": { "high-availability": [ {
            "this-server-name": "a", "mode": "load-balancing",
            "peers": [ { "url": "http://127.0.0.1:8765/", "role": "backup" } ] } ] } } ],
        "subnet6": [ { "id": 1, "subnet": "2001:db8:1::/64", "pd-pools": [ { "client-class": "HA_a" } ] } ],
        "shared-networks": [ { "name": "n", "subnet6": [ { "id": 2, "subnet": "2001:db8:2::/64" } ] } ] } }
      """;

  private final Path directory;
  private final Path config;
  private final Path leases;
  private final Map<String, String> environment;
  private List<KeaRequirement> acceptedNotes = List.of(KeaRequirement.BINDING_VARIABLES);

  KeaCheckerTest(@TempDir Path directory) throws IOException {
    this.directory = directory;
    config = Files.writeString(directory.resolve("kea.conf"), CONFIG);
    leases = Files.createFile(directory.resolve("kea-leases6.csv"));
    environment = Map.of("PATH", directory.toString(), "KEA_DHCP_DATA_DIR", directory.toString());
    install("3.0.4");
  }

  private void install(String version) throws IOException {
    Path program =
        Files.writeString(directory.resolve("kea-dhcp6"), "#!/bin/sh\necho " + version + "\n");
    assertThat(program.toFile().setExecutable(true)).isTrue();
    Files.setLastModifiedTime(program, FileTime.fromMillis(version.hashCode()));
  }

  private void edit(String from, String to) throws IOException {
    assertThat(CONFIG).contains(from);
    Files.writeString(config, CONFIG.replace(from, to.replace("&", from)));
  }

  private KeaChecker checker(FeederChecks checks, KeaRequirement... accepted) {
    return new KeaChecker(
        new KeaConfigMonitor(
            Optional.empty(),
            Optional.of(config),
            List.of(),
            environment,
            TestSchedulers.withNanoTime(() -> 0)),
        checks,
        Stream.concat(acceptedNotes.stream(), Stream.of(accepted)).collect(Collectors.toSet()),
        Optional.of(directory.resolve(checks.getClass().getSimpleName())),
        () -> 0);
  }

  private void reloadKea() throws IOException {
    Files.writeString(directory.resolve("kea-dhcp6-serverid"), "00:01");
  }

  // Change times have a resolution of some milliseconds.
  private void correctFile() throws IOException {
    Object broken = Files.getAttribute(config, "unix:ctime");
    await()
        .until(
            () ->
                !Files.getAttribute(Files.writeString(config, CONFIG), "unix:ctime")
                    .equals(broken));
  }

  // CONFIG describes a pair, because the checks of kea-ha need one.
  private KeaChecker csv(Path file, KeaRequirement... accepted) {
    return checker(
        new LeaseFileChecks(file, environment),
        Stream.concat(Stream.of(KeaRequirement.HA_PARTNER), Stream.of(accepted))
            .toArray(KeaRequirement[]::new));
  }

  private KeaChecker ha(long updates, URI... urls) {
    return checker(
        new HaPeerChecks(
            new InetSocketAddress(8_765), List.of(urls), FeederTlsFiles.NONE, () -> updates));
  }

  private static List<String> names(KeaChecker checker) throws InterruptedException {
    return checker.check().stream().map(Finding::getName).toList();
  }

  @Test
  void leaseFile_isNotConfirmedByAConfigurationFile() throws InterruptedException {
    KeaChecker checker = csv(leases);

    assertThat(names(checker)).isEmpty();
    assertThat(checker.isLeaseFileConfirmed()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "load-balancing, secondary, server a has a load-balancing partner",
    "hot-standby, primary, server a has a hot-standby partner",
    "hot-standby, standby, server a has a hot-standby partner",
    "passive-backup, backup, server a is only a backup",
    "passive-backup, primary, ''"
  })
  void leaseFile_failsIfAnotherServerCanTakeOver(String mode, String role, String problem)
      throws Exception {
    Files.writeString(
        config,
        CONFIG
            .replace("load-balancing", mode)
            .replace(
                "\"peers\": [", "\"peers\": [ { \"name\": \"a\", \"role\": \"" + role + "\" },"));

    assertThat(checker(new LeaseFileChecks(leases, environment)).check())
        .hasSize(problem.isEmpty() ? 0 : 1)
        .allSatisfy(
            finding -> {
              assertThat(finding.getName()).isEqualTo("ha-partner");
              assertThat(finding.getMessage()).startsWith(problem).contains("kea-ha");
              assertThat(finding.getHidesLeases()).isFalse();
            });
    assertThat(names(csv(leases))).isEmpty();
  }

  // In the second column, & stands for the first.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          "store-extended-info": true, | ''                                 | store-extended-info | all subnets
          "id": 1,            | & "store-extended-info": false,             | store-extended-info | in 2001:db8:1::/64,
          "name": "n",        | & "store-extended-info": false,             | store-extended-info | in 2001:db8:2::/64,
          "cache-max-age": 0, | ''                                          | lease-cache         | all subnets.
          "cache-max-age": 0  | "cache-threshold": .1                       | lease-cache         | all subnets.
          "id": 2,            | & "cache-max-age": 60,                      | lease-cache         | in 2001:db8:2::/64.
          "Dhcp6":            | Dhcp6                                       | config-syntax       | kea.conf:1
          "Dhcp6": {          | & "config-control": { "config-databases": [ {} ] }, | config-database | --control-socket
          memfile             | mysql                                       | memfile             | in mysql
          "memfile"           | &, "persist": false                         | memfile             | only in memory
          "memfile"           | &, "name": "other\\u001b.csv"               | lease-file          | other\\u001b.csv
          lease_cmds          | stat_cmds                                   | lease-commands      | libdhcp_lease_cmds.so
          libdhcp_ha          | libdhcp_hat                                 | ha-hook             | libdhcp_ha.so
          8765                | 18765                                       | backup-peer         | port 8765
          "backup"            | "standby"                                   | backup-peer         | port 8765
          "mode"              | "send-lease-updates": false, &              | send-lease-updates  | server a
          "mode"              | "multi-threading": { "http-dedicated-listener": false }, & | ha-listener | server a
          "mode"              | "heartbeat-delay": 15001, &                 | heartbeat-delay     | 15001 ms
          "client-class": "HA_a" | ''                                       | split-pools         | in 2001:db8:1::/64.
          """)
  void brokenSetting_isTheOnlyFindingUntilItIsRepaired(
      String from, String to, String name, String text) throws Exception {
    KeaChecker csv = csv(leases);
    KeaChecker ha = ha(0);
    edit(from, to);

    List<Finding> findings =
        Stream.concat(csv.check().stream(), ha.check().stream()).distinct().toList();
    assertThat(findings).extracting(Finding::getName).containsExactly(name);
    assertThat(findings.get(0).getMessage()).contains(text);

    Files.writeString(config, CONFIG);
    reloadKea();
    assertThat(names(csv)).isEmpty();
    assertThat(names(ha)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          "cache-max-age": 0     | "cache-max-age": 60, "cache-threshold": 0.0
          "id": 1,               | & "cache-threshold": 0.25,
          "memfile"              | &, "name": "/in/a/container/kea-leases6.csv"
          "client-class": "HA_a" | "client-classes": [ "HA_a" ]
          """)
  void rightSetting_hasNoFinding(String from, String to) throws Exception {
    edit(from, to);

    assertThat(names(csv(leases))).isEmpty();
    assertThat(names(ha(0))).isEmpty();
  }

  @Test
  void correctedFile_keepsTheFindingUntilKeaReloads_evenAcrossARestart() throws Exception {
    reloadKea();
    edit("\"store-extended-info\": true, \"cache-max-age\": 0,", "");
    KeaChecker checker = csv(leases);
    assertThat(names(checker)).containsExactly("store-extended-info", "lease-cache");

    correctFile();
    Files.writeString(leases, "an update does not show that the cache is off");
    assertThat(names(checker)).containsExactly("lease-cache");
    KeaChecker restarted = csv(leases);
    assertThat(restarted.check())
        .singleElement()
        .extracting(Finding::getMessage)
        .asString()
        .contains("Kea's file is corrected", "restart or reload Kea");

    reloadKea();
    assertThat(names(restarted)).isEmpty();
  }

  @Test
  void correctedPersist_missesUpdatesUntilKeaWritesItsFile() throws Exception {
    edit("\"memfile\"", "&, \"persist\": false");
    KeaChecker checker = csv(leases);
    assertThat(names(checker)).containsExactly("memfile");

    correctFile();
    assertThat(checker.check()).singleElement().matches(Finding::getMissesUpdates);

    Files.writeString(leases, "address,duid");
    assertThat(names(checker)).isEmpty();
    assertThat(names(csv(leases))).isEmpty();
  }

  @Test
  void memoryOnly_failsForKeaHa_unlessAPartnerHasTheLeases() throws Exception {
    edit("\"memfile\"", "&, \"persist\": false");
    assertThat(names(ha(0))).isEmpty();

    Files.writeString(config, Files.readString(config).replace("load-balancing", "passive-backup"));
    assertThat(names(ha(0))).containsExactly("persist");
    assertThat(names(csv(leases))).containsExactly("memfile");

    Files.writeString(config, Files.readString(config).replace("memfile", "mysql"));
    assertThat(names(ha(0))).isEmpty();
  }

  @Test
  void missingVariables_areANote_onlyIfKeaIsKnownToSupportThem() throws Exception {
    acceptedNotes = List.of();
    assertThat(names(ha(0))).containsExactly("note.binding-variables");
    assertThat(csv(leases).check())
        .singleElement()
        .matches(note -> KeaRequirement.isNote(note) && !note.getHidesLeases());
    assertThat(names(csv(leases, KeaRequirement.BINDING_VARIABLES))).isEmpty();

    for (String version : List.of("2.6.3", "unknown")) {
      install(version);
      assertThat(names(csv(leases))).isEmpty();
    }

    install("3.0.4");
    edit(
        "lease_cmds.so\"",
        """
        &, "parameters": { "binding-variables": [
          { "name": "a", "source": "query", "expression": "addrtotext(relay6[0].peeraddr)" } ] }
        """);
    assertThat(names(csv(leases))).isEmpty();
  }

  @Test
  void damagedStateFile_doesNotStopTheChecks() throws Exception {
    Files.writeString(directory.resolve("LeaseFileChecks"), "memfile\n");
    edit("\"cache-max-age\": 0,", "");

    assertThat(names(csv(leases))).containsExactly("lease-cache");
  }

  @Test
  void defaults_followAnUpgradeOfKea() throws Exception {
    edit("\"cache-max-age\": 0,", "");
    KeaChecker checker = ha(0);
    install("2.2.0");
    assertThat(names(checker)).containsExactly("ha-listener");
    install("2.6.3");
    assertThat(names(checker)).isEmpty();
    install("3.0.4");
    assertThat(names(checker)).containsExactly("lease-cache");
    assertThat(names(csv(leases, KeaRequirement.LEASE_CACHE))).isEmpty();

    Files.delete(config);
    assertThat(names(checker)).containsExactly("lease-cache", "config-file");
  }

  @Test
  void pairBehindControlAgentAndMappedPort_needsOnlyBothUrls() throws Exception {
    install("2.2.0");
    edit("8765", "18765");
    try (ServerSocket agent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
      URI url = URI.create("http://localhost:" + agent.getLocalPort() + "/");

      assertThat(names(ha(1, url))).containsExactly("pair-urls");
      assertThat(names(ha(1, url, url.resolve("partner")))).isEmpty();
    }
  }

  private void writeOwnUrl(String url, boolean hasListener, String socket) throws IOException {
    String text =
        CONFIG
            .replace("\"peers\": [", "\"peers\": [ { 'name': 'a', 'url': '" + url + "' },")
            .replace(
                "\"mode\"",
                "'multi-threading': { 'http-dedicated-listener': " + hasListener + " }, 'mode'")
            .replace(
                "\"cache-max-age\"", "'control-sockets': [ { " + socket + " } ], 'cache-max-age'");
    Files.writeString(config, text.replace('\'', '"'));
  }

  @ParameterizedTest
  @CsvSource({
    "127.0.0.1, 127.0.0.1, 8001, true",
    "127.0.0.1, 0.0.0.0, 8001, true",
    "127.0.0.1, ::, 8001, true",
    "[::1], 0:0::1, 8001, true",
    "[::1], 0.0.0.0, 8001, false",
    "127.0.0.1, 127.0.0.2, 8001, false",
    "127.0.0.1, 127.0.0.1, 8002, false"
  })
  void httpControlSocketAtOwnUrl_replacesTheListener(
      String host, String address, int port, boolean isAtUrl) throws Exception {

    String url = "http://" + host + ":8001/";
    String socket =
        "'socket-type': 'http', 'socket-address': '%s', 'socket-port': %s".formatted(address, port);

    writeOwnUrl(url, /* hasListener= */ true, socket);
    assertThat(names(ha(0))).isEqualTo(isAtUrl ? List.of("ha-port") : List.of());
    if (isAtUrl) {
      install("2.2.0"); // as on the host of a container
      assertThat(names(ha(0))).containsExactly("ha-port");
      writeOwnUrl(url, /* hasListener= */ false, socket);
      assertThat(names(ha(0))).isEmpty();
    }
  }

  @Test
  void controlAgentAtOwnUrl_replacesTheListener() throws Exception {
    try (ServerSocket agent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
      writeOwnUrl("http://localhost:" + agent.getLocalPort() + "/", /* hasListener= */ false, "");
      assertThat(names(ha(0))).isEmpty();
    }

    assertThat(ha(0).check())
        .singleElement()
        .extracting(Finding::getMessage)
        .asString()
        .containsSubsequence("control agent", "http-dedicated-listener");
  }

  @Test
  void check_portClosedForLongerThanARestart_hasANote() throws Exception {
    String client =
        "  7: 00000000000000000000000000000000:0222 00000000000000000000000001000000:0223 01\n";
    String server =
        " 12: 000002FF000000000000000002000100:0223 00000000000000000000000000000000:0000 07\n";
    Path sockets = Files.writeString(directory.resolve("udp6"), client);
    AtomicLong seconds = new AtomicLong();
    KeaChecker checker = csv(leases);
    checker.detectStopWith(new StoppedKeaDetector(sockets, () -> seconds.get() * 1_000_000_000));
    seconds.set(100);
    assertThat(checker.check()).as("Kea may be in a container").isEmpty();

    Files.writeString(sockets, client + server);
    assertThat(checker.check()).isEmpty();
    Files.writeString(sockets, client);
    seconds.set(129);
    assertThat(checker.check()).as("a restart").isEmpty();
    seconds.set(130);
    assertThat(checker.check())
        .extracting(Finding::getName, Finding::getHidesLeases)
        .containsExactly(tuple("note.kea-running", false));

    Files.writeString(sockets, server);
    assertThat(checker.check()).isEmpty();
  }

  @Test
  void longestFinding_isAcceptedByANode() {
    assertThat(KeaRequirement.values())
        .allSatisfy(
            check ->
                assertThat(check.violatedBy("x".repeat(2_000)).getMessage())
                    .hasSizeLessThanOrEqualTo(1_000));
  }

  @Test
  void sameNameInAnotherDirectory_isAFindingOnlyIfItIsAbandoned() throws Exception {
    Path other =
        Files.createFile(
            Files.createDirectory(directory.resolve("other")).resolve("kea-leases6.csv"));
    Files.setLastModifiedTime(other, FileTime.fromMillis(1_000));
    KeaChecker checker = csv(other);
    assertThat(names(checker)).containsExactly("lease-file");

    Files.setLastModifiedTime(other, FileTime.fromMillis(2_000));
    assertThat(names(checker)).isEmpty();
    assertThat(names(csv(Files.createSymbolicLink(directory.resolve("link"), leases)))).isEmpty();
  }

  private static void writeAt(Path file, long second) throws IOException {
    Files.createDirectories(file.getParent());
    Files.setLastModifiedTime(Files.writeString(file, ""), FileTime.fromMillis(second * 1_000));
  }

  private Path configureLeaseFileIn(String name) throws IOException {
    Path file = directory.resolve(name).resolve("kea-leases6.csv");
    edit("\"memfile\"", "&, \"name\": \"" + file + "\"");
    return file;
  }

  @Test
  void leaseFileMovesToAnotherDirectory_isAFinding_evenIfKeaLoadsThePathLater() throws Exception {
    KeaChecker checker = csv(leases);
    writeAt(leases, 1);
    assertThat(names(checker)).isEmpty();

    Path moved = configureLeaseFileIn("new");
    assertThat(names(checker)).isEmpty();
    writeAt(leases, 2);
    assertThat(names(checker)).isEmpty();

    writeAt(moved, 3);
    assertThat(names(checker)).containsExactly("lease-file");
  }

  @Test
  void feederStartsBeforeKeaLoadsTheNewDirectory_isAFindingAfterTheLoad() throws Exception {
    Path moved = configureLeaseFileIn("new");
    KeaChecker checker = csv(leases);
    writeAt(leases, 1);
    assertThat(names(checker)).isEmpty();

    reloadKea();
    writeAt(moved, 2);
    assertThat(names(checker)).containsExactly("lease-file");
  }

  @Test
  void keaMovesIntoAContainer_hasNoFinding() throws Exception {
    KeaChecker checker = csv(leases);
    writeAt(leases, 2);
    assertThat(names(checker)).isEmpty();

    Path inContainer = configureLeaseFileIn("container");
    reloadKea();
    assertThat(names(checker)).isEmpty();
    writeAt(inContainer, 1); // left on the host by an earlier installation
    assertThat(names(checker)).isEmpty();
  }

  @Test
  void containerPathHasAnotherServersFile_hasNoFindingAfterAReload() throws Exception {
    Path other = configureLeaseFileIn("host");
    reloadKea();
    KeaChecker checker = csv(leases);
    writeAt(leases, 1);
    writeAt(other, 2);
    assertThat(names(checker)).isEmpty();

    Files.writeString(config, Files.readString(config).replace("modems", "routers"));
    assertThat(names(checker)).isEmpty();
    reloadKea();
    assertThat(names(checker)).isEmpty();
  }

  @Test
  void backupPeerGetsAnotherPort_isOverruledOnlyByUpdatesAfterTheReload() throws Exception {
    AtomicLong updates = new AtomicLong(1);
    KeaChecker checker =
        checker(
            new HaPeerChecks(
                new InetSocketAddress(8_765), List.of(), FeederTlsFiles.NONE, updates::get));
    assertThat(names(checker)).isEmpty();

    edit("8765", "18765");
    assertThat(names(checker)).containsExactly("backup-peer");
    updates.incrementAndGet();
    reloadKea();
    assertThat(names(checker)).containsExactly("backup-peer");

    updates.incrementAndGet();
    assertThat(names(checker)).isEmpty();
  }

  @Test
  void grants_areMissedOnlyIfNothingArrivesInTime() {
    MissedGrantDetector detector = new MissedGrantDetector();
    long step = MissedGrantDetector.DELAY_MAX.toNanos();
    assertThat(detector.update("a", OptionalLong.of(9), 0)).isFalse();
    assertThat(detector.update("a", OptionalLong.of(0), step)).isFalse(); // Kea has restarted
    assertThat(detector.update("a", OptionalLong.of(1), 2 * step)).isFalse();
    assertThat(detector.update("a", OptionalLong.of(2), 3 * step - 1)).isFalse();
    assertThat(detector.update("a", OptionalLong.empty(), 3 * step)).isTrue();
    assertThat(detector.update("b", OptionalLong.of(3), 4 * step)).isFalse();
    assertThat(detector.update("b", OptionalLong.of(3), 9 * step)).isFalse();
  }

  @Test
  void manual_listsTheRequirements() throws IOException {
    Path file = Checkout.file("docs", "reference", "kea-feeders.md");
    String page = Files.readString(file);
    String header = "| check | feeder | requirement | otherwise |";
    int begin = page.indexOf(header);
    String rows =
        Arrays.stream(KeaRequirement.values())
            .map(KeaRequirement::toMarkdownRow)
            .collect(Collectors.joining("\n"));
    String expected =
        page.substring(0, begin)
            + header
            + "\n|---|---|---|---|\n"
            + rows
            + page.substring(page.indexOf("\n\n", begin));
    if (Boolean.getBoolean("pages.write")) {
      Files.writeString(file, expected);
    }

    assertThat(file).as("regenerate the table with -Dpages.write=true").hasContent(expected);
  }
}
