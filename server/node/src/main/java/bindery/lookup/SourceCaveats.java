package bindery.lookup;

import bindery.log.v1.FeederFinding;
import bindery.log.v1.Source;
import bindery.store.DifferingLeases;
import bindery.store.StoreView;
import bindery.store.UnconfirmedFeeder;
import bindery.store.model.LeaseConflict;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Lists the reasons why leases of a connected source may be missing from a lookup. */
final class SourceCaveats {
  private SourceCaveats() {}

  static List<String> of(StoreView view, Source source) {
    Set<String> reasons = new LinkedHashSet<>();
    source.getFeedersList().stream()
        .flatMap(feeder -> feeder.getFindingsList().stream())
        .filter(FeederFinding::getHidesLeases)
        .forEach(finding -> reasons.add("fails the check " + finding.getName()));
    for (UnconfirmedFeeder feeder : UnconfirmedFeeder.findAll(view, source)) {
      reasons.add("has no recent confirmation from its feeder " + feeder.name());
    }
    if (!DifferingLeases.findAll(view, source).isEmpty()) {
      reasons.add("differed from its DHCP server at the last resync");
    }
    for (LeaseConflict conflict : view.conflicts()) {
      if (conflict.previousSource() == source.getId()) {
        reasons.add("has leases that another source overwrites");
      }
    }
    return reasons.stream()
        .map(
            reason ->
                "source %s %s, so leases may be missing (see bindery status)"
                    .formatted(source.getName(), reason))
        .toList();
  }
}
