package bindery.admin.health;

import bindery.log.v1.Feeder;
import bindery.log.v1.Source;
import bindery.peer.v1.FailedIdQueries;
import bindery.peer.v1.MissedRenewals;
import bindery.peer.v1.NodeReport;
import bindery.peer.v1.SourceReport;
import bindery.peer.v1.UnlinkedReport;
import bindery.raft.ReplicatedStore;
import bindery.store.StoreView;
import bindery.store.model.Guests;
import bindery.store.model.SourceMode;
import bindery.v1.FeederConnection;
import bindery.v1.SyncProgress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Shows which feeders are connected, which sources are disconnected or behind, and how far their
 * resyncs have come, across the whole cluster. It is an immutable view of the last report of this
 * node's {@link NodeReporter}.
 */
public final class FeederActivity {
  private static final int HOSTS_MAX = 3;

  private final Map<Integer, SourceReport> reports = new HashMap<>();
  private final FailedIdQueries failedIdQueries;
  private final Map<String, List<FeederConnection>> connections;
  private final List<FeederConnection> lastConnections;
  private final UnlinkedReport unlinked;
  private final Map<Integer, MissedRenewals> missedRenewals;

  public FeederActivity(NodeReport report) {
    failedIdQueries = report.getFailedIdQueries();
    unlinked = report.getUnlinked();
    lastConnections = report.getLastConnectionsList();
    missedRenewals = report.getMissedRenewalsMap();
    connections =
        report.getClusterConnectionsList().stream()
            .collect(Collectors.groupingBy(FeederConnection::getSource));
    report.getSourcesList().forEach(source -> reports.put(source.getId(), source));
  }

  public static FeederActivity of(ReplicatedStore replica) {
    return new FeederActivity(replica.publishedReport());
  }

  public boolean isDisconnected(Source source) {
    return reportOf(source).getDisconnected();
  }

  /**
   * Returns true if there are long-running sources, and each of them is disconnected or silent.
   * One-time imports do not count, because no updates are expected from them.
   */
  boolean haveAllStopped(List<Source> sources, Predicate<Source> isSilent) {
    List<Source> longRunning = sources.stream().filter(this::isLongRunning).toList();
    return !longRunning.isEmpty()
        && longRunning.stream().allMatch(isSilent.or(this::isDisconnected));
  }

  // A row of converted data can lack the flag, and there is no report just after a start.
  boolean isLongRunning(Source source) {
    return SourceMode.isLongRunning(source) || reportOf(source).getLongRunning();
  }

  /** Returns true if a long-running feeder that is no guest is connected to a node. */
  boolean isFollowed(Source source) {
    return isLongRunning(source)
        && Guests.excludeFrom(source).stream()
            .anyMatch(each -> connection(source, each).isPresent());
  }

  /**
   * Returns the time since any node last had contact with one of the source's feeders: 0 while one
   * is connected, and empty if there has been no contact.
   *
   * @param nowMillis the current time by the cluster's clock, in milliseconds since 1970
   */
  public OptionalLong heardMillis(Source source, long nowMillis) {
    List<Feeder> feeders = Guests.excludeFrom(source);
    if (feeders.stream().anyMatch(each -> connection(source, each).isPresent())) {
      return OptionalLong.of(0);
    }
    SourceReport report = reportOf(source);
    LongStream.Builder ages = LongStream.builder();
    if (report.hasIdleMillis()) {
      ages.add(report.getIdleMillis());
    }
    if (report.hasRelayedIdleMillis()) {
      ages.add(report.getRelayedIdleMillis());
    }
    // The reports omit one-time imports, and all contact before the cluster's last restart.
    long stored =
        feeders.stream()
            .mapToLong(Feeder::getLastItemMillis)
            .reduce(source.getLastItemMillis(), Math::max);
    if (stored != 0) {
      ages.add(Math.max(0, nowMillis - stored));
    }
    return ages.build().min();
  }

  /** Returns the lag of the source's slowest feeder; empty if no connected feeder reports one. */
  public OptionalLong lagMillis(Source source) {
    SourceReport report = reportOf(source);
    return report.hasLagMillis() ? OptionalLong.of(report.getLagMillis()) : OptionalLong.empty();
  }

  /** Returns the progress of the source's resync; empty if none is open or nothing is known yet. */
  public Optional<SyncProgress> sync(Source source) {
    SourceReport report = reportOf(source);
    // The caller's view of the store may be newer than the report.
    return report.hasSync() && ResyncTracker.isOpen(source, report.getSync())
        ? Optional.of(report.getSync().getProgress())
        : Optional.empty();
  }

  /** Returns the connection of a feeder's current session; empty if no reachable member has it. */
  public Optional<FeederConnection> connection(Source source, Feeder feeder) {
    return connections(source, feeder)
        .filter(each -> !each.getWaiting() && each.getSession() == feeder.getSession())
        .findFirst();
  }

  /** Returns the last connection of a long-running feeder; empty while it is connected. */
  public Optional<FeederConnection> lastConnection(Source source, Feeder feeder) {
    return lastConnections.stream()
        .filter(
            each ->
                each.getSource().equals(source.getName())
                    && each.getFeeder().equals(feeder.getName())
                    && each.getSession() == feeder.getSession())
        .findFirst();
  }

  /**
   * Returns where a few of these feeders are or were connected from, to continue a sentence. The
   * remedies send the operator to that host. Returns "" if no address is known.
   */
  String describeHosts(Source source, Stream<Feeder> feeders) {
    return feeders
        .flatMap(feeder -> describeHost(source, feeder).stream())
        .limit(HOSTS_MAX)
        .collect(Collectors.joining());
  }

  private Optional<String> describeHost(Source source, Feeder feeder) {
    return connection(source, feeder)
        .map(each -> " is connected from " + locate(each))
        .or(
            () ->
                lastConnection(source, feeder)
                    .map(each -> " was last connected from " + locate(each)))
        .map(where -> "; feeder " + feeder.getName() + where);
  }

  /** Names the address with the node, because a loopback address identifies a host only so. */
  static String locate(FeederConnection connection) {
    return connection.getAddress() + " (via node " + connection.getNode() + ")";
  }

  /** Returns the processes that wait to use a feeder's name. */
  List<FeederConnection> waiting(Source source, Feeder feeder) {
    return connections(source, feeder).filter(FeederConnection::getWaiting).toList();
  }

  /** Returns true if a guest has a session, or still asks for its owner's name between two. */
  boolean isGuestRunning(Source source, Feeder guest) {
    return connection(source, guest).isPresent()
        || connections.getOrDefault(source.getName(), List.of()).stream()
            .anyMatch(each -> each.getWaiting() && each.getGuestName().equals(guest.getName()));
  }

  private Stream<FeederConnection> connections(Source source, Feeder feeder) {
    return connections.getOrDefault(source.getName(), List.of()).stream()
        .filter(each -> each.getFeeder().equals(feeder.getName()));
  }

  /** Returns the live leases without a link; none if the links have changed since the search. */
  UnlinkedReport unlinked(StoreView view) {
    return unlinked.getSourcesCount() > 0 && unlinked.getLinksChanged() == view.linksChanged()
        ? unlinked
        : UnlinkedReport.getDefaultInstance();
  }

  Optional<MissedRenewals> missedRenewals(Source source) {
    return Optional.ofNullable(missedRenewals.get(source.getId()));
  }

  /** Returns the requestors that need IDs which the sources may not supply. */
  FailedIdQueries failedIdQueries() {
    return failedIdQueries;
  }

  private SourceReport reportOf(Source source) {
    return reports.getOrDefault(source.getId(), SourceReport.getDefaultInstance());
  }
}
