package bindery.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import bindery.apiclient.AdminClient;
import bindery.apiclient.ApiException;
import bindery.apiclient.FeederChecker;
import bindery.apiclient.ServerList;
import bindery.base.BackgroundRunner;
import bindery.base.Scheduler;
import bindery.base.TestSchedulers;
import bindery.cli.CommandRun;
import bindery.feeder.CopyImport;
import bindery.feeder.FeedOptions;
import bindery.feeder.FeedStream;
import bindery.feeder.FeederEnvironment;
import bindery.feeder.FeederId;
import bindery.feeder.FeederLifecycle;
import bindery.feeder.FeederNameGuard;
import bindery.feeder.FeederRuntime;
import bindery.feeder.FindingSender;
import bindery.feeder.TestRuntimes;
import bindery.feeder.tail.LeaseFileTailer;
import bindery.feeder.tail.LeaseJournal;
import bindery.feeder.tail.TailerOptions;
import bindery.kea.KeaCsvFeeder;
import bindery.kea.KeaTailers;
import bindery.kea.config.KeaConfigMonitor;
import bindery.kea.config.KeaRequirement;
import bindery.kea.csv.KeaCsvRows;
import bindery.kea.csv.KeaLeaseJournal;
import bindery.kea.lease.RelayVariables;
import bindery.model.HostPort;
import bindery.tls.CapturedLog;
import bindery.v1.CheckFeederRequest;
import bindery.v1.CheckFeederResponse;
import bindery.v1.FeederStatus;
import bindery.v1.Finding;
import bindery.v1.Open;
import bindery.v1.SourceStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests on a real node that a running feeder keeps its source right. Each test has its own source.
 */
@Tag("slow")
final class RunningFeederTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final AtomicInteger NETWORKS = new AtomicInteger();
  private static SingleNodeCluster node;
  private static ServerList servers;

  private final int network = NETWORKS.incrementAndGet();
  private final String source = "s" + network;
  private final List<Feeder> feeders = new ArrayList<>();

  @TempDir private Path directory = Path.of("");

  @BeforeAll
  static void start(@TempDir Path data) throws Exception {
    node = SingleNodeCluster.start(data);
    servers = new ServerList(List.of(HostPort.parse(node.apiAddress())));
  }

  @AfterEach
  void stopFeeders() throws Exception {
    for (Feeder feeder : feeders) {
      feeder.stop();
    }
  }

  @AfterAll
  static void stop() {
    servers.close();
    node.close();
  }

  /** Follows a lease file on its own thread. */
  private final class Feeder {
    final List<String> output = new CopyOnWriteArrayList<>();
    final LeaseFileTailer tailer;
    final FutureTask<Boolean> run;
    volatile boolean isFileConfirmed;

    Feeder(String name, Path leases, int subnet) throws IOException {
      Path config =
          Files.writeString(
              Path.of(leases + ".conf"),
              "{\"Dhcp6\": {\"subnet6\": [{\"id\": %2$d, \"subnet\": \"2001:db8:%1$d:%2$d::/64\"}]}}"
                  .formatted(network, subnet));
      TailerOptions options =
          new TailerOptions(
              source,
              name,
              leases,
              true,
              Duration.ofMillis(50),
              Optional.of(Path.of(leases + ".position")),
              TIMEOUT);
      KeaCsvFeeder kea =
          KeaTailers.feeder(
              options,
              new KeaConfigMonitor(
                  Optional.empty(), Optional.of(config), List.of(), Map.of(), Scheduler.system()),
              output::add,
              FeederEnvironment.system());
      // As if a running Kea had named the file on its control socket.
      LeaseFileTailer.ServerAdapter confirming =
          new LeaseFileTailer.ServerAdapter() {
            @Override
            public String type() {
              return kea.type();
            }

            @Override
            public void start(LeaseFileTailer started) {
              kea.start(started);
            }

            @Override
            public boolean isFileConfirmed() {
              return isFileConfirmed;
            }
          };
      LeaseJournal journal =
          new KeaLeaseJournal(
              leases, options.pollInterval(), () -> RelayVariables.NONE, System::nanoTime);
      tailer =
          new LeaseFileTailer(
              options,
              journal,
              confirming,
              servers,
              servers,
              output::add,
              FeederEnvironment.system());
      run =
          new FutureTask<>(
              () -> {
                tailer.run();
                return true;
              });
      feeders.add(this);
      new Thread(run, "feeder").start();
    }

    Feeder awaitOutput(String start, int times) {
      eventually(
          () ->
              assertThat(output)
                  .filteredOn(line -> line.startsWith(start))
                  .hasSizeGreaterThanOrEqualTo(times));
      return this;
    }

    void stop() throws Exception {
      tailer.runtime().stop();
      assertThat(run.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    }
  }

  private static void eventually(ThrowingRunnable assertion) {
    await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(250)).untilAsserted(assertion);
  }

  private Path leaseFile(String name, int leases) {
    String row =
        "2001:db8:%1$d:1::%2$d,00:03:00:01:02:00:00:00:%1$02d:0%2$d,2000000000,3764000000,1,1,0,1,128,0,0,,,0,,1,0,0";
    return KeaCsvRows.write(
        directory.resolve(name),
        IntStream.rangeClosed(1, leases)
            .mapToObj(client -> row.formatted(network, client))
            .toArray(String[]::new));
  }

  /** Appends a grant that the server has made at that time. */
  private void grant(Path leases, int client, Instant time) throws IOException {
    String row =
        "2001:db8:%1$d:1::%2$d,00:03:00:01:02:00:00:00:%1$02d:0%2$d,3600,%3$d,1,1,0,1,128,0,0,,,0,,1,0,0\n";
    Files.writeString(
        leases,
        row.formatted(network, client, time.getEpochSecond() + 3_600),
        StandardOpenOption.APPEND);
  }

  private CommandRun history(Instant time) {
    return answer(
        "", "lease history 2001:db8:%d:1::1 --at @%d".formatted(network, time.getEpochSecond()));
  }

  private void awaitConfirmed(Instant time) {
    eventually(() -> assertThat(check().getConfirmedUntil()).isGreaterThan(time.getEpochSecond()));
  }

  private static CommandRun answer(String answer, String command) {
    return CommandRun.answering(answer, (command + " --server " + node.apiAddress()).split(" "));
  }

  private static String succeed(String command) {
    CommandRun run = answer("", command);
    assertThat(run.exit()).as(run.err()).isZero();
    return run.out() + run.err();
  }

  private void awaitLeasesOnLink(int count) {
    String prefix = "2001:db8:" + network + ":1::";
    eventually(
        () -> {
          CommandRun run =
              CommandRun.of("query", "link", prefix + "ff", "--server", node.leasequeryAddress());
          assertThat(run.out() + run.err()).contains(count + " bindings");
        });
  }

  private FeedStream open(long epoch, long instance) throws Exception {
    return FeedStream.open(
        servers,
        new FeederId(source, "live", epoch, instance),
        FeedOptions.DEFAULT.asService(),
        acked -> {});
  }

  private CheckFeederResponse check() throws Exception {
    return FeederChecker.of(servers, TIMEOUT)
        .check(CheckFeederRequest.newBuilder().setSource(source).setFeeder("live").build());
  }

  @Test
  void secondFeeder_isAGuestUntilTheFirstHasStopped_andThenHoldsWhatItLacks() throws Exception {
    Feeder first = new Feeder("live", leaseFile("first", 3), 1).awaitOutput("resynced", 1);
    long session = check().getSession();
    Path leases = leaseFile("second", 2);

    Feeder second = new Feeder("live", leases, 2).awaitOutput("resynced", 1);
    grant(leases, 4, Instant.now());

    awaitLeasesOnLink(4);
    assertThat(check().getSession()).isEqualTo(session);
    assertThat(succeed("link list")).doesNotContain(source + "/2");
    String guest = guests().get(0);
    eventually(
        () ->
            assertThat(succeed("source list"))
                .contains("guest " + guest + " is connected from 127."));
    eventually(
        () -> assertThat(succeed("health")).containsIgnoringWhitespaces("is the guest " + guest));

    first.stop();
    second.awaitOutput("resynced", 2);

    eventually(() -> assertThat(status().getWarningsList()).contains("sweep-held"));
    assertThat(guests()).isEmpty();
    eventually(() -> assertThat(succeed("link list")).contains(source + "/2"));
    awaitLeasesOnLink(4);
    succeed("source accept-sweep --yes " + source);
    awaitLeasesOnLink(3);
  }

  /** Cuts the last rows off a lease file, which keeps its inode. */
  private static void loseLastRows(Path leases, int rows) throws IOException {
    List<String> lines = Files.readAllLines(leases);
    Files.write(leases, lines.subList(0, lines.size() - rows));
  }

  @Test
  void lostLastRows_goOnHold_withTheAdviceToLeaveTheServerRunning() throws Exception {
    Path leases = leaseFile("leases", 5);
    new Feeder("live", leases, 1).awaitOutput("resynced", 1).stop();
    loseLastRows(leases, 1); // after a clean stop, that is an administrator's edit
    Feeder second = new Feeder("live", leases, 1).awaitOutput("resynced", 1);
    awaitLeasesOnLink(4);
    second.stop();
    loseLastRows(leases, 3);

    new Feeder("live", leases, 1).awaitOutput("resynced", 1);

    eventually(() -> assertThat(status().getWarningsList()).containsExactly("sweep-held"));
    awaitLeasesOnLink(4);
    assertThat(guests()).isEmpty();
    assertThat(answer("n\n", "source accept-sweep " + source).err())
        .containsIgnoringWhitespaces("Leave the DHCP server running")
        .doesNotContain("stop Kea");
    eventually(
        () ->
            assertThat(succeed("health"))
                .containsIgnoringWhitespaces("its DHCP server may have lost them")
                .containsIgnoringWhitespaces("Leave the DHCP server running"));
  }

  @Test
  void feederWhoseGrantsAnotherHasReportedSince_cannotStartAHold() throws Exception {
    new Feeder("live", leaseFile("standby", 3), 1).awaitOutput("resynced", 1);
    assertThat(check().getCanHold()).isTrue();
    Path primary = leaseFile("primary", 3);
    new Feeder("primary", primary, 1).awaitOutput("resynced", 1);

    grant(primary, 4, Instant.now());
    awaitLeasesOnLink(4);

    assertThat(check().getCanHold()).isFalse();
  }

  @Test
  void restartedGuest_keepsItsName_andItsTakeoverMakesHistoryUnknownFromTheLastGrant()
      throws Exception {
    Path original = leaseFile("first", 3);
    Feeder first = new Feeder("live", original, 1).awaitOutput("resynced", 1);
    awaitConfirmed(Instant.now()); // the last second of the resync is unknown
    Path leases = leaseFile("second", 3);
    new Feeder("live", leases, 1).awaitOutput("resynced", 1).stop();
    Instant besideGuest = Instant.now();
    new Feeder("live", leases, 1).awaitOutput("resynced", 1).stop();
    assertThat(guests()).hasSize(1);
    Instant granted = Instant.now();
    grant(original, 4, granted);
    awaitConfirmed(granted.plusSeconds(1));
    assertThat(history(granted).exit()).isZero();

    first.stop();
    new Feeder("live", leases, 1).awaitOutput("resynced", 1);

    assertThat(history(granted).exit()).isEqualTo(6);
    assertThat(history(besideGuest).exit()).isZero();
    eventually(() -> assertThat(status().getWarningsList()).contains("sweep-held"));
    assertThat(guests()).containsExactly("live.former-owner");
    assertThat(succeed("health"))
        .containsIgnoringWhitespaces(
            "bindery source remove-feeder " + source + " live.former-owner");
    awaitLeasesOnLink(4);

    succeed("source remove-feeder " + source + " live.former-owner");
    assertThat(status().getWarningsList()).doesNotContain("stopped-guest");
  }

  @Test
  void stoppedGuest_isWarnedAbout_onlyIfItHasServedAClient() throws Exception {
    Path original = leaseFile("first", 3);
    grant(original, 4, Instant.now().minusSeconds(60));
    new Feeder("live", original, 1).awaitOutput("resynced", 1);
    Path leases = leaseFile("second", 3);
    new Feeder("live", leases, 1).awaitOutput("resynced", 1).stop();
    eventually(() -> assertThat(status().getWarningsList()).isEmpty());

    grant(leases, 4, Instant.now());
    new Feeder("live", leases, 1).awaitOutput("resynced", 1).stop();

    eventually(() -> assertThat(status().getWarningsList()).containsExactly("stopped-guest"));
    assertThat(succeed("health"))
        .containsIgnoringWhitespaces(
            "bindery source remove-feeder " + source + " " + guests().get(0));
  }

  private List<String> guests() throws Exception {
    return status().getFeedersList().stream()
        .filter(feeder -> feeder.getGuestOf().equals("live"))
        .map(FeederStatus::getName)
        .toList();
  }

  private SourceStatus status() throws Exception {
    return new AdminClient(servers, TIMEOUT)
        .status().getSourcesList().stream()
            .filter(each -> each.getName().equals(source))
            .findAny()
            .orElseThrow();
  }

  @Test
  void displacedFeeder_waitsAlthoughItHasNothingToSend() throws Exception {
    Scheduler firstEpoch = TestSchedulers.withClocks(() -> 1, System::nanoTime);
    try (FeederRuntime runtime = TestRuntimes.create(source, "live", servers, firstEpoch);
        BackgroundRunner runner = new BackgroundRunner("idle-feeder")) {
      FeederNameGuard guard = runtime.guard();
      var unused =
          runner.schedule(
              "feed",
              Duration.ZERO,
              () -> runtime.lifecycle().run(new IdleFeeder(), OptionalLong.empty()));
      await().atMost(TIMEOUT).until(guard::holdsName);
      FeederId serving =
          new FeederId(
              source,
              "live",
              2,
              22,
              Open.newBuilder().setReplacesInstance(check().getInstance()).build());

      try (FeedStream taken =
          FeedStream.open(servers, serving, FeedOptions.DEFAULT.asService(), acked -> {})) {
        runtime.watchSource(time -> true);

        await().atMost(TIMEOUT).until(guard::isWaiting);
        assertThat(check().getSession()).isEqualTo(taken.opened().getSession());
        assertThat(check().getTookOver()).isTrue();
      }
    }
  }

  /** Sends nothing, like {@code kea-ha} while Kea is down. */
  private static final class IdleFeeder implements FeederLifecycle.Feeder {

    @Override
    public void feed(FeedStream stream, boolean isResuming)
        throws ApiException, InterruptedException {
      await()
          .atMost(TIMEOUT)
          .pollInSameThread()
          .until(
              () -> {
                stream.throwIfFailed();
                return Thread.currentThread().isInterrupted();
              });
    }

    @Override
    public void onTakeover(FeederNameGuard.Takeover takeover) {}

    @Override
    public void onItemsLost(ApiException reason) {}

    @Override
    public void onEpochRaised(FeederLifecycle.EpochConflict reason, ApiException refusal) {}
  }

  @Test
  void importWithNewerGrants_isKeptUntilTheServerWritesTheFeedersFile() throws Exception {
    Path outdated = leaseFile("outdated", 2);
    Files.setLastModifiedTime(outdated, FileTime.from(Instant.now().minusSeconds(600)));
    Feeder feeder = new Feeder("live", outdated, 1).awaitOutput("resynced", 1);
    Path current = leaseFile("current", 3);
    grant(current, 4, Instant.now().minusSeconds(60));

    try (CapturedLog log = new CapturedLog(LeaseFileTailer.class)) {
      succeed("feed kea-csv --yes --source " + source + " " + current);
      eventually(
          () ->
              assertThat(String.join("\n", log.lines()))
                  .contains("event=import_kept")
                  .doesNotContain("event=source_overwritten"));
    }
    awaitLeasesOnLink(4);
    assertThat(feeder.tailer.findings()).map(Finding::getName).containsExactly("import-kept");

    grant(outdated, 1, Instant.now());
    feeder.awaitOutput("resynced", 2);
    awaitLeasesOnLink(2);
    assertThat(feeder.tailer.findings()).isEmpty();
  }

  @Test
  void importWithNewerGrants_isUndoneIfTheServerConfirmsTheFeedersFile() throws Exception {
    Path quiet = leaseFile("quiet", 2);
    Files.setLastModifiedTime(quiet, FileTime.from(Instant.now().minusSeconds(600)));
    Feeder feeder = new Feeder("live", quiet, 1).awaitOutput("resynced", 1);
    feeder.isFileConfirmed = true;
    Path foreign = leaseFile("foreign", 3);
    grant(foreign, 4, Instant.now());

    succeed("feed kea-csv --yes --source " + source + " " + foreign);

    feeder.awaitOutput("resynced", 2);
    awaitLeasesOnLink(2);
  }

  @Test
  void open_displacesOnlyItsOwnInstance_orAnyWithoutOne() throws Exception {
    try (FeedStream first = open(1, 11);
        FeedStream failedOver = open(1, 11)) {
      assertThat(failedOver.opened().getPrevious().getSession())
          .isEqualTo(first.opened().getSession());
      assertThatThrownBy(() -> open(2, 22)).hasMessageContaining("another program at 127.");
      try (FeedStream released = open(2, 0)) {
        assertThat(check().getSession()).isEqualTo(released.opened().getSession());
      }
    }
  }

  @Test
  void restart_resyncsOnlyAfterAForeignSessionOrAnImport() throws Exception {
    Path leases = leaseFile("leases", 3);
    new Feeder("live", leases, 1).awaitOutput("resynced", 1).stop();
    for (int i = 0; i < 2; i++) {
      Feeder resumed = new Feeder("live", leases, 1).awaitOutput("resuming", 1);
      resumed.stop();
      assertThat(resumed.output).last().asString().endsWith("resyncs 0");
    }

    long epoch = check().getEpoch();
    open(epoch, 0).close(); // as a copy of the position file would
    new Feeder("live", leases, 1).awaitOutput("resynced", 1).stop();
    assertThat(check().getEpoch()).isGreaterThan(epoch);

    succeed("feed kea-csv --yes --source " + source + " " + leaseFile("old", 2));
    awaitLeasesOnLink(2);
    new Feeder("live", leases, 1).awaitOutput("resynced", 1);
    awaitLeasesOnLink(3);
  }

  @Test
  void importOfCopy_besideFeeder_isRefusedUntilTheFeederStops() throws Exception {
    Feeder feeder = new Feeder("live", leaseFile("leases", 3), 1).awaitOutput("resynced", 1);
    Path copy = leaseFile("copy", 5);
    awaitConnected(true);

    CommandRun refused = importInScript(copy);

    assertThat(refused.exit()).isEqualTo(5);
    assertThat(refused.err()).contains("has a running feeder", "nothing was imported", "--yes");
    assertThat(status().getFeedersList()).map(FeederStatus::getName).containsExactly("live");
    assertThat(importInScript(leaseFile("more", 4), "--add").exit()).isZero();
    awaitLeasesOnLink(4);

    feeder.stop();
    awaitConnected(false);
    assertThat(importInScript(copy).exit()).isZero();
    awaitLeasesOnLink(5);
  }

  @Test
  void importOfCopy_putsOmittedLeasesOnHold_untilACompleteCopyFollows() throws Exception {
    succeed("link put %s 2001:db8:%d:1::/64".formatted(source, network));
    Path whole = leaseFile("whole", 5);
    assertThat(importInScript(whole).exit()).isZero();

    CommandRun truncated = importInScript(leaseFile("truncated", 3));

    assertThat(truncated.exit()).isZero();
    assertThat(truncated.err())
        .contains("lacks 2 of 5 leases", "on hold", "accept-sweep " + source);
    assertThat(status().getWarningsList()).contains("sweep-held");
    awaitLeasesOnLink(5);

    assertThat(importInScript(whole).exit()).isZero();
    eventually(() -> assertThat(status().getWarningsList()).doesNotContain("sweep-held"));
    assertThat(importInScript(leaseFile("dump", 4), "--yes").exit()).isZero();
    awaitLeasesOnLink(4);
    Files.createFile(directory.resolve("kea-dhcp6-serverid"));
    assertThat(importInScript(leaseFile("own", 3)).exit()).isZero();
    awaitLeasesOnLink(3);
  }

  @Test
  void note_isShownByHealth_butIsNoProblemOfTheSource() throws Exception {
    assertThat(importInScript(leaseFile("leases", 0)).exit()).isZero();
    FindingSender sender = new FindingSender(servers, source, "kea-csv-once", System::nanoTime);

    sender.update(List.of(KeaRequirement.BINDING_VARIABLES.violatedBy("no variables")));

    assertThat(answer("", "health").err())
        .containsPattern("Note: .*server-note: source " + source + ", check binding-variables");
    assertThat(status().getWarningsList()).isEmpty();
    // An alert would fire for a series with a source.
    assertThat(node.get("/metrics")).contains("problem=\"server-note\",source=\"\"");

    sender.update(List.of());
    assertThat(answer("", "health").err()).doesNotContain("source " + source + ", check");
  }

  private CommandRun importInScript(Path file, String... options) {
    String command = "feed kea-csv %s --source %s --server %s %s";
    return CommandRun.of(
        command.formatted(file, source, node.apiAddress(), String.join(" ", options)).split(" "));
  }

  private void awaitConnected(boolean isConnected) {
    eventually(() -> assertThat(CopyImport.hasRunningFeeder(status())).isEqualTo(isConnected));
  }

  @Test
  void importAndDeletions_areUndone() throws Exception {
    Feeder feeder = new Feeder("live", leaseFile("leases", 3), 1).awaitOutput("resynced", 1);
    String importOld = "feed kea-csv --source " + source + " " + leaseFile("old", 2);
    eventually(
        () ->
            assertThat(succeed("source list").lines())
                .anyMatch(line -> line.contains(source) && line.contains("127.")));
    CommandRun declined = answer("n\n", importOld);
    assertThat(declined.exit()).isEqualTo(1);
    assertThat(declined.err()).contains("running feeder: live at 127.", "[y/N]");
    assertThat(answer("n\n", importOld + " --add --feeder live").err())
        .contains("interrupts the feeder");

    succeed(importOld + " --add");
    new Feeder("partner", leaseFile("partner", 3), 1).awaitOutput("resynced", 1).stop();
    assertThat(check().getImportGeneration()).isZero();

    CommandRun imported = answer("y\n", importOld);
    assertThat(imported.exit()).isZero();
    assertThat(imported.err()).contains("the import removed no leases");
    assertThat(status().getWarningsList()).doesNotContain("sweep-held");
    succeed("link delete --yes " + source + "/1");
    feeder.awaitOutput("resynced", 2);
    // The feeder prints no line about the link if its request has an unknown outcome.
    eventually(() -> assertThat(succeed("link list")).contains(source + "/1"));
    awaitLeasesOnLink(3);

    try (CapturedLog log = new CapturedLog(LeaseFileTailer.class)) {
      succeed("source remove --yes " + source);
      feeder.awaitOutput("resynced", 3);
      assertThat(String.join("\n", log.lines()))
          .contains("event=source_removed")
          .doesNotContain("cluster_restored");
    }
    awaitLeasesOnLink(3);
  }
}
