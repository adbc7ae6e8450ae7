package bindery.kea.check;

import bindery.base.VisibleText;
import bindery.feeder.StateFile;
import bindery.kea.config.KeaConfigMonitor;
import bindery.kea.config.KeaConfigState;
import bindery.kea.config.KeaRequirement;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a finding that loses leases after Kea's file is corrected, until there is evidence that Kea
 * runs the fix: the running server's configuration, a later start or reload, or an update where
 * none could arrive before. A state file keeps the findings across restarts. Not thread-safe.
 */
final class PendingFixes {
  private static final Logger LOG = LoggerFactory.getLogger(PendingFixes.class);

  private final KeaConfigMonitor monitor;
  private final Optional<StateFile> stateFile;
  private final Map<KeaRequirement, Violation> violations = new EnumMap<>(KeaRequirement.class);
  private Optional<String> lastActivity = Optional.empty();

  /** A problem, and the change time of the file that last had it; 0 if the server had it. */
  private record Violation(long fileChangedMillis, String problem) {}

  PendingFixes(KeaConfigMonitor monitor, Optional<Path> stateFile) {
    this.monitor = monitor;
    this.stateFile = stateFile.map(StateFile::new);
  }

  /** Records the current problems, and adds the earlier ones that Kea may still have. */
  void update(
      KeaConfigState state,
      String activity,
      Set<KeaRequirement> accepted,
      Map<KeaRequirement, String> problems)
      throws InterruptedException {
    if (lastActivity.isEmpty()) {
      stateFile.ifPresent(this::load);
    }
    boolean hasNewUpdate = !lastActivity.orElse(activity).equals(activity);
    lastActivity = Optional.of(activity);
    Map<KeaRequirement, Violation> before = new EnumMap<>(violations);
    long changedMillis = state.fileChangedMillis().orElse(0);
    Map<KeaRequirement, Violation> pending = new EnumMap<>(violations);
    pending
        .keySet()
        .removeIf(
            check ->
                problems.containsKey(check)
                    || accepted.contains(check)
                    || (hasNewUpdate && check.stopsUpdates()));
    if (state.config().isPresent()) {
      // If the file is the same, the fix was a change of the feeder's options.
      pending.values().removeIf(violation -> violation.fileChangedMillis() == changedMillis);
      if (!pending.isEmpty()
          && (state.fileChangedMillis().isEmpty() || monitor.hasLoadedSince(changedMillis))) {
        pending.clear();
      }
    }
    violations.clear();
    violations.putAll(pending);
    problems.forEach(
        (check, problem) -> {
          if (check.needsProofOfFix() && !accepted.contains(check)) {
            violations.put(check, new Violation(changedMillis, VisibleText.of(problem)));
          }
        });
    String note =
        state.config().isPresent()
            ? " (Kea's file is corrected, but nothing shows that Kea has loaded it)"
            : "";
    pending.forEach((check, violation) -> problems.put(check, violation.problem() + note));
    if (!violations.equals(before)) {
      stateFile.ifPresent(this::save);
    }
  }

  private void load(StateFile file) {
    if (!file.load(lines -> lines.forEach(this::parse), PendingFixes::warn)) {
      save(file);
    }
  }

  private void parse(String line) {
    String[] fields = line.split(" ", 3);
    if (fields.length < 3) {
      throw new IllegalArgumentException("invalid line (expected CHECK TIME PROBLEM)");
    }
    violations.put(
        KeaRequirement.parse(fields[0]), new Violation(Long.parseLong(fields[1]), fields[2]));
  }

  private void save(StateFile file) {
    StringBuilder text = new StringBuilder();
    violations.forEach(
        (check, violation) ->
            text.append(
                "%s %s %s\n"
                    .formatted(check.label(), violation.fileChangedMillis(), violation.problem())));
    file.save(text.toString(), PendingFixes::warn);
  }

  private static void warn(Path file, String reason) {
    LOG.warn(
        "event=kea_check_state_unusable {}: {}; after a restart of the feeder, a check can pass before Kea has loaded its corrected file",
        file,
        reason);
  }
}
