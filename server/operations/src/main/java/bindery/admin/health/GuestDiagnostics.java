package bindery.admin.health;

import bindery.log.v1.Feeder;
import bindery.log.v1.Link;
import bindery.log.v1.Source;
import bindery.model.HostPort;
import bindery.store.StoreView;
import bindery.store.model.Guests;
import bindery.util.Plural;
import bindery.v1.FeederConnection;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Derives the warnings about a second host that has or had the name of a source's feeder: {@code
 * duplicate-feeder} and {@code stopped-guest}.
 */
final class GuestDiagnostics {
  private static final int EXAMPLES_MAX = 3;

  private final StoreView view;
  private final FeederActivity activity;
  private final Source source;

  GuestDiagnostics(StoreView view, FeederActivity activity, Source source) {
    this.view = view;
    this.activity = activity;
    this.source = source;
  }

  /** Returns a warning if another process wants this feeder's name. */
  Optional<SourceWarning> findDuplicate(Feeder owner) {
    Optional<FeederConnection> running = activity.connection(source, owner);
    // A feeder that has just taken over can still be listed as waiting at another node.
    long runningInstance = running.map(FeederConnection::getInstance).orElse(0L);
    List<FeederConnection> waiting =
        activity.waiting(source, owner).stream()
            .filter(each -> runningInstance == 0 || each.getInstance() != runningInstance)
            .toList();
    if (waiting.isEmpty()) {
      return Optional.empty();
    }
    SourceWarning warning =
        SourceWarning.of(
            SourceWarning.Kind.DUPLICATE_FEEDER,
            List.of(source.getName()),
            owner.getName(),
            running
                    .map(each -> "the one at " + FeederActivity.locate(each) + " is feeding")
                    .orElse("the one that was feeding is not connected")
                + waiting.stream()
                    .map(
                        each ->
                            ", and the one at " + FeederActivity.locate(each) + describeWait(each))
                    .distinct()
                    .limit(EXAMPLES_MAX)
                    .collect(Collectors.joining()),
            owner.getName());
    for (FeederConnection waiter : waiting) {
      if (!waiter.getGuestName().isEmpty()) {
        warning = warning.withRemovalOfGuest(waiter.getGuestName());
        break;
      }
    }
    return Optional.of(
        running.isPresent() && areIdleSpares(waiting, owner) ? warning.asIdleSpare() : warning);
  }

  private static String describeWait(FeederConnection waiter) {
    if (!waiter.getGuestName().isEmpty()) {
      return " is the guest "
          + waiter.getGuestName()
          + (waiter.getMissesLeases() ? ", which logs a failed check" : "");
    }
    return waiter.getNeedsReload() ? " is waiting for a reload" : " is waiting";
  }

  // An owner without a grant may itself be the spare. A client whose grant was refused has no
  // route,
  // even if the owner has never seen that client.
  private boolean areIdleSpares(List<FeederConnection> waiting, Feeder owner) {
    return owner.getLastGrant() != 0
        && waiting.stream().allMatch(GuestDiagnostics::reportsAllGrants)
        && source.getFeedersList().stream().noneMatch(this::mayServeClients)
        && view.observation(source).refusedFeeders().stream()
            .noneMatch(id -> Guests.contains(source, id));
  }

  // Otherwise nobody knows whether its server is idle. A feeder that is no guest sends nothing.
  private static boolean reportsAllGrants(FeederConnection waiter) {
    return !waiter.getGuestName().isEmpty()
        && waiter.hasMissesLeases()
        && !waiter.getMissesLeases();
  }

  // Any other guest is a test copy or an idle spare.
  private boolean mayServeClients(Feeder feeder) {
    return Guests.hasServedClients(feeder) || !view.awaitedLinks(feeder).isEmpty();
  }

  /** Returns a warning if this is a guest or a former owner whose server may be in use unfed. */
  Optional<SourceWarning> findStoppedGuest(Feeder feeder) {
    if (!mayServeClients(feeder)) {
      return Optional.empty();
    }
    if (Guests.isFormerOwner(feeder)) {
      return isReinstalled(feeder) ? Optional.empty() : Optional.of(describeFormerOwner(feeder));
    }
    if (activity.isGuestRunning(source, feeder)) {
      return Optional.empty();
    }
    SourceWarning warning =
        stoppedGuest(
            feeder,
            "its guest " + feeder.getName(),
            "the guest's DHCP server has served clients of the source. If it still does, their"
                + " leases are missing"
                + activity.describeHosts(source, Stream.of(feeder)));
    // The removal of such a guest puts the owner's next resync on hold, even weeks later.
    return Optional.of(Guests.hasServedClients(feeder) ? warning.withReloadOfOwner() : warning);
  }

  // A host that is installed again has a new machine ID, but leaves no second server behind. Two
  // hosts behind one NAT look the same. Each node has its own loopback address.
  private boolean isReinstalled(Feeder former) {
    String address = former.getGuest().getFormerAddress();
    return !address.isEmpty()
        && !HostPort.isLoopback(address)
        && source.getFeedersList().stream()
            .filter(feeder -> feeder.getName().equals(former.getGuest().getOwner()))
            .flatMap(
                owner ->
                    activity
                        .connection(source, owner)
                        .or(() -> activity.lastConnection(source, owner))
                        .stream())
            .anyMatch(connection -> connection.getAddress().equals(address));
  }

  private SourceWarning describeFormerOwner(Feeder former) {
    String address = former.getGuest().getFormerAddress();
    return stoppedGuest(
        former,
        "the former host of its feeder " + former.getGuest().getOwner(),
        "another host took the name at %s, and has granted no lease on %s since. If the DHCP server %s still serves clients, their leases are missing"
            .formatted(
                Instant.ofEpochSecond(former.getGuest().getSince()),
                describeLinks(view.awaitedLinks(former)),
                address.isEmpty() ? "of the former host" : "at " + address));
  }

  private SourceWarning stoppedGuest(Feeder guest, String sender, String evidence) {
    return SourceWarning.of(
        SourceWarning.Kind.STOPPED_GUEST,
        List.of(source.getName()),
        guest.getName(),
        evidence,
        sender);
  }

  private String describeLinks(List<Integer> ids) {
    String examples =
        view.topology().links().stream()
            .filter(link -> ids.contains(link.getId()))
            .limit(EXAMPLES_MAX)
            .map(Link::getName)
            .collect(Collectors.joining(", "));
    return Plural.of(ids.size(), "link")
        + (examples.isEmpty()
            ? ""
            : " (" + examples + (ids.size() > EXAMPLES_MAX ? ", ...)" : ")"));
  }
}
