package bindery.kea.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.base.TestSchedulers;
import bindery.kea.check.KeaChecker;
import bindery.kea.check.LeaseFileChecks;
import bindery.v1.Exchange;
import bindery.v1.Finding;
import bindery.v1.Item;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which configuration a feeder uses and how often it asks Kea, with a fake clock. */
final class KeaConfigMonitorTest {
  private static final String RIGHT = "'store-extended-info': true, 'cache-max-age': 0";
  private static final String CHANGEABLE =
      RIGHT + ", 'hooks-libraries': [{'library': 'libdhcp_subnet_cmds.so'}]";
  private static final String LARGE =
      CHANGEABLE + ", 'reservations': [" + "{'duid': '01:02:03'},".repeat(30_000) + "{}]";

  private final Path directory;
  private final Path file;
  private final FakeKeaControlSocket kea;
  private final KeaConfigMonitor monitor;
  private final KeaChecker checker;
  private long nanos;

  KeaConfigMonitorTest(@TempDir Path directory) throws IOException {
    this.directory = directory;
    file = directory.resolve("kea.conf");
    writeFile(RIGHT);
    kea = new FakeKeaControlSocket(directory.resolve("socket"), "");
    setStatus(100, "a");
    serve(RIGHT);
    monitor = monitor(Optional.empty());
    checker = checker(monitor);
  }

  @AfterEach
  void close() throws IOException {
    kea.close();
  }

  private KeaConfigMonitor monitor(Optional<Path> socket) {
    return new KeaConfigMonitor(
        socket,
        Optional.of(file),
        List.of(),
        Map.of("KEA_CONTROL_SOCKET_DIR", directory.toString()),
        TestSchedulers.withNanoTime(() -> nanos));
  }

  private KeaChecker checker(KeaConfigMonitor source) {
    return new KeaChecker(
        source,
        new LeaseFileChecks(
            directory.resolve("kea-leases6.csv"),
            Map.of("KEA_DHCP_DATA_DIR", directory.toString())),
        Set.of(),
        Optional.empty(),
        () -> nanos);
  }

  private static String json(String text) {
    return text.replace('\'', '"');
  }

  private void writeFile(String settings) throws IOException {
    Files.writeString(
        file,
        json(
            "{'Dhcp6': {'control-sockets': [{'socket-type': 'http'}, {'socket-type': 'unix', 'socket-name': 'socket'}], "
                + settings
                + "}}"));
  }

  private void serve(String settings) {
    kea.setConfigResponse(
        json("{'arguments': {'Dhcp6': {" + settings + "}, 'hash': 'a'}, 'result': 0}"));
  }

  private void setStatus(int secondsSinceReload, String hash) {
    kea.setResponse(
        json(
            "{'result': 0, 'arguments': {'uptime': 100, 'reload': %s, 'hash': '%s'}}"
                .formatted(secondsSinceReload, hash)));
  }

  /** Checks every 3 s like a feeder, and returns the last findings. */
  private List<String> runFor(int seconds) throws InterruptedException {
    for (int elapsed = 0; elapsed < seconds; elapsed += 3) {
      var unused = checker.check();
      nanos += Duration.ofSeconds(3).toNanos();
    }
    return checker.check().stream().map(Finding::getName).toList();
  }

  private long fetchCount() {
    return kea.commands.stream().filter(command -> command.contains("config-get")).count();
  }

  private void grant(long subnetId, Instant time) {
    monitor.onItem(
        Item.newBuilder()
            .setExchange(Exchange.newBuilder().setSubnetId(subnetId).setCltt(time.getEpochSecond()))
            .build());
  }

  private void reportLeaseFile(Path leases) {
    kea.setResponse(
        json("{'result': 0, 'arguments': {'uptime': 100, 'reload': 100, 'csv-lease-file': '%s'}}")
            .formatted(leases));
  }

  private Path writeLeaseFile(Path parent, long modifiedMillis) throws IOException {
    Path leases = Files.writeString(Files.createDirectories(parent).resolve("kea-leases6.csv"), "");
    return Files.setLastModifiedTime(leases, FileTime.fromMillis(modifiedMillis));
  }

  private Path locateLeaseFile() throws Exception {
    return LeaseFileChecks.locate(
        monitor.poll(), Map.of("KEA_DHCP_DATA_DIR", directory.toString()));
  }

  @Test
  void movedDataDirectory_isFoundInKeasStatus() throws Exception {
    reportLeaseFile(writeLeaseFile(directory, 1_000));
    assertThat(runFor(3)).isEmpty();

    Path moved = writeLeaseFile(directory.resolve("disk"), 2_000);
    reportLeaseFile(moved);

    assertThat(runFor(21)).containsExactly("lease-file");
    assertThat(locateLeaseFile()).isEqualTo(moved);
  }

  @Test
  void leaseFileInTheStatusOfAContainer_isIgnoredIfItIsMissingOrOutdated() throws Exception {
    Path own = writeLeaseFile(directory, 2_000);
    reportLeaseFile(directory.resolve("container/kea-leases6.csv"));
    assertThat(runFor(3)).isEmpty();
    assertThat(locateLeaseFile()).isEqualTo(own);

    var unused = writeLeaseFile(directory.resolve("container"), 1_000);

    assertThat(runFor(21)).isEmpty();
    assertThat(locateLeaseFile()).isEqualTo(own);
  }

  @Test
  void stoppedServerOfAPair_missesUpdates() throws Exception {
    String pair =
        RIGHT
            + ", 'hooks-libraries': [{'library': 'libdhcp_ha.so', 'parameters': {'high-availability': [{'mode': 'hot-standby'}]}}]";
    writeFile(pair);
    serve(pair);
    KeaConfigMonitor withSocket = monitor(Optional.of(directory.resolve("socket")));
    KeaChecker pairChecker = checker(withSocket);
    assertThat(pairChecker.check()).singleElement().matches(each -> !each.getMissesUpdates());
    long respondedMillis = withSocket.respondedMillis();
    assertThat(respondedMillis).isPositive();

    Files.delete(directory.resolve("socket"));
    nanos += Duration.ofMinutes(1).toNanos();

    assertThat(pairChecker.check())
        .filteredOn(Finding::getMissesUpdates)
        .extracting(Finding::getName)
        .containsExactly("control-socket");
    assertThat(withSocket.respondedMillis()).isEqualTo(respondedMillis);
  }

  @Test
  void socketInTheFile_showsTheRunningServerUntilItReloads() throws Exception {
    serve(RIGHT + ", 'lease-database': {'persist': false}");
    assertThat(runFor(0)).containsExactly("memfile");
    writeFile(RIGHT + ", 'lease-database': {'persist': true}");
    assertThat(runFor(120)).containsExactly("memfile");

    serve(RIGHT);
    setStatus(1, "a");
    assertThat(runFor(21)).isEmpty();
    assertThat(fetchCount()).isEqualTo(2);
  }

  @Test
  void largeConfiguration_isFetchedAgainOnlyForANewLeaseInAnUnknownSubnet() throws Exception {
    serve(LARGE + ", 'subnet6': [{'id': 1, 'subnet': '2001:db8::/64'}]");
    assertThat(runFor(0)).isEmpty();
    grant(1, Instant.now());
    grant(2, Instant.now().minusSeconds(3_600));
    assertThat(runFor(600)).isEmpty();
    assertThat(fetchCount()).isOne();
    assertThat(kea.commands).hasSizeLessThan(90).noneMatch(command -> command.contains("hash"));

    for (int i = 0; i < 3; i++) {
      grant(2, Instant.now());
      assertThat(runFor(30)).isEmpty();
      assertThat(fetchCount()).isEqualTo(2);
    }
  }

  @Test
  void largeConfiguration_isFetchedAgainWhenChangedSubnetsAreSaved() throws Exception {
    serve(LARGE + subnet(1));
    assertThat(runFor(0)).isEmpty();
    writeFile(LARGE + subnet(1));
    assertThat(runFor(60)).isEmpty();
    assertThat(fetchCount()).isOne();

    String changed = LARGE + subnet(1).replace("'id'", "'store-extended-info': false, 'id'");
    serve(changed);
    writeFile(changed);

    assertThat(runFor(60)).containsExactly("store-extended-info");
    assertThat(fetchCount()).isEqualTo(2);
  }

  private static String subnet(int number) {
    return ", 'subnet6': [{'id': 1, 'subnet': '2001:db8:" + number + "::/64'}]";
  }

  private static String identity(String serverId, String device) {
    return ", 'server-id': {'identifier': '%s'}, 'interfaces-config': {'interfaces': ['%s']}"
        .formatted(serverId, device);
  }

  private static boolean usesServer(KeaConfigMonitor source) throws InterruptedException {
    return source.poll().config().orElseThrow().isFromServer();
  }

  @Test
  void socketOfAnotherKea_isAFindingAndTheFileIsUsed() throws Exception {
    writeFile(RIGHT + subnet(1));
    serve("'cache-max-age': 0" + subnet(9));

    assertThat(usesServer(monitor)).isFalse();
    assertThat(runFor(600)).containsExactly("control-socket");
    assertThat(fetchCount()).isLessThanOrEqualTo(2);
    assertThat(monitor.countGrants()).isEmpty();
    assertThatThrownBy(monitor::checkStatus).hasMessageContaining("another Kea");
    assertThat(usesServer(monitor(Optional.of(directory.resolve("socket"))))).isTrue();

    serve(RIGHT + subnet(1));
    setStatus(1, "a");
    assertThat(runFor(21)).isEmpty();
    assertThat(usesServer(monitor)).isTrue();
  }

  @Test
  void serverWithTheSameSubnets_isAnotherOneOnlyIfSeveralSettingsDiffer() throws Exception {
    writeFile(RIGHT + subnet(1) + identity("0A", "eth0"));

    serve(RIGHT + subnet(1) + identity("0a", "eth1"));
    assertThat(usesServer(monitor(Optional.empty()))).isTrue();
    serve(RIGHT + subnet(1) + identity("0b", "eth1"));
    assertThat(usesServer(monitor(Optional.empty()))).isFalse();
  }

  @Test
  void serverThatOnceMatchedTheFile_isTrustedUntilAnotherTakesItsSocket() throws Exception {
    writeFile(RIGHT + subnet(1));
    serve(RIGHT + subnet(1));
    assertThat(runFor(0)).isEmpty();
    serve(RIGHT + subnet(9));
    setStatus(1, "a");
    assertThat(runFor(90)).isEmpty();
    assertThat(fetchCount()).isEqualTo(2);

    assertThat(directory.resolve("socket").toFile().setLastModified(1_000)).isTrue();

    assertThat(runFor(60)).containsExactly("control-socket");
    assertThat(usesServer(monitor)).isFalse();
  }

  @Test
  void smallConfiguration_isFetchedAgainWhenItsHashChanges() throws Exception {
    serve(CHANGEABLE);
    assertThat(runFor(120)).isEmpty();
    assertThat(fetchCount()).isOne();

    serve(CHANGEABLE.replace("true", "false"));
    setStatus(100, "b");
    assertThat(runFor(30)).containsExactly("store-extended-info");
  }

  @Test
  void failingFetch_backsOffAndUsesTheFile() throws Exception {
    writeFile("'cache-max-age': 0");
    kea.setConfigResponse(json("{'arguments': {'Dhcp6': {'subnet6': ["));

    assertThat(runFor(600)).containsExactly("store-extended-info", "control-socket");
    assertThat(fetchCount()).isEqualTo(7);

    serve(RIGHT);
    assertThat(runFor(120)).isEmpty();
  }

  @Test
  void stoppedKea_keepsItsConfigurationUntilTheFileChanges() throws Exception {
    serve("'cache-max-age': 0");
    assertThat(runFor(0)).containsExactly("store-extended-info");
    kea.close();
    assertThat(runFor(60)).containsExactly("store-extended-info");

    writeFile(CHANGEABLE);
    assertThat(runFor(0)).isEmpty();
  }

  @Test
  void wrongGivenSocket_isAFindingAfterTheTimeOfARestart() throws Exception {
    KeaChecker wrong = checker(monitor(Optional.of(directory.resolve("wrong"))));
    assertThat(wrong.check()).isEmpty();

    nanos += Duration.ofSeconds(30).toNanos();
    assertThat(wrong.check())
        .singleElement()
        .extracting(Finding::getMessage)
        .asString()
        .startsWith(directory + "/wrong: ");
  }

  @Test
  void syntaxError_isAFindingEvenIfTheServerIsRight() throws Exception {
    assertThat(runFor(0)).isEmpty();
    writeFile("/* ");

    assertThat(runFor(60)).containsExactly("config-syntax");
  }

  @Test
  void waitBackupAck_countsBeforeKeaLoadsIt() throws Exception {
    String hook =
        "'hooks-libraries': [{'parameters': {'high-availability': [{'wait-backup-ack': false}]}}]";
    serve(hook);
    assertThat(monitor.poll().backupAck()).isEqualTo(BackupAck.NOT_AWAITED);

    writeFile(hook.replace("false", "true"));
    assertThat(monitor.poll().backupAck()).isEqualTo(BackupAck.AWAITED);
  }

  @Test
  void bindingVariables_countWhileKeaEvaluatesThemBeforeItsHaHook() throws Exception {
    String ha = "{'library': 'libdhcp_ha.so'}";
    String commands =
        "{'library': 'libdhcp_lease_cmds.so', 'parameters': {'binding-variables': [{'name': 'peer',"
            + " 'source': 'query', 'expression': 'addrtotext(relay6[0].peeraddr)'}]}}";

    assertThat(reloadWithHooks(3, commands, ha)).isEmpty();
    assertThat(monitor.relayVariables().isEmpty()).isFalse();
    assertThat(reloadWithHooks(2, ha, commands)).containsExactly("hook-order");
    assertThat(monitor.relayVariables().isEmpty()).isTrue();
    assertThat(reloadWithHooks(1, ha, "{'library': 'libdhcp_lease_cmds.so'}")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "passive-backup, memfile, true",
    "hot-standby, memfile, false",
    "passive-backup, mysql, false"
  })
  void bindingVariables_haveASingleWriterWithoutAPartnerOrADatabase(
      String mode, String backend, boolean expected) throws Exception {
    serve(
        """
        'lease-database': {'type': '%s'}, 'hooks-libraries': [
          {'library': 'libdhcp_ha.so', 'parameters': {'high-availability': [{'mode': '%s'}]}}]
        """
            .formatted(backend, mode));

    assertThat(monitor.poll().config()).isPresent();
    assertThat(monitor.relayVariables().hasSingleWriter()).isEqualTo(expected);
  }

  private List<String> reloadWithHooks(int secondsAgo, String... hooks)
      throws InterruptedException {
    serve(RIGHT + ", 'hooks-libraries': " + List.of(hooks));
    setStatus(secondsAgo, "a");
    return runFor(21);
  }

  @Test
  void networkName_fromTheServer_isDecodedAsUtf8() throws Exception {
    serve(
        "'shared-networks': [{'name': 'S\\u00c3\\u00bcd', 'subnet6': [{'subnet': '2001:db8::/64'}]}]");

    assertThat(KeaConfigReader.read(monitor.poll().config().orElseThrow(), "kea").links())
        .extracting(KeaLink::name)
        .containsExactly("S\u00fcd");
  }

  @Test
  void subnetsBeyondTheLimit_areAFindingAndTheRestIsRead() throws Exception {
    writeFile(
        "'subnet6': [{'subnet': '2001:db8:1::/64'}, {'subnet': '2001:db8:2::/64'}], " + RIGHT);
    assertThat(KeaConfigParser.parseFile(file, path -> {}, 2).isTruncated()).isFalse();

    KeaConfig config = KeaConfigParser.parseFile(file, path -> {}, 1);
    Map<KeaRequirement, String> problems = new EnumMap<>(KeaRequirement.class);
    new KeaSettings(
            config,
            "2.6.3",
            /* isLoaded= */ true,
            Optional.empty(),
            /* hasLeftDataDirectory= */ false)
        .check(problems);

    assertThat(problems).containsOnlyKeys(KeaRequirement.CONFIG_SIZE);
    KeaConfigLinks links = KeaConfigReader.read(config, "kea");
    assertThat(links.links()).hasSize(1);
    assertThat(links.problems()).singleElement().asString().contains("too large");
  }

  @Test
  void givenSocket_bareNameAsInKeasFile_isFoundInKeasDirectory() throws InterruptedException {
    KeaConfigState state = monitor(Optional.of(Path.of("socket"))).poll();

    assertThat(state.problems()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"missing, true", "./socket, false", "pom.xml, false"})
  void givenSocket_otherRelativePath_namesTheFileThatWasTried(String path, boolean isInKeas)
      throws InterruptedException {
    // Tests run in a directory that has a pom.xml.
    KeaConfigState state = monitor(Optional.of(Path.of(path))).poll();

    assertThat(state.problems().get(KeaRequirement.CONTROL_SOCKET))
        .startsWith((isInKeas ? directory.resolve(path) : path) + ": ");
  }
}
