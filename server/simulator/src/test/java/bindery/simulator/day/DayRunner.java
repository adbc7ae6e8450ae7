package bindery.simulator.day;

import bindery.base.DurableFiles;
import bindery.simulator.cluster.SimulatedNode;
import bindery.simulator.judge.DayScorer;
import bindery.simulator.judge.Promises;
import bindery.simulator.judge.Scores;
import bindery.simulator.judge.ServerComparison;
import bindery.simulator.judge.Story;
import bindery.simulator.time.EventLoop;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Plays one day in ticks of 30 s, and has it judged after each tick. Within a tick, the programs
 * first catch up with the clock. Then operators and machines act, then the clients, and then the
 * programs get some time to react. Several days can run in parallel, each on its own thread.
 */
public final class DayRunner {
  // The node must observe its feeders more often than every 5 s.
  private static final int OBSERVATION_MILLIS = 4_000;
  // Longer than the tailer's poll interval.
  private static final int REACTION_MILLIS = 250;
  // A feeder's start takes several polls of the cluster.
  private static final int SLOW_REACTIONS = 3;
  private static final int SLOW_REACTION_MILLIS = 2_600;

  private final Day day;
  private final EventLoop loop;
  private final SimulatedNode node;
  private final Promises promises = new Promises();
  private final Site site;
  private final DayScorer scorer;
  private final ServerComparison servers;
  private boolean hasKeaWritten;

  private DayRunner(Day day, Path directory, EventLoop loop, SimulatedNode node, Story story) {
    this.day = day;
    this.loop = loop;
    this.node = node;
    site = new Site(day, directory, loop, node, promises, story);
    scorer = new DayScorer(node, promises, day.isCalm(), day.maintenanceEnd(), story);
    servers =
        new ServerComparison(
            site.hostsServingWith(site.hosts().get(0)).stream().map(Host::kea).toList());
    site.hosts().forEach(host -> host.kea().onRow(row -> hasKeaWritten = true));
  }

  public static Scores run(Day day) {
    return run(day, new Story());
  }

  /** Plays a day in a temporary directory. An exception of the product counts as a crash. */
  public static Scores run(Day day, Story story) {
    try {
      Path directory = createDirectory();
      EventLoop loop = new EventLoop();
      story.begin(loop::seconds);
      try (SimulatedNode node = new SimulatedNode(loop, directory);
          loop) {
        return new DayRunner(day, directory, loop, node, story).play();
      } finally {
        DurableFiles.delete(directory);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot use a temporary directory", e);
    }
  }

  // On a disk, the store and the feeders would spend most of the day in fsync.
  private static Path createDirectory() throws IOException {
    Path memory = Path.of("/dev/shm");
    Path parent = Files.isWritable(memory) ? memory : Path.of(System.getProperty("java.io.tmpdir"));
    return Files.createTempDirectory(parent, "bindery-day-");
  }

  private Scores play() {
    try {
      site.story().addEvent(day.describe());
      for (Event event : day.events()) {
        if (event.kind().frequency() == Frequency.AT_START) {
          apply(event);
        } else if (!event.isOfClient()) {
          site.agenda().after(event.time(), () -> apply(event));
        }
      }
      site.start();
      if (day.isHaDay()) {
        node.onCommit(commit -> scorer.checkCommit(servers, commit, site.links()));
      }
      for (int now = 0; now <= day.seconds(); now += Day.TICK) {
        playTick(now);
      }
    } catch (RuntimeException e) {
      loop.reportFailure("the day", e);
    }
    loop.failures().stream().findFirst().ifPresent(scorer::countCrash);
    return scorer.scores();
  }

  private void apply(Event event) {
    site.story().addEvent(event.describe());
    event.kind().apply(site, event);
    switch (event.kind()) {
      case PARTITION, STOP_KEA -> servers.recordSeparation();
      case RELOAD -> servers.expectReconciliation();
      default -> {}
    }
  }

  private void playTick(int now) {
    catchUpWith(now);
    boolean hasOperated = site.agenda().runDue();
    site.exchangeHeartbeats();
    playClients(now);
    if (hasOperated || hasKeaWritten) {
      loop.runDue(loop.millis() + REACTION_MILLIS);
    }
    hasKeaWritten = false;
    for (int i = 0; hasOperated && i < SLOW_REACTIONS; i++) {
      node.runJobs();
      loop.runDue(loop.millis() + SLOW_REACTION_MILLIS);
    }
    site.hosts().forEach(Host::afterTick);
    node.runJobs();
    scorer.sample(site.links(), now, now == day.seconds());
    for (Event event : day.events()) {
      if (event.time() == now && event.kind() == EventKind.COMPARE) {
        scorer.compare(servers, site.links(), now, day.has(EventKind.SHIFT_CLOCK));
      } else if (event.time() == now && event.kind() == EventKind.CHECK_OLD_COPIES) {
        scorer.checkOldCopies(servers, site.host(event).kea());
      }
    }
  }

  private void catchUpWith(int now) {
    long tickMillis = now * 1_000L;
    long firstMillis = tickMillis - (Day.TICK - 1) * 1_000L;
    for (long time = firstMillis; now > 0 && time < tickMillis; time += OBSERVATION_MILLIS) {
      loop.skipTo(time);
      site.agenda().moveTo((int) (time / 1_000));
      if (site.clients().askIfLooping()) {
        loop.runDue(time);
      }
      node.observeFeeders();
    }
    loop.skipTo(tickMillis);
    site.agenda().moveTo(now);
    site.hosts().forEach(host -> host.feeder().beforeTick());
    loop.runDue(tickMillis);
  }

  private void playClients(int now) {
    for (Event event : day.events()) {
      if (event.time() == now && event.isOfClient()) {
        apply(event);
      }
    }
    site.clients().askIfDue();
    for (Host host : site.hosts()) {
      hasKeaWritten |= host.runKeaTimers();
    }
  }
}
