package bindery.simulator.day;

import bindery.feeder.FeederEnvironment;
import bindery.kea.ha.options.TrackingLimits;
import bindery.simulator.cluster.NodeChannel;
import bindery.simulator.kea.HaUpdate;
import bindery.simulator.time.Program;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32;

/**
 * Starts, stops and reloads the feeder of one host. Like systemd, it restarts a feeder that has
 * exited by itself. What it reports to the judge depends only on the events, and not on what the
 * feeder does.
 */
final class FeederService {
  // On a smaller site, the queue of conflicts is so short that it can overflow.
  private static final int FEW_CUSTOMERS = 8;

  private final Host host;
  private final Site site;
  private final Optional<String> name;
  private final Outage failure;
  private final Outage cutOff;
  // After a loss of power, the node notices only in the next tick.
  private final List<NodeChannel> deadChannels = new ArrayList<>();
  private Optional<FeederProcess> last = Optional.empty();
  private Optional<Start> lastStart = Optional.empty(); // empty while the feeder should be down
  private boolean isEnabled;
  private boolean isStalling;

  private record FeederProcess(Feeder feeder, Program program, NodeChannel channel) {}

  private record Start(int time, Path leaseFile) {}

  FeederService(Host host, Site site) {
    this.host = host;
    this.site = site;
    name = site.day().setup().feederOn(host.name());
    failure = new Outage(site.agenda(), this::startIfDue);
    cutOff =
        new Outage(
            site.agenda(),
            () -> site.story().addEvent("Host " + host.name() + " can reach the cluster again"));
  }

  /** Returns the name that the node offers this feeder as a guest, without asking the node. */
  String guestName() {
    CRC32 checksum = new CRC32();
    checksum.update(
        (name.orElseThrow() + " " + host.name() + " " + host.machineId())
            .getBytes(StandardCharsets.UTF_8));
    return "%s.guest-%08x".formatted(name.orElseThrow(), checksum.getValue());
  }

  /** Returns the name that stands for this feeder's host after another one has taken over. */
  String formerOwnerName() {
    return name.orElseThrow() + ".former-owner";
  }

  // Starting

  /** Enables the feeder, if the host has one, and repairs whatever keeps it down. */
  void enable() {
    isEnabled = name.isPresent();
    host.powerOn();
    failure.end();
    startIfDue();
  }

  boolean shouldRun() {
    return lastStart.isPresent();
  }

  void startIfDue() {
    if (isEnabled && host.hasPower() && !failure.isActive() && !shouldRun()) {
      site.story().addEvent("The feeder starts on host " + host.name());
      lastStart = Optional.of(new Start(site.agenda().now(), host.kea().leaseFile()));
      startProcess();
    }
  }

  void beforeTick() {
    deadChannels.forEach(NodeChannel::breakStreams);
    deadChannels.clear();
    if (shouldRun() && running().isEmpty()) {
      startProcess();
    }
  }

  private Optional<FeederProcess> running() {
    return last.filter(process -> !process.program().isDead());
  }

  private void startProcess() {
    Program program = site.loop().newProgram("the feeder on host " + host.name(), host.clock());
    NodeChannel channel = new NodeChannel(site.node(), program, host.name(), cutOff::isActive);
    FeederEnvironment environment =
        new FeederEnvironment(
            program,
            host.variables(),
            path -> host.machineId(),
            host.machineId(),
            site::nextRandom);
    // The queue takes one update from every customer, but not three.
    int customers = site.day().customers();
    int conflictsMax =
        customers < FEW_CUSTOMERS ? customers / 2 : TrackingLimits.DEFAULT.conflicts();
    TrackingLimits limits = new TrackingLimits(conflictsMax, 2 * customers);
    Feeder feeder =
        site.day().setup().usesHa()
            ? new HaFeeder(
                name.orElseThrow(),
                host,
                site.serversKnownTo(host, program),
                site::checkResponse,
                limits,
                channel.asServerList(),
                environment)
            : new CsvFeeder(
                name.orElseThrow(), host, channel.asServerList(), environment, site.story());
    last = Optional.of(new FeederProcess(feeder, program, channel));
    program.newThread("main", () -> run(feeder, program)).start();
  }

  private void run(Feeder feeder, Program program) {
    try {
      feeder.run();
    } catch (Exception e) {
      site.loop().reportFailure("the feeder on host " + host.name(), e);
    } finally {
      program.kill();
    }
  }

  // Stopping

  void disable() {
    isEnabled = false;
    stop();
  }

  void stopFor(int seconds) {
    stop();
    stayDownFor(seconds);
  }

  void killFor(int seconds) {
    kill();
    stayDownFor(seconds);
  }

  private void stayDownFor(int seconds) {
    if (!isEnabled) {
      site.story().addNoEffect("no feeder is in use on that host");
    }
    failure.lastFor(seconds);
  }

  // A feeder that would have to wait for the cluster is killed.
  private void stop() {
    running()
        .ifPresent(
            process -> {
              process.feeder().stop();
              site.loop().runDue(site.loop().millis());
            });
    kill();
  }

  private void kill() {
    lastStart = Optional.empty();
    last.ifPresent(process -> process.program().kill());
    breakStreams();
  }

  void onPowerLost() {
    lastStart = Optional.empty();
    last.ifPresent(
        process -> {
          process.program().kill();
          deadChannels.add(process.channel());
        });
  }

  // While it runs

  void reload() {
    if (!shouldRun()) {
      site.story().addNoEffect("that feeder is not running");
    }
    running().ifPresent(process -> process.feeder().reload());
  }

  /**
   * Reloads the feeder, and stalls its resync after this many items, until {@link #breakStreams}.
   */
  void reloadAndStall(int items) {
    isStalling = true;
    running().ifPresent(process -> process.channel().stallResyncAfter(items));
    reload();
  }

  void cutOffFor(int seconds) {
    cutOff.lastFor(seconds);
    breakStreams();
  }

  void breakStreams() {
    isStalling = false;
    last.ifPresent(process -> process.channel().breakStreams());
  }

  /** Offers an update of Kea, and returns whether a feeder should be able to pass it on. */
  boolean receive(HaUpdate update) {
    running().ifPresent(process -> process.feeder().receive(update));
    return isConnected() && lastStart.orElseThrow().time() < site.agenda().now();
  }

  /**
   * Returns whether a feeder should be running, and can reach both Kea's leases and the cluster. A
   * feeder of the baseline reads a moved lease file only after its restart, so the leases until
   * then count as unfed if they are missing.
   */
  boolean isConnected() {
    return lastStart.filter(start -> start.leaseFile().equals(host.kea().leaseFile())).isPresent()
        && !isStalling
        && !cutOff.isActive()
        && site.node().isUp();
  }
}
