package bindery.admin;

import bindery.base.Plural;
import bindery.log.v1.Feeder;
import bindery.log.v1.FeederFinding;
import bindery.log.v1.Job;
import bindery.log.v1.Source;
import bindery.log.v1.Sweep;
import bindery.store.DifferingLeases;
import bindery.store.StoreView;
import bindery.store.UnconfirmedFeeder;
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
  private static final long LAG_MILLIS_MAX = 10_000;
  private static final int EXAMPLES_MAX = 3;
  private static final String UNREPORTED_MESSAGE =
      "has a DHCP server that grants leases without sending updates to its feeder, so new leases"
          + " are found only at the next reconciliation. Configure the feeder as a peer on each"
          + " server and enable lease updates (Kea: send-lease-updates), or reconcile more often"
          + " (--reconcile-every)";

  private final StoreView view;
  private final FeederActivity activity;
  private final List<SourceWarning> warnings = new ArrayList<>();

  private SourceDiagnostics(StoreView view, FeederActivity activity) {
    this.view = view;
    this.activity = activity;
  }

  /**
   * Returns the sources that are disconnected or behind first, because a health check shows only a
   * few warnings. The other per-source warnings, the conflicts and the held sweeps follow.
   */
  static List<SourceWarning> warningsFor(StoreView view, FeederActivity activity) {
    SourceDiagnostics diagnostics = new SourceDiagnostics(view, activity);
    List<Source> sources = view.sources();
    sources.forEach(diagnostics::checkConnection);
    sources.forEach(diagnostics::checkFeeders);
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
            "omitted "
                + job.getSweep().getGoing()
                + " of its "
                + Plural.of(job.getSweep().getLive(), "live lease")
                + " in its last resync. This exceeds sweep-limit, so no lease was removed. Check"
                + " whether the DHCP server has lost its leases; to approve the removal, run:"
                + " bindery source accept-sweep "
                + name);
      }
    }
  }

  private void checkConnection(Source source) {
    if (activity.isDisconnected(source)) {
      add(
          SourceWarning.Kind.DISCONNECTED,
          source.getName(),
          "is disconnected: none of its long-running feeders is connected to a node, so new leases"
              + " are missing from answers. On the feeder's host, run systemctl status 'bindery-kea-*', and start the feeder or check its log and its network. Only if the DHCP server is retired, delete all its leases with bindery source remove "
              + source.getName());
    }
    long lagMillis = activity.lagMillis(source).orElse(0);
    // Until its first resync has ended, a source is known to be incomplete.
    if (lagMillis > LAG_MILLIS_MAX && (source.getFed() || source.getPartlyFed())) {
      add(
          SourceWarning.Kind.BEHIND,
          source.getName(),
          "is behind: its feeder is committing updates that are "
              + lagMillis / 1_000
              + "s old (expected at most "
              + LAG_MILLIS_MAX / 1_000
              + "s), so newer leases are missing from answers. Check the load of the nodes and of"
              + " the feeder's host. A kea-ha feeder is also slow while it waits for each commit"
              + " (event=kea_commit_wait in its log)");
    }
  }

  private void checkFeeders(Source source) {
    String name = source.getName();
    for (Feeder feeder : source.getFeedersList()) {
      for (FeederFinding finding : feeder.getFindingsList()) {
        String subject = "check " + finding.getName() + " of feeder " + feeder.getName();
        warnings.add(
            new SourceWarning(
                SourceWarning.Kind.SERVER_CHECK,
                List.of(name),
                subject,
                "source " + name + " fails the " + subject + ": " + finding.getMessage()));
      }
    }
    for (DifferingLeases leases : DifferingLeases.findAll(view, source)) {
      add(SourceWarning.Kind.DIFFERS, name, differsMessage(leases));
    }
    if (!activity.isDisconnected(source)) {
      for (UnconfirmedFeeder feeder : UnconfirmedFeeder.findAll(view, source)) {
        warnings.add(
            new SourceWarning(
                SourceWarning.Kind.UNCONFIRMED,
                List.of(name),
                "feeder " + feeder.name(),
                unconfirmedMessage(name, feeder)));
      }
    }
  }

  private static String differsMessage(DifferingLeases leases) {
    return "had "
        + Plural.of(leases.count(), "lease")
        + " that differed from its DHCP server at the last resync of feeder "
        + leases.feeder()
        + ", such as "
        + leases.example()
        + ". The cluster keeps a newer version, because another feeder or source also reports them. Compare bindery lease find with the servers. Remove a retired feeder or source, then resync";
  }

  private static String unconfirmedMessage(String source, UnconfirmedFeeder feeder) {
    return String.format(
        "source %s may be missing leases, and its history is unknown: feeder %s has not"
            + " confirmed for %ss that it receives all updates. On its host, run systemctl"
            + " status 'bindery-kea-*' and read its log. If another feeder has replaced it, run"
            + " bindery source remove-feeder %s %s, which removes no lease",
        source, feeder.name(), feeder.seconds(), source, feeder.name());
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
    return "sends leases without relay data: it is present in "
        + share.matched()
        + " of the last "
        + share.total()
        + " exchanges (expected at least 1 in 100). Queries by relay-ID or remote-ID do not find"
        + " the other leases. If the clients are behind relays, configure the DHCP server to store"
        + " relay data (Kea: store-extended-info: true)";
  }

  private static String noRelayIdsMessage(Ratio share) {
    return "sends leases without a relay-ID: one is present in "
        + share.matched()
        + " of the last "
        + share.total()
        + " relayed exchanges (expected at least 1 in 100). Queries by relay-ID do not find the"
        + " other leases. Configure the relays to send the Relay-ID option (53), or query by link"
        + " or remote-ID";
  }

  private static String unknownLinkMessage(SourceObservation observed) {
    return "sends leases on unknown links: "
        + Plural.of(observed.unlinkedPuts(), "update")
        + " since this node started matched no link, such as "
        + observed.unlinked().stream()
            .limit(EXAMPLES_MAX)
            .map(SourceDiagnostics::describe)
            .collect(Collectors.joining("; "))
        + ". Queries by link do not find these leases. Define the link with its prefixes, subnet id"
        + " or alias (bindery link put, bindery link import-kea). For delegated prefixes, add their"
        + " pool to the link (bindery link put NAME PREFIX --pool POOL)";
  }

  private static String subnetIdsMessage(Misplaced example) {
    return String.format(
        "uses subnet ids that do not match the links: %s has subnet id %s, which belongs"
            + " to link %s, but the lease is on link %s and is stored there. Import the DHCP"
            + " server's configuration again (bindery link import-kea), or update the subnet ids"
            + " of the links. If the links are up to date, the lease is from before the subnets"
            + " were renumbered, or its relay has moved to another subnet",
        example.lease(), example.subnetId(), example.subnetLink(), example.link());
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
        "has a clock that is %.1fs %s cluster time (expected less than %ds); check time"
            + " synchronization (NTP) on the hosts of the DHCP server and its feeder, and on the nodes",
        Math.abs(skewMillis) / 1e3,
        skewMillis > 0 ? "ahead of" : "behind",
        CLOCK_SKEW_MILLIS_MAX / 1_000);
  }

  private static String gapMessage(long since) {
    return "may be missing lease updates since "
        + Instant.ofEpochSecond(since)
        + ": its feeder has not yet completed a reconciliation with the DHCP server, and keeps"
        + " retrying. See the feeder's log for the cause, and check that it can reach each of its"
        + " servers";
  }

  private String silentMessage(Source source) {
    long quietSeconds = (view.clusterTimeMillis() - view.lastContact(source).unixMillis()) / 1_000;
    return "is silent: it has sent nothing for "
        + quietSeconds
        + "s (expected an update or heartbeat every "
        + ClusterSettingsMapper.formatDuration(
            view.effectiveSettings().getSourceSilentAfterSeconds())
        + "). Check that its feeder is running and can reach the DHCP server. Until then, queries"
        + " that match only its expired leases get QueryTerminated instead of an empty answer."
        + " Answers with live leases still succeed, but may lack others";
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
            + " conflict over "
            + (conflicts.size() == 1 ? "1 lease: " : conflicts.size() + " leases, such as ")
            + last.lease()
            + ", which one source assigned to a different client "
            + Plural.of(last.takeovers(), "time")
            + " while it was still valid at the other (expected one client per lease). A cluster has one address space, so VRFs with the same prefixes need a cluster each. Otherwise give the"
            + " DHCP servers pools that do not overlap, or stop the feeder of the unused server and"
            + " remove its source (bindery source remove)");
  }
}
