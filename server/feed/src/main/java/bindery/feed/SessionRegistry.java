package bindery.feed;

import bindery.grpc.ClientConnection;
import bindery.log.v1.Feeder;
import bindery.log.v1.Source;
import bindery.peer.v1.NodeReport;
import bindery.v1.FeederConnection;
import bindery.v1.Open;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Holds the latest session of each feeder on this node, and the feeders that wait for their name.
 * Thread-safe.
 */
public final class SessionRegistry {
  private static final Duration WAITER_LIFETIME = Duration.ofSeconds(5);
  private static final int WAITERS_PER_SOURCE_MAX = 16;

  private record Key(String source, String feeder) {}

  private record Registration(
      SessionActivity activity, ClientConnection client, Consumer<Status> closer) {
    FeederConnection describe(long nowNanos) {
      return activity.describe(client, nowNanos);
    }
  }

  private record Waiter(FeederConnection connection, long seenNanos) {}

  private final LongSupplier nanoClock;
  private final Map<Key, Registration> sessions = new ConcurrentHashMap<>();

  // The sessions that poll has removed.
  private final Map<Key, FeederConnection> closed = new ConcurrentHashMap<>();
  private final Map<Long, Waiter> waitersByInstance = new ConcurrentHashMap<>();

  public SessionRegistry(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  void add(Open open, SessionActivity activity, ClientConnection client, Consumer<Status> closer) {
    waitersByInstance.remove(open.getInstance());
    sessions.merge(
        new Key(open.getSource(), open.getFeeder()),
        new Registration(activity, client, closer),
        (first, second) ->
            first.activity().session() > second.activity().session() ? first : second);
  }

  /**
   * Lists a waiting feeder for a few seconds, unless its source has {@value
   * #WAITERS_PER_SOURCE_MAX} others. The source must exist, which bounds the list.
   */
  synchronized void addWaiter(FeederConnection waiter) {
    long others =
        waitersByInstance.values().stream()
            .map(Waiter::connection)
            .filter(
                other ->
                    other.getSource().equals(waiter.getSource())
                        && other.getInstance() != waiter.getInstance())
            .count();
    if (others < WAITERS_PER_SOURCE_MAX) {
      waitersByInstance.put(waiter.getInstance(), new Waiter(waiter, nanoClock.getAsLong()));
    }
  }

  /** Returns the open sessions, which may be fenced, and the waiting feeders. */
  public List<FeederConnection> connections() {
    long now = nanoClock.getAsLong();
    waitersByInstance
        .values()
        .removeIf(waiter -> now - waiter.seenNanos() > WAITER_LIFETIME.toNanos());
    return Stream.concat(
            sessions.values().stream()
                .filter(each -> !each.activity().hasEnded())
                .map(each -> each.describe(now)),
            waitersByInstance.values().stream().map(Waiter::connection))
        .toList();
  }

  /** Returns the closed sessions that are still their feeders' latest, and forgets the others. */
  public List<FeederConnection> closedConnections(List<Source> sources) {
    Set<Long> latest =
        sources.stream()
            .flatMap(source -> source.getFeedersList().stream())
            .map(Feeder::getSession)
            .collect(Collectors.toSet());
    closed.values().removeIf(connection -> !latest.contains(connection.getSession()));
    return List.copyOf(closed.values());
  }

  /** Returns this node's sessions of one feeder, in the form in which other nodes report theirs. */
  NodeReport report(String source, String feeder) {
    Key key = new Key(source, feeder);
    NodeReport.Builder report = NodeReport.newBuilder();
    Registration latest = sessions.get(key);
    if (latest == null) {
      Optional.ofNullable(closed.get(key)).ifPresent(report::addClosedConnections);
    } else if (latest.activity().hasEnded()) {
      report.addClosedConnections(latest.describe(nanoClock.getAsLong()));
    } else {
      report.addConnections(latest.describe(nanoClock.getAsLong()));
    }
    return report.build();
  }

  /** Returns the open sessions, and those that have ended since the previous call. */
  public List<SessionSnapshot> poll(long nowNanos) {
    List<SessionSnapshot> snapshots = new ArrayList<>();
    sessions.forEach(
        (key, registration) -> {
          SessionSnapshot snapshot = registration.activity().snapshot(nowNanos);
          snapshots.add(snapshot);
          if (snapshot.endNanos().isPresent()) {
            closed.put(key, registration.describe(nanoClock.getAsLong()));
            sessions.remove(key, registration);
          }
        });
    return snapshots;
  }

  /**
   * Closes the streams of long-running feeders, so that they connect to another node. An idle
   * feeder would not notice that this node is cut off from the cluster.
   */
  public void failOverLongRunning() {
    Status status =
        Status.UNAVAILABLE.withDescription("the node has no leader; connect to another node");
    for (Registration registration : sessions.values()) {
      if (registration.activity().isLongRunning()) {
        registration.closer().accept(status);
      }
    }
  }
}
