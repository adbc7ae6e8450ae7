package bindery.admin;

import bindery.log.v1.Job;
import bindery.log.v1.Source;
import bindery.log.v1.Sweep;
import bindery.store.StoreView;
import bindery.store.model.LeaseConflict;
import bindery.store.model.SourceObservation;
import bindery.store.model.SourceObservation.Misplaced;
import bindery.store.model.SourceObservation.Ratio;
import bindery.store.model.SourceObservation.Unlinked;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Derives the warnings about sources from the store's state and this node's observations. */
final class SourceDiagnostics {
  private static final long CLOCK_SKEW_MILLIS_MAX = 5_000;
  private static final int EXAMPLES_MAX = 3;
  private static final String UNREPORTED_MESSAGE =
      "has a server that grants leases without telling its feeder (expected an update of each): new"
          + " ones are found late, by comparing everything. Have each server name the feeder as its"
          + " peer and tell of its leases (Kea: send-lease-updates), or compare more often"
          + " (--reconcile-every)";

  private final StoreView view;
  private final List<SourceWarning> warnings = new ArrayList<>();

  private SourceDiagnostics(StoreView view) {
    this.view = view;
  }

  /** Returns the per-source warnings, then the conflicts, then the held sweeps. */
  static List<SourceWarning> warningsFor(StoreView view) {
    SourceDiagnostics diagnostics = new SourceDiagnostics(view);
    List<Source> sources = view.sources();
    sources.forEach(diagnostics::checkSource);
    diagnostics.checkConflicts(sources);
    diagnostics.checkHeldSweeps();
    return diagnostics.warnings;
  }

  private void add(SourceWarning.Kind kind, String source, String text) {
    warnings.add(new SourceWarning(kind, List.of(source), "source " + source + " " + text));
  }

  private void checkHeldSweeps() {
    for (Job job : view.jobs()) {
      if (job.getSweep().getPhase() == Sweep.Phase.HELD) {
        String name = job.getSweep().getSource();
        add(
            SourceWarning.Kind.SWEEP_HELD,
            name,
            "did not name "
                + job.getSweep().getGoing()
                + " of its "
                + job.getSweep().getLive()
                + " live leases in its last resync: that is more than may go unasked (sweep-limit),"
                + " so nothing was let go of. See whether its server has lost its leases; if all is"
                + " right: bindery source accept-sweep "
                + name);
      }
    }
  }

  private void checkSource(Source source) {
    SourceObservation observed = view.observation(source);
    String name = source.getName();
    if (observed.relayed().isRare()) {
      add(SourceWarning.Kind.NO_RELAYS, name, noRelaysMessage(observed.relayed()));
    } else if (observed.withRelayId().isRare()) {
      add(SourceWarning.Kind.NO_RELAY_IDS, name, noRelayIdsMessage(observed.withRelayId()));
    }
    if (!observed.unlinked().isEmpty()) {
      add(SourceWarning.Kind.UNKNOWN_LINK, name, unknownLinkMessage(observed));
    }
    if (!observed.misplaced().isEmpty()) {
      add(SourceWarning.Kind.SUBNET_IDS, name, subnetIdsMessage(observed.misplaced().get(0)));
    }
    if (Math.abs(observed.skewMillis().orElse(0)) >= CLOCK_SKEW_MILLIS_MAX) {
      add(SourceWarning.Kind.CLOCK, name, clockMessage(observed.skewMillis().orElse(0)));
    }
    if (observed.missingSince().isPresent()) {
      add(SourceWarning.Kind.GAP, name, gapMessage(observed.missingSince().getAsLong()));
    }
    if (observed.isUnreported()) {
      add(SourceWarning.Kind.UNREPORTED, name, UNREPORTED_MESSAGE);
    }
    if (view.isSilent(source)) {
      add(SourceWarning.Kind.SILENT, name, silentMessage(source));
    }
  }

  private static String noRelaysMessage(Ratio share) {
    return "tells leases without relays: "
        + share.matched()
        + " of its last "
        + share.total()
        + " exchanges name one (expected 1 in 100 or more), and queries by relay-ID or remote-ID"
        + " find no others. If its clients are relayed, have it tell the relays (Kea:"
        + " store-extended-info: true)";
  }

  private static String noRelayIdsMessage(Ratio share) {
    return "tells no relay-IDs: "
        + share.matched()
        + " of its last "
        + share.total()
        + " relayed exchanges carry one (expected 1 in 100 or more), and queries by relay-ID find no"
        + " others. Have the relays send the Relay-ID option (53), or ask by link or remote-ID";
  }

  private static String unknownLinkMessage(SourceObservation observed) {
    return "tells leases on unknown links: "
        + observed.unlinkedPuts()
        + " of its updates since this node started are on no link, such as "
        + observed.unlinked().stream()
            .limit(EXAMPLES_MAX)
            .map(SourceDiagnostics::describe)
            .collect(Collectors.joining("; "))
        + ". Queries by link do not find them: put the link with its prefixes, or its subnet id or"
        + " alias (bindery link put, bindery link import-kea). For delegated prefixes, add their pool"
        + " to the link (bindery link put NAME PREFIX --pool POOL)";
  }

  private static String subnetIdsMessage(Misplaced example) {
    return "numbers its subnets otherwise than the links do: "
        + example.lease()
        + " came with subnet id "
        + example.subnetId()
        + ", which is link "
        + example.subnetLink()
        + ", and is on link "
        + example.link()
        + ". It is taken for the latter. Import the server's configuration again (bindery link"
        + " import-kea), or put the links with the ids that it has now";
  }

  private static String describe(Unlinked unlinked) {
    StringBuilder text = new StringBuilder(unlinked.lease().toString());
    unlinked.subnetId().ifPresent(id -> text.append(" with subnet id ").append(id));
    if (unlinked.linkAddress() != null) {
      text.append(" with link-address ").append(unlinked.linkAddress());
    }
    return text.toString();
  }

  private static String clockMessage(long skewMillis) {
    return String.format(
        Locale.ROOT,
        "has a clock %.1fs %s the cluster's (expected less than %ds): check the time"
            + " synchronization of the host that it is, or that its feeder runs on",
        Math.abs(skewMillis) / 1e3,
        skewMillis > 0 ? "ahead of" : "behind",
        CLOCK_SKEW_MILLIS_MAX / 1_000);
  }

  private static String gapMessage(long since) {
    return "may lack something that its server told since "
        + Instant.ofEpochSecond(since)
        + " (expected nothing missing): its feeder has not yet been able to compare everything with"
        + " the server, and says in its log why. It goes on trying; see that each server it is to ask"
        + " answers";
  }

  private String silentMessage(Source source) {
    long quietSeconds = (view.clusterTimeMillis() - source.getLastItemMillis()) / 1_000;
    return "is silent: nothing was heard of it for "
        + quietSeconds
        + "s (expected something every "
        + ClusterSettingsMapper.formatDuration(
            view.effectiveSettings().getSourceSilentAfterSeconds())
        + "). See to its feeder, and that it reaches its server: until then no answer is empty"
        + " where what the source held has run out";
  }

  private void checkConflicts(List<Source> sources) {
    Map<Integer, String> names = new HashMap<>();
    sources.forEach(source -> names.put(source.getId(), source.getName()));
    Map<List<String>, List<LeaseConflict>> byPair = new LinkedHashMap<>();
    for (LeaseConflict conflict : view.conflicts()) {
      String previousSource = names.get(conflict.previousSource());
      String newSource = names.get(conflict.currentSource());
      if (previousSource != null && newSource != null) { // otherwise one of them has been removed
        List<String> pair =
            previousSource.compareTo(newSource) < 0
                ? List.of(previousSource, newSource)
                : List.of(newSource, previousSource);
        byPair.computeIfAbsent(pair, unused -> new ArrayList<>()).add(conflict);
      }
    }
    byPair.forEach((pair, conflicts) -> warnings.add(conflictWarning(pair, conflicts)));
  }

  private static SourceWarning conflictWarning(List<String> pair, List<LeaseConflict> conflicts) {
    LeaseConflict last = conflicts.get(conflicts.size() - 1);
    return new SourceWarning(
        SourceWarning.Kind.CONFLICT,
        pair,
        "sources "
            + String.join(" and ", pair)
            + " fight over "
            + (conflicts.size() == 1 ? "a lease: " : conflicts.size() + " leases, such as ")
            + last.lease()
            + ", put "
            + last.takeovers()
            + " times for another client while the other one held it live (expected one client for"
            + " each lease). Give the servers pools that do not overlap, or stop feeding for the one"
            + " that is out of use (bindery source remove)");
  }
}
