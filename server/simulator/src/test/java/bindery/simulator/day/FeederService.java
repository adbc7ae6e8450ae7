package bindery.simulator.day;

import bindery.feeder.FeederEnvironment;
import bindery.simulator.cluster.NodeChannel;
import bindery.simulator.kea.HaUpdate;
import bindery.simulator.time.Program;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32;

/**
 * Starts, stops and reloads the feeder of one host. Like systemd, it restarts a feeder that has
 * exited by itself.
 */
final class FeederService {
  private final Host host;
  private final Site site;
  private final Optional<String> name;
  // After a loss of power, the node notices only in the next beat.
  private final List<NodeChannel> deadChannels = new ArrayList<>();
  private Optional<FeederProcess> last = Optional.empty();
  private boolean isEnabled;
  private boolean isCutOff;
  private boolean isCrashing;

  private record FeederProcess(Feeder feeder, Program program, NodeChannel channel) {}

  FeederService(Host host, Site site) {
    this.host = host;
    this.site = site;
    name = site.day().setup().feederOn(host.name());
  }

  private Optional<FeederProcess> running() {
    return last.filter(process -> !process.program().isDead());
  }

  /** Returns the name that the node offers this feeder as a guest, without asking the node. */
  String guestName() {
    CRC32 checksum = new CRC32();
    checksum.update(
        (name.orElseThrow() + " " + host.name() + " " + installation())
            .getBytes(StandardCharsets.UTF_8));
    return "%s.guest-%08x".formatted(name.orElseThrow(), checksum.getValue());
  }

  private long installation() {
    return host.name().hashCode();
  }

  /** Starts the feeder, unless it is running or the host has none. */
  void start() {
    isEnabled = true;
    if (name.isEmpty() || running().isPresent()) {
      return;
    }
    Program program = site.loop().newProgram("the feeder on host " + host.name(), host.clock());
    NodeChannel channel = new NodeChannel(site.node(), program, host.name(), () -> isCutOff);
    FeederEnvironment environment =
        new FeederEnvironment(program, host.variables(), path -> installation(), site::nextRandom);
    // The queue takes one update from every customer, but not three.
    int queuedMax = 2 * site.day().customers();
    Feeder feeder =
        site.day().setup().usesHa()
            ? new HaFeeder(
                name.get(),
                host,
                site.serversKnownTo(host),
                queuedMax,
                channel.asServerList(),
                environment)
            : new CsvFeeder(name.get(), host, channel.asServerList(), environment, site.story());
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

  /** Stops the feeder. If it would have to wait for the cluster, it is killed. */
  void stop() {
    running()
        .ifPresent(
            process -> {
              process.feeder().stop();
              site.loop().runDue(site.loop().millis());
            });
    kill();
  }

  private void kill() {
    isEnabled = false;
    last.ifPresent(process -> process.program().kill());
    breakStreams();
  }

  void powerOff() {
    isEnabled = false;
    last.ifPresent(
        process -> {
          process.program().kill();
          deadChannels.add(process.channel());
        });
  }

  void reload() {
    running().ifPresent(process -> process.feeder().reload());
  }

  void breakStreams() {
    isCrashing = false;
    last.ifPresent(process -> process.channel().breakStreams());
  }

  private void restartAfter(int seconds, Runnable end) {
    if (running().isPresent()) {
      site.agenda().after(seconds, "The feeder starts on host " + host.name(), this::start);
      end.run();
    }
  }

  void stopFor(int seconds) {
    restartAfter(seconds, this::stop);
  }

  void killFor(int seconds) {
    restartAfter(seconds, this::kill);
  }

  void powerOffFor(int seconds) {
    restartAfter(seconds, this::powerOff);
  }

  void cutOffFor(int seconds) {
    isCutOff = true;
    breakStreams();
    site.agenda()
        .after(
            seconds,
            "Host " + host.name() + " can reach the cluster again",
            () -> isCutOff = false);
  }

  /**
   * Reloads the feeder, and stalls its resync after this many items, until {@link #breakStreams}.
   */
  void reloadAndStall(int items) {
    isCrashing = true;
    running().ifPresent(process -> process.channel().stallResyncAfter(items));
    reload();
  }

  /** Offers an update of Kea, and returns whether a feeder has received it and can pass it on. */
  boolean receive(HaUpdate update) {
    return running().filter(process -> process.feeder().receive(update)).isPresent()
        && isConnected();
  }

  /** Returns whether a feeder is running, and can reach both Kea's leases and the cluster. */
  boolean isConnected() {
    return !isCrashing
        && running()
            .filter(process -> process.channel().isUp() && process.feeder().seesKea())
            .isPresent();
  }

  void beforeBeat() {
    deadChannels.forEach(NodeChannel::breakStreams);
    deadChannels.clear();
    if (isEnabled) {
      start();
    }
  }
}
