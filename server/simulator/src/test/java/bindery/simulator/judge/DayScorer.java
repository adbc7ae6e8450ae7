package bindery.simulator.judge;

import bindery.admin.health.SourceWarning;
import bindery.simulator.cluster.Commit;
import bindery.simulator.cluster.SimulatedNode;
import bindery.simulator.kea.KeaModel;
import bindery.simulator.kea.Lease;
import bindery.simulator.world.Judge;
import bindery.store.StoreView;
import bindery.store.tool.StoreVerifier;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;

/** Samples the node's warnings, routes and history during a day, and sums up the {@link Score}s. */
public final class DayScorer {
  /** The time between two samples, in seconds. */
  public static final int SAMPLE_SECONDS = 30;

  private static final int HISTORY_INTERVAL_SECONDS = 900;

  private final SimulatedNode node;
  private final boolean isCalm;
  private final OptionalInt maintenanceEnd;
  private final Story story;
  private final ScoreCounter counter;
  private final RouteScorer routes;
  private final HistoryScorer history;
  private Set<String> warnings = Set.of();

  /**
   * Creates the scorer of one day.
   *
   * @param isCalm whether nothing happens that justifies a warning
   * @param maintenanceEnd the second from which no warning may say that routes or leases are
   *     missing
   */
  public DayScorer(
      SimulatedNode node,
      Promises promises,
      boolean isCalm,
      OptionalInt maintenanceEnd,
      Story story) {
    this.maintenanceEnd = maintenanceEnd;
    this.node = node;
    this.isCalm = isCalm;
    this.story = story;
    counter = new ScoreCounter(story);
    routes = new RouteScorer(node, promises, counter);
    history = new HistoryScorer(promises, counter);
  }

  /** Takes a sample of the links from 1 to {@code links}. A node that is down is not judged. */
  public void sample(int links, int now, boolean isEndOfDay) {
    if (!node.isUp()) {
      return;
    }
    List<SourceWarning> current = node.warnings();
    describeChanges(current);
    if (isCalm && !current.isEmpty()) {
      counter.count(
          Score.NOISE, ScoreCounter.WHOLE_SOURCE, () -> "The day is calm, but has a warning");
    }
    boolean isWarned = current.stream().anyMatch(SourceWarning::canCostRoutes);
    if (now >= maintenanceEnd.orElse(Integer.MAX_VALUE) && (isWarned || node.warnsInLookups())) {
      counter.count(
          Score.NOISE, ScoreCounter.WHOLE_SOURCE, () -> "The job has ended, but a warning stays");
    }
    boolean isComplete = true;
    for (int link = 1; link <= links; link++) {
      isComplete &= routes.score(link, isWarned, now);
    }
    if (isWarned && isComplete) {
      var unused = counter.count(Score.NEEDLESS_WARNING, ScoreCounter.WHOLE_SOURCE);
    }
    if (isEndOfDay || now % HISTORY_INTERVAL_SECONDS == 0) {
      try (StoreView view = node.view()) {
        history.score(view, now, isEndOfDay);
      }
    }
  }

  private void describeChanges(List<SourceWarning> current) {
    Set<String> names = new TreeSet<>();
    for (SourceWarning warning : current) {
      String name = warning.kind().label();
      if (names.add(name) && !warnings.contains(name)) {
        story.addReaction("bindery health warns: " + warning.cause() + " (" + name + ")");
      }
    }
    warnings.stream()
        .filter(name -> !names.contains(name))
        .forEach(name -> story.addReaction("The warning " + name + " ends"));
    warnings = names;
  }

  /** Checks that a log entry has undone no lease of the servers, and has refused nothing. */
  public void checkCommit(ServerComparison servers, Commit commit, int links) {
    countUnrepaired(servers.checkCommit(commit, routes.queryWithStoredVersions(links)));
  }

  /**
   * Checks that the answers equal the servers' leases, with no open gap and an intact store.
   *
   * @param hadWrongClock whether the lifetimes in the answers may still make up for a clock
   */
  public void compare(ServerComparison servers, int links, int now, boolean hadWrongClock) {
    if (!node.isUp()) {
      return;
    }
    List<String> faults = new ArrayList<>();
    Judge answer = hadWrongClock ? routes.queryWithStoredVersions(links) : routes.query(links, now);
    for (int prefix = Lease.PREFIXES_PER_LINK; Lease.linkOf(prefix) <= links; prefix++) {
      servers.compare(prefix, answer).ifPresent(faults::add);
    }
    servers.checkReconciled().ifPresent(faults::add);
    node.warnings().stream()
        .filter(it -> it.kind().label().equals("gap"))
        .forEach(it -> faults.add(it.cause()));
    try (StoreView view = node.view()) {
      faults.addAll(StoreVerifier.verify(view).errors());
    }
    countUnrepaired(faults);
  }

  /** Checks that a server's restart after {@link #compare} has restored none of its old copies. */
  public void checkOldCopies(ServerComparison servers, KeaModel restarted) {
    List<String> faults = new ArrayList<>(servers.findRestored(restarted));
    servers.checkReconciled().ifPresent(faults::add);
    countUnrepaired(faults);
  }

  private void countUnrepaired(List<String> faults) {
    if (!faults.isEmpty()) {
      counter.countFault(Score.UNREPAIRED, String.join(". ", faults));
    }
  }

  public void countCrash(String description) {
    counter.countFault(Score.CRASH, description);
  }

  public Scores scores() {
    return counter.toScores(history.askedSamples());
  }
}
