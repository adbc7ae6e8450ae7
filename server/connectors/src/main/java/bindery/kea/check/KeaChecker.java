package bindery.kea.check;

import bindery.kea.config.Cooldown;
import bindery.kea.config.KeaConfig;
import bindery.kea.config.KeaConfigMonitor;
import bindery.kea.config.KeaConfigState;
import bindery.kea.config.KeaRequirement;
import bindery.v1.Finding;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Checks a Kea server against each {@link KeaRequirement} of a feeder. Not thread-safe. */
public final class KeaChecker {
  // The socket is also gone while Kea starts or restarts.
  private static final Duration SOCKET_GRACE = Duration.ofSeconds(30);
  // With the delay of MissedGrantDetector, missed-grants fails 15 to 45 s after a grant.
  private static final Duration GRANTS_INTERVAL = Duration.ofSeconds(30);

  private static final Set<KeaRequirement> LEASE_FILE_REQUIREMENTS =
      Set.of(KeaRequirement.LEASE_FILE, KeaRequirement.MEMFILE, KeaRequirement.MISSED_GRANTS);

  private final KeaConfigMonitor monitor;
  private final FeederChecks feeder;
  private final Set<KeaRequirement> accepted;
  private final PendingFixes pendingFixes;
  private final MissedGrantDetector grants = new MissedGrantDetector();
  private final LongSupplier nanoClock;
  private final Cooldown socketGrace;
  private final Cooldown nextGrantCount;
  private Optional<KeaConfig> lastConfig = Optional.empty();
  private String lastActivity = "";
  private volatile boolean isLeaseFileConfirmed;
  private final List<Supplier<Map<KeaRequirement, String>>> otherProblems = new ArrayList<>();
  private Optional<StoppedKeaDetector> stopDetector = Optional.empty();

  /**
   * Creates the checker of a running feeder.
   *
   * @param stateFile keeps the findings that lose leases across restarts of the feeder
   */
  public KeaChecker(
      KeaConfigMonitor monitor,
      FeederChecks feeder,
      Set<KeaRequirement> accepted,
      Optional<Path> stateFile,
      LongSupplier nanoClock) {
    this.monitor = monitor;
    this.feeder = feeder;
    this.accepted = Set.copyOf(accepted);
    this.nanoClock = nanoClock;
    pendingFixes = new PendingFixes(monitor, stateFile);
    nextGrantCount = new Cooldown(nanoClock);
    socketGrace = new Cooldown(nanoClock);
    socketGrace.start(SOCKET_GRACE);
  }

  /** Returns the findings about one reading of the configuration that are not accepted. */
  public static List<Finding> checkOnce(
      KeaConfigState state, FeederChecks feeder, Set<KeaRequirement> accepted) {
    return toFindings(findProblems(state, feeder), accepted);
  }

  /** Also reports these problems, such as those of the links. Call it before the first check. */
  public void includeProblems(Supplier<Map<KeaRequirement, String>> problems) {
    otherProblems.add(problems);
  }

  /** Adds a note while this detector finds that Kea has stopped. Call it before the first check. */
  public void detectStopWith(StoppedKeaDetector detector) {
    stopDetector = Optional.of(detector);
  }

  /** Returns the findings that the operator has not accepted. May block for Kea's responses. */
  public List<Finding> check() throws InterruptedException {
    KeaConfigState state = monitor.poll();
    String activity = feeder.activityToken();
    Map<KeaRequirement, String> problems = findProblems(state, feeder);
    pendingFixes.update(state, activity, accepted, problems);
    if (!problems.containsKey(KeaRequirement.CONTROL_SOCKET)) {
      socketGrace.start(SOCKET_GRACE);
    } else if (!socketGrace.isOver()) {
      problems.remove(KeaRequirement.CONTROL_SOCKET);
    }
    if (!accepted.contains(KeaRequirement.MISSED_GRANTS) && missesGrants(state, activity)) {
      problems.put(
          KeaRequirement.MISSED_GRANTS,
          "Kea's statistics show new leases, but no update has reached the feeder");
    }
    if (stopDetector.isPresent() && stopDetector.get().hasStopped()) {
      problems.put(KeaRequirement.KEA_RUNNING, "Kea's host no longer listens on UDP port 547");
    }
    otherProblems.forEach(others -> problems.putAll(others.get()));
    isLeaseFileConfirmed =
        state.serverFailure().isEmpty()
            && state.config().filter(KeaConfig::isFromServer).isPresent()
            && LEASE_FILE_REQUIREMENTS.stream().noneMatch(problems::containsKey);
    List<Finding> findings = toFindings(problems, accepted);
    boolean isPartnerUnfed =
        problems.containsKey(KeaRequirement.HA_PARTNER)
            && !accepted.contains(KeaRequirement.HA_PARTNER);
    return isPartnerUnfed && monitor.hasGivenSocket()
        ? findings.stream().map(KeaChecker::assumeFailover).toList()
        : findings;
  }

  // If a server of a pair does not respond, its partner probably serves the clients.
  private static Finding assumeFailover(Finding finding) {
    return finding.getName().equals(KeaRequirement.CONTROL_SOCKET.label())
        ? finding.toBuilder().setHidesLeases(true).setMissesUpdates(true).build()
        : finding;
  }

  /**
   * Returns whether the running Kea wrote the feeder's lease file at the last check. A
   * configuration file does not show that, because its server may have stopped. Thread-safe.
   */
  public boolean isLeaseFileConfirmed() {
    return isLeaseFileConfirmed;
  }

  // Kea logs each command, and its counters add nothing while updates arrive.
  private boolean missesGrants(KeaConfigState state, String activity) {
    boolean isDue =
        !state.config().equals(lastConfig)
            || (activity.equals(lastActivity) && nextGrantCount.isOver());
    lastConfig = state.config();
    lastActivity = activity;
    if (!isDue) {
      return grants.isOverdue(activity, nanoClock.getAsLong());
    }
    nextGrantCount.start(GRANTS_INTERVAL);
    return grants.update(activity, monitor.countGrants(), nanoClock.getAsLong());
  }

  private static Map<KeaRequirement, String> findProblems(
      KeaConfigState state, FeederChecks feeder) {
    Map<KeaRequirement, String> problems = new EnumMap<>(KeaRequirement.class);
    problems.putAll(state.problems());
    state
        .settings()
        .ifPresent(
            settings -> {
              settings.check(problems);
              feeder.check(settings, problems);
            });
    return problems;
  }

  private static List<Finding> toFindings(
      Map<KeaRequirement, String> problems, Set<KeaRequirement> accepted) {
    return problems.entrySet().stream()
        .filter(problem -> !accepted.contains(problem.getKey()))
        .map(problem -> problem.getKey().violatedBy(problem.getValue()))
        .toList();
  }
}
