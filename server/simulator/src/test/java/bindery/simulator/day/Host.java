package bindery.simulator.day;

import bindery.feeder.FeederEnvironment;
import bindery.simulator.cluster.NodeChannel;
import bindery.simulator.judge.Promises;
import bindery.simulator.kea.Disk;
import bindery.simulator.kea.KeaModel;
import bindery.simulator.kea.KeaSettings;
import bindery.simulator.kea.Lease;
import bindery.simulator.time.EventLoop;
import bindery.simulator.time.Program;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Holds a model of Kea and a real feeder, with their disk and their clock. Like systemd, it
 * restarts a feeder that has exited by itself.
 */
final class Host {
  private static final long NEVER = Long.MAX_VALUE;

  private final String name;
  private final Site site;
  private final EventLoop loop;
  private final InstantSource clock;
  private final Disk disk;
  private final KeaModel kea;
  // The rows that no running feeder could send to the cluster yet.
  private final List<Lease> unread = new ArrayList<>();
  // After a loss of power, the node notices only in the next beat.
  private final List<NodeChannel> deadChannels = new ArrayList<>();
  private @Nullable FeederProcess process;
  private boolean isFeederEnabled;
  private boolean isCutOff;
  private long secondsAhead;
  private long connectedSinceMillis = NEVER;

  private record FeederProcess(Feeder feeder, Program program, NodeChannel channel) {}

  Host(String name, Site site, KeaSettings settings) {
    this.name = name;
    this.site = site;
    loop = site.loop();
    clock = loop.clock(() -> secondsAhead);
    disk = new Disk(site.directory().resolve(name), clock);
    kea = new KeaModel(settings, disk, clock, loop::millis);
    kea.onRow(unread::add);
  }

  String name() {
    return name;
  }

  KeaModel kea() {
    return kea;
  }

  Optional<KeaModel> runningKea() {
    return Optional.of(kea).filter(KeaModel::isRunning);
  }

  private Optional<FeederProcess> runningFeeder() {
    return Optional.ofNullable(process).filter(each -> !each.program().isDead());
  }

  /** Returns the number with which this host's feeder identifies itself across restarts. */
  long installation() {
    return name.hashCode();
  }

  // The feeder's service

  /** Starts the feeder, unless it is running. */
  void startFeeder() {
    isFeederEnabled = true;
    if (runningFeeder().isPresent()) {
      return;
    }
    Program program = loop.newProgram("the feeder on host " + name, clock);
    NodeChannel channel = new NodeChannel(site.node(), program, name, () -> isCutOff);
    FeederEnvironment environment =
        new FeederEnvironment(program, kea.variables(), path -> installation(), site::nextRandom);
    Feeder feeder =
        new CsvFeeder(kea, disk.directory("feeder"), channel.asServerList(), environment);
    process = new FeederProcess(feeder, program, channel);
    program.newThread("main", () -> run(feeder, program)).start();
  }

  private void run(Feeder feeder, Program program) {
    try {
      feeder.run();
    } catch (Exception e) {
      loop.reportFailure("the feeder on host " + name, e);
    } finally {
      program.kill();
    }
  }

  void stopFeeder() {
    runningFeeder()
        .ifPresent(
            running -> {
              running.feeder().stop();
              loop.runDue(loop.millis());
            });
    killFeeder();
  }

  private void killFeeder() {
    isFeederEnabled = false;
    if (process != null) {
      process.program().kill();
      process.channel().breakStreams();
    }
  }

  void reloadFeeder() {
    runningFeeder().ifPresent(running -> running.feeder().reload());
  }

  void breakStreams() {
    if (process != null) {
      process.channel().breakStreams();
    }
  }

  // Failures. What was running starts again after the time.

  void stopKeaFor(int seconds) {
    if (kea.isRunning()) {
      kea.stop();
      site.agenda().after(seconds, kea::start);
    }
  }

  private void restartFeederAfter(int seconds, Runnable end) {
    if (runningFeeder().isPresent()) {
      site.agenda().after(seconds, this::startFeeder);
      end.run();
    }
  }

  void stopFeederFor(int seconds) {
    restartFeederAfter(seconds, this::stopFeeder);
  }

  void killFeederFor(int seconds) {
    restartFeederAfter(seconds, this::killFeeder);
  }

  void powerOffFor(int seconds) {
    stopKeaFor(seconds);
    restartFeederAfter(seconds, this::powerOff);
  }

  void powerOff() {
    kea.stop();
    isFeederEnabled = false;
    if (process != null) {
      process.program().kill();
      deadChannels.add(process.channel());
    }
  }

  void cutOffFor(int seconds) {
    isCutOff = true;
    breakStreams();
    site.agenda().after(seconds, () -> isCutOff = false);
  }

  void setClock(long ahead) {
    secondsAhead = ahead;
  }

  void shiftClockFor(int ahead, int seconds) {
    setClock(ahead);
    site.agenda().after(seconds, () -> setClock(0));
  }

  void loseLeaseFile() {
    stopKeaFor(0);
    replaceDisk(kea::deleteLeaseFiles);
  }

  /** Runs an action that replaces the lease files. Their unread rows are then lost. */
  void replaceDisk(Runnable action) {
    action.run();
    unread.clear();
  }

  // Each beat

  void beforeBeat() {
    deadChannels.forEach(NodeChannel::breakStreams);
    deadChannels.clear();
    if (isFeederEnabled) {
      startFeeder();
    }
  }

  /** Takes the rows for readable once the feeder has been able to reach the node for a beat. */
  void afterBeat(Promises promises) {
    boolean isConnected = runningFeeder().filter(running -> running.channel().isUp()).isPresent();
    connectedSinceMillis = isConnected ? Math.min(connectedSinceMillis, loop.millis()) : NEVER;
    if (loop.millis() - connectedSinceMillis >= (Day.BEAT - 1) * 1_000L) {
      unread.forEach(row -> promises.markReadable(row, loop.seconds()));
      unread.clear();
    }
  }
}
