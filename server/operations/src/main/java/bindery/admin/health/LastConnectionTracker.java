package bindery.admin.health;

import bindery.log.v1.Feeder;
import bindery.log.v1.Source;
import bindery.peer.v1.NodeReport;
import bindery.v1.FeederConnection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Remembers from where each long-running feeder was last connected, so that an operator can find
 * the host of a stopped feeder. The store has no addresses. A restarted node learns them from the
 * other members' reports, so they are lost only if all nodes are down at once. Keeps at most one
 * entry for each feeder in the store. Not thread-safe.
 */
final class LastConnectionTracker {
  private record SessionKey(String source, String feeder, long session) {
    static SessionKey of(FeederConnection connection) {
      return new SessionKey(
          connection.getSource(), connection.getFeeder(), connection.getSession());
    }
  }

  private final Map<SessionKey, FeederConnection> known = new HashMap<>();

  /** Takes the connections from the report of a node, which may be this one. */
  void observe(String node, NodeReport report) {
    report.getConnectionsList().forEach(each -> remember(node, each));
    // A session can begin and end between two reports.
    report.getClosedConnectionsList().forEach(each -> remember(node, each));
    report.getLastConnectionsList().forEach(each -> known.putIfAbsent(SessionKey.of(each), each));
  }

  private void remember(String node, FeederConnection connection) {
    if (connection.getLongRunning() && !connection.getWaiting()) {
      known.put(
          SessionKey.of(connection),
          FeederConnection.newBuilder()
              .setSource(connection.getSource())
              .setFeeder(connection.getFeeder())
              .setSession(connection.getSession())
              .setAddress(connection.getAddress())
              .setNode(node)
              .build());
    }
  }

  /**
   * Returns the last connections of the feeders that are not connected. Forgets removed feeders,
   * and sessions that a later one has replaced, because that one may have come from another host.
   */
  List<FeederConnection> findDisconnected(List<Source> sources, List<FeederConnection> connected) {
    Set<SessionKey> latest = new HashSet<>();
    for (Source source : sources) {
      for (Feeder feeder : source.getFeedersList()) {
        latest.add(new SessionKey(source.getName(), feeder.getName(), feeder.getSession()));
      }
    }
    known.keySet().retainAll(latest);
    Map<SessionKey, FeederConnection> disconnected = new HashMap<>(known);
    connected.forEach(each -> disconnected.remove(SessionKey.of(each)));
    return List.copyOf(disconnected.values());
  }
}
