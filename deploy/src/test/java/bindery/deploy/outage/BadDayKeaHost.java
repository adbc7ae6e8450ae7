package bindery.deploy.outage;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.kea.KeaHostNamespaces;
import bindery.deploy.testbed.kea.KeaProcess;
import bindery.deploy.testbed.kea.KeaTestbed;
import bindery.deploy.testbed.kea.KeaVersion;
import bindery.deploy.testbed.process.FakeTimeClock;
import bindery.deploy.testbed.process.RestartableProcess;
import bindery.deploy.testbed.process.SimulatedTime;
import bindery.deploy.testbed.process.SystemCommands;
import bindery.deploy.testbed.router.BootedRouter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Runs one Kea server and its feeders, which share a network namespace, Kea's directories and a
 * wall clock.
 */
final class BadDayKeaHost {
  private static final Pattern RESYNC_ENDED = Pattern.compile("resynced|event=kea_reconciled");

  private final PackagedProgram program;
  private final BadDay.Setup setup;
  private final int number;
  private final Path home;
  private final SimulatedTime.HostClock clock;
  private final KeaProcess kea;
  private final List<RestartableProcess> feeders = new ArrayList<>();
  private final BadDayKeaConfig config;
  private boolean areFeedersStarted;

  /** Prepares the host with this number in {@link KeaHostNamespaces}, without starting anything. */
  BadDayKeaHost(PackagedProgram program, Path directory, BadDay day, int number, SimulatedTime time)
      throws IOException {
    this.program = program;
    setup = day.setup();
    config = new BadDayKeaConfig(day, number);
    this.number = number;
    home = directory.resolve("kea" + number);
    // Kea runs in a chroot, where this directory is /etc/kea.
    Path etc = Files.createDirectories(home.resolve("etc"), KeaProcess.PRIVATE_PERMISSIONS);
    Files.copy(FakeTimeClock.library("libfaketimeMT.so.1"), etc.resolve("libfaketime.so"));
    clock = time.newClock(etc.resolve("clock"));
    Map<String, String> environment = clock.environment();
    environment.put("LD_PRELOAD", "/etc/kea/libfaketime.so");
    environment.put("FAKETIME_TIMESTAMP_FILE", "/etc/kea/clock");
    kea = KeaProcess.onHost(number, KeaVersion.SID, "", home, environment);
    addFeeder("kea", setup.usesHaHook());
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
      saveConfig(BootedRouter.PORTS);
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

  /** Makes a running Kea reclaim its expired leases, unless its clock is wrong. */
  void reclaimLeases() throws IOException {
    if (isKeaRunning() && clock.isRight()) {
      assertThat(kea.command("leases-reclaim", "{ \"remove\": false }").get("result").asInt())
          .isZero();
    }
  }

  /** Saves a configuration with the subnets of these ports. A running Kea does not load it. */
  void saveConfig(List<Integer> ports) throws IOException {
    Path next = home.resolve("etc/next.conf");
    Files.writeString(next, config.build(ports));
    Files.move(next, home.resolve("etc/kea-dhcp6.conf"), StandardCopyOption.ATOMIC_MOVE);
  }

  /** Returns the configuration, whose changes take effect when Kea starts. */
  BadDayKeaConfig config() {
    return config;
  }

  void deleteLeaseFile() throws IOException {
    Files.delete(home.resolve("var-lib/kea-leases6.csv"));
  }

  void powerOff() {
    killFeeders();
    killKea();
  }

  /** Prepares a {@code kea-ha} or {@code kea-csv} feeder, without starting it. */
  void addFeeder(String source, boolean usesHaHook) throws IOException {
    Path state = Files.createDirectories(home.resolve("state").resolve(source));
    String mounts =
        "mkdir -p /var/lib/kea && mount --bind \"$0/var-lib\" /var/lib/kea && exec \"$@\"";
    List<String> command =
        new ArrayList<>(List.of("unshare", "--mount", "sh", "-c", mounts, home.toString()));
    command.addAll(program.commandLine("feed"));
    if (usesHaHook) {
      command.addAll(List.of("kea-ha", "--state", state.toString(), "--feeder", "kea" + number));
      // The standby is first, because the order must not decide whose clock counts.
      for (int host = setup.serverCount(); host > 0; host--) {
        command.addAll(List.of("--kea", BadDayKeaConfig.url(host)));
      }
    } else {
      command.addAll(List.of("kea-csv", "--follow", "--position", state + "/position"));
    }
    if (setup == BadDay.Setup.KEA_CSV_WITH_CONTROL_SOCKET) {
      command.addAll(List.of("--control-socket", home + "/run/control"));
    }
    command.addAll(List.of("--source", source, "--kea-config", home + "/etc/kea-dhcp6.conf"));
    command.addAll(KeaTestbed.serverOptions(KeaHostNamespaces.NODES_ADDRESS));
    Map<String, String> environment = clock.environment();
    environment.put("XDG_STATE_HOME", state.toString());
    String name = "feeder-" + source;
    feeders.add(
        new RestartableProcess(
            name,
            KeaHostNamespaces.commandOn(number, command),
            environment,
            home.resolve(name + ".log")));
  }

  /** Permanently stops the feeders, and prepares one for another source. */
  void replaceFeeders(String source) throws IOException {
    killFeeders();
    feeders.clear();
    addFeeder(source, setup.usesHaHook());
  }

  void startFeeders() {
    feeders.forEach(RestartableProcess::start);
    areFeedersStarted = true;
  }

  void killFeeders() {
    feeders.forEach(RestartableProcess::kill);
    areFeedersStarted = false;
  }

  /** Returns true if Kea and its feeders run. Fails if a feeder has exited by itself. */
  boolean isFeeding() {
    if (areFeedersStarted) {
      feeders.forEach(RestartableProcess::requireAlive);
    }
    return areFeedersStarted && isKeaRunning();
  }

  void deleteFeederState() {
    SystemCommands.run(List.of("find", home + "/state", "-type", "f", "-delete"));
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
      BadDayRun.waitFor("a resync of " + feeder.name())
          .failFast(feeder::requireAlive)
          .until(() -> RESYNC_ENDED.matcher(feeder.log()).find(logLength));
    }
    areFeedersStarted = true;
  }
}
