package bindery.kea;

import bindery.v1.Finding;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Checks a Kea server against each {@link KeaRequirement} of a feeder. Not thread-safe. */
public final class KeaChecker {
  private final KeaSettingsReader reader;
  private final FeederChecks feeder;
  private final Set<KeaRequirement> accepted;
  private final MissedGrantDetector grants = new MissedGrantDetector();
  private volatile Supplier<List<String>> keptLinks = List::of;

  public KeaChecker(KeaSettingsReader reader, FeederChecks feeder, Set<KeaRequirement> accepted) {
    this.reader = reader;
    this.feeder = feeder;
    this.accepted = Set.copyOf(accepted);
  }

  /** Also reports the links from {@link KeaLinkSync#keptLinks} from now on. Thread-safe. */
  public void reportKeptLinks(Supplier<List<String>> links) {
    keptLinks = links;
  }

  /** Returns the findings that the operator has not accepted. May block for Kea's responses. */
  public List<Finding> check() throws InterruptedException {
    Map<KeaRequirement, String> problems = new EnumMap<>(KeaRequirement.class);
    String token = feeder.activityToken();
    Optional<KeaSettings> settings = reader.read();
    if (settings.isPresent()) {
      settings.get().check(problems);
      feeder.check(settings.get(), problems);
    }
    reader.error().ifPresent(error -> problems.put(KeaRequirement.CONFIG_FILE, error));
    if (grants.update(token, reader.countGrants(), System.nanoTime())) {
      problems.put(
          KeaRequirement.MISSED_GRANTS,
          "Kea's statistics show new leases, but no update has reached the feeder");
    }
    List<String> kept = keptLinks.get();
    if (!kept.isEmpty()) {
      problems.put(
          KeaRequirement.REMOVED_SUBNETS,
          "Kea's configuration lacks subnets or relays that leases may still use on these links: "
              + String.join(", ", kept));
    }
    problems.keySet().removeAll(accepted);
    return problems.entrySet().stream()
        .map(problem -> problem.getKey().violatedBy(problem.getValue()))
        .toList();
  }
}
