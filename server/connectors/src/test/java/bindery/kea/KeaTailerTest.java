package bindery.kea;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.feeder.tail.PositionFile;
import bindery.feeder.tail.SavedPositionReader;
import bindery.feeder.tail.TailerOptions;
import bindery.kea.config.FakeKeaControlSocket;
import bindery.kea.csv.KeaCsvRows;
import bindery.kea.csv.KeaLeaseFileSimulator;
import bindery.kea.csv.SortedRows;
import bindery.v1.Item;
import bindery.v1.Open;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class KeaTailerTest extends TailerTestBase {
  KeaTailerTest(@TempDir Path directory) throws IOException {
    super(directory);
  }

  @Test
  void run_fileThatGrowsAndIsCleanedUp_isFedThroughout() {
    kea.append(KeaLeaseFileSimulator.grantRow(1, CLTT), KeaLeaseFileSimulator.grantRow(2, CLTT));
    start().awaitCaughtUp();
    awaitActiveLeases(1, 2);

    kea.append(KeaLeaseFileSimulator.endRow(1, CLTT), KeaLeaseFileSimulator.grantRow(3, CLTT));
    awaitActiveLeases(2, 3);
    kea.rotate();
    kea.append(KeaLeaseFileSimulator.grantRow(4, CLTT));
    awaitActiveLeases(2, 3, 4);
    kea.merge();
    kea.append(KeaLeaseFileSimulator.endRow(2, CLTT));
    awaitActiveLeases(3, 4);
    assertThat(cluster.syncs()).isEqualTo(1);
    assertThat(cluster.sourceClockMillis()).isGreaterThan(CLTT);
    assertThat(cluster.items().get(0).hasBeginSync()).isTrue();
  }

  @Test
  void run_cleanedUpFile_reportsProgress_andResumesAfterIt() throws Exception {
    int rows = SortedRows.ROWS_MIN + 500;
    kea.append(
        IntStream.rangeClosed(1, rows)
            .mapToObj(number -> KeaLeaseFileSimulator.grantRow(number, CLTT))
            .toArray(String[]::new));
    start().awaitCaughtUp().stop();
    List<Integer> permilles = cluster.syncPermilles();
    kea.append(KeaLeaseFileSimulator.endRow(1, CLTT));
    start().awaitCaughtUp();

    await().until(() -> cluster.exchanges() == rows + 1);
    assertThat(cluster.activeLeases()).hasSize(rows - 1);
    assertThat(permilles).isSorted().startsWith(0).last().matches(permille -> permille >= 500);
    assertThat(cluster.syncPermilles()).isEqualTo(permilles);
    assertThat(cluster.opens()).allMatch(open -> open.getMode() == Open.Mode.LONG_RUNNING);
  }

  @Test
  void requestResync_sendsTheWholeFileAgain_andKeepsTailing() {
    kea.append(KeaLeaseFileSimulator.grantRow(1, CLTT));
    RunningTailer tailer = start().awaitCaughtUp();

    tailer.requestResync();

    await().until(() -> cluster.lastEndSyncAfter(1).isPresent());
    assertThat(cluster.exchanges()).isEqualTo(2);
    kea.append(KeaLeaseFileSimulator.grantRow(2, CLTT));
    awaitActiveLeases(1, 2);
    assertThat(cluster.syncs()).isEqualTo(2);
  }

  @Test
  void requestResync_whileTheFileIsMissing_keepsReadingTheOpenFile() throws Exception {
    kea.append(KeaLeaseFileSimulator.grantRow(1, CLTT));
    RunningTailer tailer = start().awaitCaughtUp();
    Path renamed = Files.move(kea.base, kea.withSuffix(".saved"));

    tailer.requestResync();

    for (int number = 2; number <= 4; number++) {
      String row = KeaLeaseFileSimulator.grantRow(number, CLTT) + "\n";
      Files.writeString(renamed, row, StandardOpenOption.APPEND);
      awaitActiveLeases(IntStream.rangeClosed(1, number).boxed().toArray(Integer[]::new));
    }
    Files.move(renamed, kea.base);
    await().until(() -> cluster.syncs() == 2);
  }

  @Test
  void run_restartWithPosition_resumesWithoutResync() throws Exception {
    kea.append(KeaLeaseFileSimulator.grantRow(1, CLTT));
    start().awaitCaughtUp().stop();
    assertThat(savedLine()).isEqualTo(2);
    kea.append(KeaLeaseFileSimulator.grantRow(2, CLTT));
    kea.rotate();
    kea.append(KeaLeaseFileSimulator.grantRow(3, CLTT));
    start().awaitCaughtUp();

    awaitActiveLeases(1, 2, 3);
    assertThat(cluster.syncs()).isEqualTo(1);
    assertThat(cluster.exchanges()).isEqualTo(3);
    assertThat(cluster.opens().get(1).getEpoch()).isEqualTo(cluster.opens().get(0).getEpoch());
  }

  @Test
  void run_otherDeviceNumberAfterAReboot_resumesWithoutResync() throws Exception {
    kea.append(KeaLeaseFileSimulator.grantRow(1, CLTT));
    RunningTailer first = start().awaitCaughtUp();
    awaitSavedLine(2);
    first.stop();
    SavedPositionReader.changeDevice(positionFile, options());
    statusLines.clear();

    kea.append(KeaLeaseFileSimulator.grantRow(2, CLTT));
    var unused = start().awaitCaughtUp();

    awaitActiveLeases(1, 2);
    assertThat(statusLines).noneMatch(line -> line.contains("full resync"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void switchTo_resyncsFromTheNewFile_andNeedsANewSessionOnlyForAHold(boolean hasLoss)
      throws Exception {
    kea.append(KeaLeaseFileSimulator.grantRow(1, CLTT));
    RunningTailer running = start().awaitCaughtUp();
    KeaLeaseFileSimulator moved =
        KeaLeaseFileSimulator.create(Files.createDirectory(directory.resolve("disk")));
    moved.append(KeaLeaseFileSimulator.grantRow(1, CLTT), KeaLeaseFileSimulator.grantRow(2, CLTT));

    running.switchTo(moved.base, hasLoss ? Optional.of("the file is smaller") : Optional.empty());

    awaitActiveLeases(1, 2);
    await().until(() -> PositionFile.leaseFileOf(positionFile).equals(Optional.of(moved.base)));
    assertThat(cluster.opens().stream().map(Open::getServerWentBack).toList())
        .isEqualTo(hasLoss ? List.of(false, true) : List.of(false));
  }

  @Test
  void run_restartAfterTwoCleanups_resyncsAndRemovesLeases() {
    kea.append(KeaLeaseFileSimulator.grantRow(1, CLTT), KeaLeaseFileSimulator.grantRow(2, CLTT));
    start().awaitCaughtUp().stop();
    kea.cleanUp();
    kea.append(KeaLeaseFileSimulator.endRow(1, CLTT + 5));
    kea.cleanUp(); // no row mentions lease 1 any more
    kea.append(KeaLeaseFileSimulator.grantRow(3, CLTT));
    start().awaitCaughtUp();

    awaitActiveLeases(2, 3);
    assertThat(cluster.syncs()).isEqualTo(2);
  }

  @Test
  void run_positionDamaged_resyncs() throws Exception {
    kea.append(KeaLeaseFileSimulator.grantRow(1, CLTT));
    start().awaitCaughtUp().stop();
    Files.writeString(positionFile, "bindery-position 1\nsou");
    start().awaitCaughtUp();

    assertThat(cluster.syncs()).isEqualTo(2);
    assertThat(directory.resolve("position.aside")).exists();
    awaitSavedLine(2);
  }

  @Test
  void run_replacedAndTruncatedFile_resyncs() {
    kea.append(KeaLeaseFileSimulator.grantRow(1, CLTT), KeaLeaseFileSimulator.grantRow(2, CLTT));
    start().awaitCaughtUp();
    awaitActiveLeases(1, 2);
    KeaCsvRows.write(kea.base, KeaLeaseFileSimulator.grantRow(2, CLTT)); // same inode, truncated
    awaitActiveLeases(2);
    KeaCsvRows.write(
        kea.withSuffix(".restored"),
        KeaLeaseFileSimulator.grantRow(2, CLTT),
        KeaLeaseFileSimulator.grantRow(5, CLTT));
    KeaLeaseFileSimulator.move(kea.withSuffix(".restored"), kea.base);

    awaitActiveLeases(2, 5);
    assertThat(cluster.syncs()).isEqualTo(3);
  }

  @Test
  void run_fileDeleted_waitsForNewFile() throws Exception {
    kea.append(KeaLeaseFileSimulator.grantRow(1, CLTT));
    start().awaitCaughtUp();
    Files.delete(kea.base);
    kea.createBase();
    kea.append(KeaLeaseFileSimulator.grantRow(2, CLTT));

    awaitActiveLeases(2);
  }

  @Test
  void run_noFileYet_waitsForIt() throws Exception {
    Files.delete(kea.base);
    start();
    kea.createBase();
    kea.append(KeaLeaseFileSimulator.grantRow(1, CLTT));

    awaitActiveLeases(1);
  }

  @Test
  void run_notAuthoritative_removesNothing() {
    kea.append(KeaLeaseFileSimulator.grantRow(1, CLTT), "broken");
    new RunningTailer(options(false)).awaitCaughtUp();
    kea.append(KeaLeaseFileSimulator.grantRow(2, CLTT));

    awaitActiveLeases(1, 2);
    kea.cleanUp();
    kea.append(KeaLeaseFileSimulator.grantRow(3, CLTT));
    awaitActiveLeases(1, 2, 3);
    assertThat(cluster.items()).allMatch(Item::hasExchange).hasSize(3);
  }

  @Test
  void run_rowFailsWhileTailing_resyncsAfterCleanup() {
    kea.append(KeaLeaseFileSimulator.grantRow(1, CLTT));
    start().awaitCaughtUp();
    kea.append("2001:db8:1::1,broken", KeaLeaseFileSimulator.grantRow(2, CLTT));
    awaitActiveLeases(1, 2);
    kea.cleanUp();

    await().atMost(Duration.ofSeconds(20)).until(() -> cluster.syncs() == 2);
    awaitActiveLeases(1, 2);
  }

  @Test
  void run_permanentlyBadRow_triggersNoMoreResyncs() {
    String bad =
        KeaLeaseFileSimulator.grantRow(9, CLTT).replace("00:03:00:01:00:00:00:00:00:09", "00:0x");
    kea.append(KeaLeaseFileSimulator.grantRow(1, CLTT), bad);
    start().awaitCaughtUp();
    kea.cleanUp();
    await().atMost(Duration.ofSeconds(20)).until(() -> cluster.syncs() == 2);
    kea.append(KeaLeaseFileSimulator.grantRow(2, CLTT));
    awaitActiveLeases(1, 2);
    for (int number = 3; number < 8; number++) {
      kea.cleanUp();
      kea.append(KeaLeaseFileSimulator.grantRow(number, CLTT));
      int last = number;
      await().atMost(Duration.ofSeconds(20)).until(() -> cluster.activeLeases().contains(last));
    }

    assertThat(cluster.syncs()).isEqualTo(2);
  }

  @Test
  void run_controlSocket_sendsHeartbeatsWhileKeaResponds() throws Exception {
    Path socket = directory.resolve("kea.sock");
    try (FakeKeaControlSocket control = new FakeKeaControlSocket(socket, "{ \"result\": 0 }")) {
      new RunningTailer(Optional.of(socket), Optional.empty()).awaitCaughtUp();
      await().atMost(Duration.ofSeconds(20)).until(() -> cluster.heartbeats() > 2);
      control.setResponse("{ \"result\": 1 }");
      int commandCount = control.commands.size();
      await()
          .atMost(Duration.ofSeconds(20))
          .until(() -> control.commands.size() > commandCount + 1);
      long heartbeats = cluster.heartbeats();
      await()
          .atMost(Duration.ofSeconds(20))
          .until(() -> control.commands.size() > commandCount + 4);
      assertThat(cluster.heartbeats()).isEqualTo(heartbeats);
    }
  }

  @Test
  void run_configuration_isImportedBeforeTheFirstRowAndWhenItChanges() throws Exception {
    Path configuration = directory.resolve("kea-dhcp6.conf");
    Files.writeString(
        configuration,
        "{ \"Dhcp6\": { \"subnet6\": [ { \"id\": 1, \"subnet\": \"2001:db8:1::/64\" } ] } }");
    kea.append(KeaLeaseFileSimulator.grantRow(1, CLTT));
    new RunningTailer(Optional.empty(), Optional.of(configuration)).awaitCaughtUp();
    assertThat(cluster.links()).containsExactly("kea1/1");
    assertThat(statusLines).contains("link new kea1/1");

    Files.writeString(configuration, "{ broken");
    kea.append(KeaLeaseFileSimulator.grantRow(2, CLTT));
    awaitActiveLeases(1, 2);
    Files.writeString(
        configuration,
        "{ \"Dhcp6\": { \"subnet6\": [ { \"id\": 2, \"subnet\": \"2001:db8:2::/64\" } ] } }");
    await()
        .atMost(Duration.ofSeconds(20))
        .untilAsserted(
            () -> assertThat(cluster.links()).containsExactlyInAnyOrder("kea1/1", "kea1/2"));
  }

  @Test
  void run_addressJoinedFromTwoRows_isReportedAndNotFed() throws Exception {
    Path configuration =
        Files.writeString(
            directory.resolve("kea-dhcp6.conf"),
            "{ \"Dhcp6\": { \"subnet6\": [ { \"id\": 1, \"subnet\": \"2001:db8:1::/64\" } ] } }");
    kea.append(
        "2001:db8:" + KeaLeaseFileSimulator.grantRow(7, CLTT),
        KeaLeaseFileSimulator.grantRow(2, CLTT));

    RunningTailer running =
        new RunningTailer(Optional.empty(), Optional.of(configuration)).awaitCaughtUp();

    assertThat(cluster.activeLeases()).containsExactly(2);
    await().until(() -> statusLines.stream().anyMatch(line -> line.startsWith("resynced, except")));
    assertThat(running.findings())
        .singleElement()
        .satisfies(
            finding ->
                assertThat(finding.getMessage()).contains("csv:2", "2001:db8:2001:db8:1::7"));
  }

  @Test
  void run_controlSocketOnly_importsLinksFromIt() throws Exception {
    Path socket = directory.resolve("kea.sock");
    try (FakeKeaControlSocket control = new FakeKeaControlSocket(socket, "{ \"result\": 0 }")) {
      control.setConfigResponse(
          """
          { "result": 0, "arguments": { "Dhcp6": { "subnet6": [
            { "id": 4, "subnet": "2001:db8:4::/64" } ] } } }
          """);
      kea.append(KeaLeaseFileSimulator.grantRow(1, CLTT));
      new RunningTailer(Optional.of(socket), Optional.empty()).awaitCaughtUp();
      assertThat(cluster.links()).containsExactly("kea1/4");
    }
  }

  @Test
  void run_leaseInUnknownSubnet_importsLinksAgain() throws Exception {
    Path socket = directory.resolve("kea.sock");
    // The hash never changes, so only the lease shows the new subnet.
    String response =
        """
        { "result": 0, "arguments": { "hash": "a", "Dhcp6": { "subnet6": [],
          "hooks-libraries": [ { "library": "libdhcp_subnet_cmds.so" } ] } } }
        """;
    try (FakeKeaControlSocket control = new FakeKeaControlSocket(socket, response)) {
      new RunningTailer(Optional.of(socket), Optional.empty()).awaitCaughtUp();
      control.setResponse(response.replace("[]", "[ { \"subnet\": \"2001:db8::/64\" } ]"));

      kea.append(KeaLeaseFileSimulator.grantRow(1, Instant.now().getEpochSecond()));

      await().atMost(Duration.ofSeconds(60)).until(() -> cluster.links().contains("kea1/1"));
    }
  }

  @Test
  void run_notALeaseFile_failsAtStartup() {
    KeaCsvRows.writeText(kea.base, "what,ever\n");
    assertThat(start().failure())
        .isInstanceOf(IOException.class)
        .hasMessageContaining("missing columns address");
    assertThat(cluster.opens()).isEmpty();
  }

  @Test
  void run_missingDirectory_failsAtStartup() {
    TailerOptions defaults = options();
    TailerOptions elsewhere =
        new TailerOptions(
            defaults.source(),
            defaults.feeder(),
            directory.resolve("none").resolve("leases.csv"),
            true,
            defaults.pollInterval(),
            defaults.positionFile(),
            defaults.callTimeout());

    assertThat(new RunningTailer(elsewhere).failure())
        .isInstanceOf(IOException.class)
        .hasMessageContainingAll("directory " + directory.resolve("none"), "does not exist");
  }

  @Test
  void run_clientWithAShortDuid_doesNotBlockTheResync() throws Exception {
    kea.append(
        KeaLeaseFileSimulator.grantRow(1, CLTT),
        KeaLeaseFileSimulator.grantRow(9, CLTT).replace("00:03:00:01:00:00:00:00:00:09", "00:09"));
    start().awaitCaughtUp();

    assertThat(cluster.lastEndSyncAfter(0).orElseThrow().getIncomplete()).isFalse();
    assertThat(statusLines)
        .anyMatch(line -> line.startsWith("resynced: ") && line.contains("skipped 1"));
  }

  @Test
  void run_timeOfTheResync_isNotConfirmed() {
    kea.append(KeaLeaseFileSimulator.grantRow(1, CLTT));
    cluster.pauseAcks();
    var unused = start();

    long resumed = cluster.resumeAcksAfterResyncBegan();

    await().until(() -> !cluster.coverage().isEmpty());
    assertThat(cluster.coverage()).allMatch(times -> times.getSince() >= resumed);
  }

  @Test
  void idleTailer_thatCannotConfirmHistory_stillSendsItsClock() {
    var unused = new RunningTailer(options(false)).awaitCaughtUp();
    long idleSince = System.currentTimeMillis();
    await().until(() -> System.currentTimeMillis() > idleSince);
    skippedNanos.set(Duration.ofSeconds(20).toNanos());

    await().atMost(Duration.ofSeconds(60)).until(() -> cluster.sourceClockMillis() > idleSince);

    assertThat(cluster.items()).isEmpty();
    assertThat(cluster.coverage()).allMatch(times -> times.getSince() == times.getUntil());
  }
}
