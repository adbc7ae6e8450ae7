package bindery.deploy.outage;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.kea.HaRelationship;
import bindery.deploy.testbed.kea.KeaHostNamespaces;
import bindery.deploy.testbed.kea.KeaServer;
import bindery.deploy.testbed.process.RestartableProcess;
import bindery.deploy.testbed.process.SimulatedTime;
import bindery.deploy.testbed.process.SystemCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Runs one Kea server and its feeders, which share a network namespace, Kea's directories and a
 * wall clock.
 */
final class BadDayKeaHost {
  static final String SOURCE = "kea";

  private static final String NAME_IN_USE = "event=feeder_name_in_use";
  private static final Pattern RESYNC_ENDED = Pattern.compile("resynced|event=kea_reconciled");
  private static final Pattern STARTED =
      Pattern.compile(NAME_IN_USE + "|" + RESYNC_ENDED.pattern());
  private static final Duration IMPORT_TIMEOUT = Duration.ofMinutes(2);

  private final Testbed testbed;
  private final BadDay.Setup setup;
  private final int number;
  private final Path states;
  private final SimulatedTime.HostClock clock;
  private final KeaServer kea;
  private final List<RestartableProcess> feeders = new ArrayList<>();
  private final BadDayKeaConfig config;
  // Where the log of the first feeder's current process begins.
  private int logStart;
  private boolean areFeedersStarted;
  private boolean isFeedersFileOutdated;

  /** Prepares the host with this number in {@link KeaHostNamespaces}, without starting anything. */
  BadDayKeaHost(Testbed testbed, BadDay day, int number, SimulatedTime time) throws IOException {
    this.testbed = testbed;
    setup = day.setup();
    config = new BadDayKeaConfig(day, number);
    this.number = number;
    states = testbed.stateDirectory().resolve("kea" + number);
    kea = testbed.addKea(config.build(BadDay.PORTS));
    clock = kea.useClock(time);
    addFeeder(SOURCE, setup.usesHaHook());
  }

  SimulatedTime.HostClock clock() {
    return clock;
  }

  String address() {
    return KeaHostNamespaces.ipv6Address(number);
  }

  boolean isKeaRunning() {
    return kea.process().isAlive();
  }

  /** Starts Kea with all subnets, unless it is running. */
  void startKea() throws IOException {
    if (!isKeaRunning()) {
      saveConfig(BadDay.PORTS);
      kea.start();
    }
  }

  void killKea() {
    kea.process().kill();
  }

  void awaitHaState(String state) {
    BadDayRun.waitFor("HA state " + state)
        .until(() -> kea.command("ha-heartbeat").at("/arguments/state").asText(), state::equals);
  }

  void reclaimLeases() throws IOException {
    kea.reclaimExpiredLeases();
  }

  /** Makes the running Kea delegate prefixes of this length. It keeps its leases. */
  void reloadWithPrefixLength(int length) throws IOException {
    config.setPrefixLength(length);
    kea.reload(config.build(BadDay.PORTS));
    if (setup.usesHaHook()) {
      awaitHaState("passive-backup");
    }
  }

  /** Saves a configuration with the subnets of these ports. A running Kea does not load it. */
  void saveConfig(List<Integer> ports) throws IOException {
    kea.saveConfig(config.build(ports));
  }

  /** Returns the configuration, whose changes take effect when Kea starts. */
  BadDayKeaConfig config() {
    return config;
  }

  void deleteLeaseFile() throws IOException {
    Files.delete(leaseFile());
  }

  /** Replaces this host's lease file with a copy of another's, as rsync does. Kea must not run. */
  void copyLeaseFileFrom(BadDayKeaHost other) throws IOException {
    Path copy = Files.copy(other.leaseFile(), leaseFile().resolveSibling("incoming"));
    Files.move(copy, leaseFile(), StandardCopyOption.ATOMIC_MOVE);
  }

  /**
   * Restarts Kea with a copy of its lease file under another name. The running feeder follows only
   * if it can see that Kea has loaded the name. Waits until it has followed, or reports the old
   * file.
   */
  void renameLeaseFile() throws IOException {
    killKea();
    Path old = leaseFile();
    config.renameLeaseFile();
    Files.copy(old, leaseFile());
    isFeedersFileOutdated = true;
    startKea();
    awaitLog(
        feeders.get(0), "the new file", Pattern.compile("lease_file_moved|lease-file"), logStart);
  }

  /** Imports Kea's current lease file into the feeders' source, as an operator would. */
  void importLeaseFile() {
    RestartableProcess command =
        testbed.addFeeder(
            "import", List.of("kea-csv", leaseFile().toString(), "--source", SOURCE, "--yes"));
    kea.moveToHost(command);
    command.setEnvironment(clock.environment());
    command.start();
    assertThat(command.awaitExit(IMPORT_TIMEOUT)).as("the import's exit code").isZero();
  }

  private Path leaseFile() {
    return kea.leaseDirectory().resolve(config.leaseFileName());
  }

  void powerOff() {
    killFeeders();
    killKea();
  }

  /** Prepares a {@code kea-ha} or {@code kea-csv} feeder, without starting it. */
  void addFeeder(String source, boolean usesHaHook) throws IOException {
    Path state = Files.createDirectories(states.resolve(source));
    List<String> command = new ArrayList<>();
    if (usesHaHook) {
      boolean isPair = setup.serverCount() == 2;
      // The spare host of a single server uses the same name as the first host.
      String name = "kea" + (isPair ? number : 1);
      command.addAll(List.of("kea-ha", "--state", state.toString(), "--feeder", name));
      // The standby is first, because the order must not decide whose clock counts.
      for (int host : isPair ? List.of(2, 1) : List.of(number)) {
        command.addAll(List.of("--kea", HaRelationship.url(host)));
      }
    } else {
      command.addAll(List.of("kea-csv", "--follow", "--position", state + "/position"));
    }
    if (setup == BadDay.Setup.KEA_CSV_WITH_CONTROL_SOCKET) {
      command.addAll(List.of("--control-socket", kea.controlSocket().toString()));
    }
    command.addAll(List.of("--source", source, "--kea-config", kea.configFile().toString()));
    RestartableProcess feeder = testbed.addFeeder("feeder" + number + "-" + source, command);
    // The feeder finds the lease file at the path in Kea's configuration.
    String mounts = "mkdir -p /var/lib/kea && mount --bind \"$0\" /var/lib/kea && exec \"$@\"";
    feeder.wrap(List.of("unshare", "--mount", "sh", "-c", mounts, kea.leaseDirectory().toString()));
    kea.moveToHost(feeder);
    feeder.setEnvironment(clock.environment());
    feeder.setEnvironment(Map.of("XDG_STATE_HOME", state.toString()));
    feeders.add(feeder);
  }

  /** Permanently stops the feeders, and prepares one for another source. */
  void replaceFeeders(String source) throws IOException {
    killFeeders();
    feeders.clear();
    logStart = 0;
    addFeeder(source, setup.usesHaHook());
  }

  void startFeeders() {
    feeders.forEach(RestartableProcess::start);
    areFeedersStarted = true;
  }

  /** Starts each stopped feeder, and waits until it has resynced or found its name in use. */
  void startFeedersBesideAnotherHost() {
    for (RestartableProcess feeder : feeders) {
      if (!feeder.isAlive()) {
        int logLength = feeder.log().length();
        feeder.start();
        awaitLog(feeder, "the start", STARTED, logLength);
      }
    }
    areFeedersStarted = true;
  }

  /** Returns true if the feeder found its name free, or has taken it over and resynced. */
  boolean ownsFeederName() {
    feeders.get(0).requireAlive();
    String log = feeders.get(0).log().substring(logStart);
    int inUse = log.lastIndexOf(NAME_IN_USE);
    int takeover = log.lastIndexOf("event=feeder_takes_over");
    return inUse < 0 || (takeover > inUse && RESYNC_ENDED.matcher(log).find(takeover));
  }

  void killFeeders() {
    feeders.forEach(RestartableProcess::kill);
    logStart = feeders.get(0).log().length();
    areFeedersStarted = false;
    isFeedersFileOutdated = false;
  }

  /** Returns true if Kea runs and its feeders follow it. Fails if a feeder has exited by itself. */
  boolean isFeeding() {
    if (areFeedersStarted) {
      feeders.forEach(RestartableProcess::requireAlive);
    }
    return areFeedersStarted && !isFeedersFileOutdated && isKeaRunning();
  }

  void deleteFeederState() {
    SystemCommands.run(List.of("find", states.toString(), "-type", "f", "-delete"));
  }

  /**
   * Starts or reloads each feeder, and waits for its resync. A stopped feeder must have a reason to
   * resync at its start, such as a lost state or lease file.
   */
  void resync() {
    for (RestartableProcess feeder : feeders) {
      int logLength = feeder.log().length();
      if (feeder.isAlive()) {
        feeder.reload();
      }
      feeder.start();
      awaitLog(feeder, "a resync", RESYNC_ENDED, logLength);
    }
    areFeedersStarted = true;
  }

  private static void awaitLog(RestartableProcess feeder, String what, Pattern text, int offset) {
    BadDayRun.waitFor(what + " of " + feeder.name())
        .failFast(feeder::requireAlive)
        .until(() -> text.matcher(feeder.log()).find(offset));
  }
}
