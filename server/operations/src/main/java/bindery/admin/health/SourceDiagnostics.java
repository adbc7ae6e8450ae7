package bindery.admin.health;

import bindery.log.v1.Feeder;
import bindery.log.v1.FeederFinding;
import bindery.log.v1.Job;
import bindery.log.v1.Source;
import bindery.log.v1.Sweep;
import bindery.peer.v1.MissedRenewals;
import bindery.peer.v1.UnlinkedLeases;
import bindery.peer.v1.UnlinkedReport;
import bindery.store.DifferingLeases;
import bindery.store.StoreView;
import bindery.store.UnconfirmedFeeder;
import bindery.store.model.Guests;
import bindery.store.model.LeaseConflict;
import bindery.store.model.SourceObservation;
import bindery.store.model.SourceObservation.Misplaced;
import bindery.store.model.SourceObservation.Ratio;
import bindery.store.model.SourceObservation.Unlinked;
import bindery.util.DurationText;
import bindery.util.Plural;
import bindery.v1.FeederConnection;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Derives the warnings about sources from the store's state and this node's observations. */
public final class SourceDiagnostics {
  private static final long CLOCK_SKEW_MILLIS_MAX = 5_000;
  private static final long LAG_MILLIS_MAX = 10_000;
  private static final int EXAMPLES_MAX = 3;
  private static final Duration CERTIFICATE_TIME_LEFT_MIN = Duration.ofDays(30);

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
  public static List<SourceWarning> warningsFor(StoreView view, FeederActivity activity) {
    SourceDiagnostics diagnostics = new SourceDiagnostics(view, activity);
    List<Source> sources = view.sources();
    sources.forEach(diagnostics::checkConnection);
    sources.forEach(diagnostics::checkFeeders);
    sources.forEach(diagnostics::checkSource);
    diagnostics.checkConflicts(sources);
    diagnostics.checkHeldSweeps();
    return diagnostics.warnings;
  }

  /** Returns the warnings that can hide leases, in the short form for lookups, by source name. */
  public static Map<String, Set<String>> lookupWarnings(StoreView view, FeederActivity activity) {
    Map<String, Source> sources = new HashMap<>();
    view.sources().forEach(source -> sources.put(source.getName(), source));
    Map<String, Set<String>> texts = new HashMap<>();
    for (SourceWarning warning : warningsFor(view, activity)) {
      Source source = sources.get(warning.sources().get(0));
      if (warning.hidesLeases() && source != null) {
        // A stopped feeder explains every other warning of its source.
        String text =
            view.isSilent(source) || activity.isDisconnected(source)
                ? "source %s has been %s since %s, so later grants and renewals are missing"
                    .formatted(
                        source.getName(),
                        view.isSilent(source) ? "silent" : "disconnected",
                        Instant.ofEpochSecond(view.lastContact(source).unixSeconds()))
                : warning.summary() + ", so this result may lack leases (see bindery status)";
        texts.computeIfAbsent(source.getName(), unused -> new LinkedHashSet<>()).add(text);
      }
    }
    return texts;
  }

  /**
   * Returns the names of the sources that have {@code duplicate-feeder}, except for idle spares.
   */
  public static List<String> sourcesWithDuplicateFeeder(StoreView view, FeederActivity activity) {
    return warningsFor(view, activity).stream()
        .filter(warning -> warning.kind() == SourceWarning.Kind.DUPLICATE_FEEDER)
        .filter(SourceWarning::hidesLeases)
        .map(warning -> warning.sources().get(0))
        .distinct()
        .toList();
  }

  private void add(SourceWarning.Kind kind, String source, String evidence, Object... values) {
    warnings.add(SourceWarning.of(kind, List.of(source), "", evidence, values));
  }

  private void checkHeldSweeps() {
    for (Job job : view.jobs()) {
      Sweep sweep = job.getSweep();
      if (sweep.getPhase() == Sweep.Phase.HELD) {
        SourceWarning warning =
            SourceWarning.of(
                SourceWarning.Kind.SWEEP_HELD,
                List.of(sweep.getSource()),
                "",
                "its DHCP server may have lost them, and the feeder's log names the cause. They are on"
                    + " hold, and relays still get them. The history of each is unknown from its last"
                    + " renewal",
                sweep.getGoing(),
                Plural.of(sweep.getLive(), "live lease"));
        warnings.add(view.isWithinLimits(sweep) ? warning.withRemedyForSmallHold() : warning);
      }
    }
  }

  private void checkConnection(Source source) {
    if (activity.isDisconnected(source)) {
      add(
          SourceWarning.Kind.DISCONNECTED,
          source.getName(),
          "none of its long-running feeders is connected to a node, so new leases are missing from"
              + " answers"
              + activity.describeHosts(source, Guests.excludeFrom(source).stream()));
    }
    long lagMillis = activity.lagMillis(source).orElse(0);
    // Until its first resync has ended, a source is known to be incomplete.
    if (lagMillis > LAG_MILLIS_MAX && (source.getFed() || source.getPartlyFed())) {
      add(
          SourceWarning.Kind.BEHIND,
          source.getName(),
          String.format(
              "its feeder is committing updates that are %ss old (expected at most %ss), so newer"
                  + " leases are missing from answers",
              lagMillis / 1_000, LAG_MILLIS_MAX / 1_000));
    }
  }

  private void checkFeeders(Source source) {
    String name = source.getName();
    GuestDiagnostics guests = new GuestDiagnostics(view, activity, source);
    for (Feeder feeder : source.getFeedersList()) {
      guests.findDuplicate(feeder).ifPresent(warnings::add);
      guests.findStoppedGuest(feeder).ifPresent(warnings::add);
      activity.connection(source, feeder).ifPresent(this::checkCertificate);
      for (FeederFinding finding : feeder.getFindingsList()) {
        if (!ServerNotes.isNote(finding)) {
          warnings.add(SourceWarning.ofFinding(name, feeder.getName(), finding));
        }
      }
    }
    for (DifferingLeases leases : DifferingLeases.findAll(view, source)) {
      add(
          SourceWarning.Kind.DIFFERS,
          name,
          "the cluster keeps a newer version of leases such as "
              + leases.example()
              + ", because another feeder or source also reports them",
          Plural.of(leases.count(), "lease"),
          leases.feeder());
    }
    if (!activity.isDisconnected(source)) {
      UnconfirmedFeeder.findAll(view, source).forEach(feeder -> addUnconfirmed(source, feeder));
    }
  }

  private void addUnconfirmed(Source source, UnconfirmedFeeder unconfirmed) {
    String name = unconfirmed.name();
    Feeder feeder =
        source.getFeedersList().stream()
            .filter(each -> each.getName().equals(name))
            .findAny()
            .orElseThrow();
    SourceWarning warning =
        SourceWarning.of(
            SourceWarning.Kind.UNCONFIRMED,
            List.of(source.getName()),
            name,
            String.format(
                    "the feeder has not confirmed for %ss that it receives all updates, so leases"
                        + " may be missing and history is unknown",
                    unconfirmed.seconds())
                + activity.describeHosts(source, Stream.of(feeder)),
            name);
    boolean isConnected = activity.connection(source, feeder).isPresent();
    warnings.add(isConnected ? warning : warning.withRemovalOfFeeder(name));
  }

  private void checkCertificate(FeederConnection connection) {
    long end = connection.getCertificateEndSeconds();
    long secondsLeft = end - view.clusterTime().unixSeconds();
    if (connection.getLongRunning()
        && end != 0
        && secondsLeft < CERTIFICATE_TIME_LEFT_MIN.toSeconds()) {
      warnings.add(
          SourceWarning.of(
              SourceWarning.Kind.CERTIFICATE,
              List.of(connection.getSource()),
              connection.getFeeder(),
              "feeder %s at %s cannot connect with it after %s"
                  .formatted(
                      connection.getFeeder(),
                      FeederActivity.locate(connection),
                      Instant.ofEpochSecond(end)),
              secondsLeft < 0 ? "has expired" : "expires soon"));
    }
  }

  private void checkSource(Source source) {
    SourceObservation observed = view.observation(source);
    String name = source.getName();
    checkRelayData(name, observed);
    checkLinks(name, observed);
    if (observed.unlinked().isEmpty()) {
      checkStoredLinks(source);
    }
    if (source.getPartlyFed()) {
      add(
          SourceWarning.Kind.PARTLY_FED,
          name,
          "queries that match nothing get QueryTerminated instead of an empty answer");
    }
    long skewMillis = observed.skewMillis().orElse(0);
    if (Math.abs(skewMillis) >= CLOCK_SKEW_MILLIS_MAX) {
      add(
          SourceWarning.Kind.CLOCK,
          name,
          "expected less than " + CLOCK_SKEW_MILLIS_MAX / 1_000 + "s",
          String.format(Locale.ROOT, "%.1f", Math.abs(skewMillis) / 1e3),
          skewMillis > 0 ? "ahead of" : "behind");
    }
    if (observed.missingSince().isPresent()) {
      add(
          SourceWarning.Kind.GAP,
          name,
          "its feeder has not yet completed a reconciliation with the DHCP server, and keeps"
              + " retrying",
          Instant.ofEpochSecond(observed.missingSince().getAsLong()));
    }
    if (observed.isUnreported()) {
      add(
          SourceWarning.Kind.UNREPORTED,
          name,
          "new leases are found only at the next reconciliation");
    }
    if (view.isSilent(source)) {
      add(SourceWarning.Kind.SILENT, name, describeSilence(source));
    } else if (!activity.isDisconnected(source)) { // a stopped feeder has its own warning
      activity.missedRenewals(source).ifPresent(missed -> addNoRenewals(name, missed));
    }
  }

  private void addNoRenewals(String name, MissedRenewals found) {
    add(
        SourceWarning.Kind.NO_RENEWALS,
        name,
        String.format(
            "%s of %s sampled clients should have renewed since its last grant at %s. Its feeder"
                + " may not see the leases that they get. A DHCP server that is down, or an outage"
                + " of the access network, looks the same",
            found.getMissed(), found.getSampled(), Instant.ofEpochSecond(found.getLastGrant())));
  }

  // Many correct setups have no relay data or no relay-IDs, so only a failed query is a problem.
  private void checkRelayData(String name, SourceObservation observed) {
    String byRelayId = activity.failedIdQueries().getByRelayId();
    String byRemoteId = activity.failedIdQueries().getByRemoteId();
    if (observed.relayed().isRare()) {
      // A server that has never sent relay data may be unable to. If another source supplies the
      // ID,
      // the query was probably meant for that source.
      boolean canSupply = observed.relayedPuts() > 0;
      if (!byRelayId.isEmpty() && (canSupply || !view.hasCarriedRelayIds())) {
        addNoRelays(name, observed.relayed(), "relay-ID", byRelayId);
      } else if (!byRemoteId.isEmpty() && (canSupply || !view.hasCarriedRemoteIds())) {
        addNoRelays(name, observed.relayed(), "remote-ID", byRemoteId);
      }
    } else if (observed.withRelayId().isRare() && !byRelayId.isEmpty()) {
      add(
          SourceWarning.Kind.NO_RELAY_IDS,
          name,
          String.format(
              "one is present in %s of the last %s relayed exchanges, and a query by relay-ID from"
                  + " %s found nothing",
              observed.withRelayId().matched(), observed.withRelayId().total(), byRelayId));
    }
  }

  private void addNoRelays(String name, Ratio share, String id, String requestor) {
    add(
        SourceWarning.Kind.NO_RELAYS,
        name,
        "it is present in %s of the last %s exchanges, and a query by %s from %s found nothing"
            .formatted(share.matched(), share.total(), id, requestor));
  }

  private void checkLinks(String name, SourceObservation observed) {
    if (!observed.unlinked().isEmpty()) {
      add(
          SourceWarning.Kind.UNKNOWN_LINK,
          name,
          Plural.of(observed.unlinkedPuts(), "update")
              + " since this node started matched no link, such as "
              + observed.unlinked().stream()
                  .limit(EXAMPLES_MAX)
                  .map(SourceDiagnostics::describe)
                  .collect(Collectors.joining("; "))
              + ". Queries by link do not find these leases",
          "sends leases");
    }
    if (!observed.misplaced().isEmpty()) {
      Misplaced example = observed.misplaced().get(0);
      add(
          SourceWarning.Kind.SUBNET_IDS,
          name,
          String.format(
              "%s has subnet id %s, which belongs to link %s, but the lease is on link %s and is"
                  + " stored there",
              example.lease(), example.subnetId(), example.subnetLink(), example.link()));
    }
  }

  // Updates show nothing after a link was deleted or the node has restarted, until clients renew.
  private void checkStoredLinks(Source source) {
    UnlinkedReport report = activity.unlinked(view);
    UnlinkedLeases leases = report.getSourcesMap().get(source.getId());
    if (leases != null) {
      add(
          SourceWarning.Kind.UNKNOWN_LINK,
          source.getName(),
          "queries by link do not find leases such as " + leases.getExample(),
          (report.getTruncated() ? "has at least " : "has ")
              + Plural.of(leases.getCount(), "live lease"));
    }
  }

  private static String describe(Unlinked unlinked) {
    StringBuilder text = new StringBuilder(unlinked.lease().toString());
    unlinked.subnetId().ifPresent(id -> text.append(" with subnet id ").append(id));
    if (unlinked.linkAddress() != null) {
      text.append(" with link-address ").append(unlinked.linkAddress());
    }
    return text.toString();
  }

  private String describeSilence(Source source) {
    long quietSeconds = (view.clusterTimeMillis() - view.lastContact(source).unixMillis()) / 1_000;
    return "it has sent nothing for "
        + quietSeconds
        + "s (expected an update or heartbeat every "
        + DurationText.ofSeconds(view.effectiveSettings().getSourceSilentAfterSeconds())
        + ")";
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
    return SourceWarning.of(
        SourceWarning.Kind.CONFLICT,
        pair,
        "",
        (conflicts.size() == 1 ? "" : "for example ")
            + last.lease()
            + ", which one source assigned to a different client "
            + Plural.of(last.takeovers(), "time")
            + " while it was still valid at the other (expected one client per lease)",
        Plural.of(conflicts.size(), "lease"));
  }
}
