package bindery.feed;

import bindery.v1.Open;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** Holds the latest session of each feeder on this node, for monitoring. Thread-safe. */
public final class SessionRegistry {
  private record Key(String source, String feeder) {}

  private record Registration(SessionActivity activity, Consumer<Status> closer) {}

  private final Map<Key, Registration> sessions = new ConcurrentHashMap<>();

  void add(Open open, SessionActivity activity, Consumer<Status> closer) {
    sessions.merge(
        new Key(open.getSource(), open.getFeeder()),
        new Registration(activity, closer),
        (first, second) ->
            first.activity().session() > second.activity().session() ? first : second);
  }

  /** Returns the open sessions, and those that have ended since the previous call. */
  public List<SessionSnapshot> poll(long nowNanos) {
    List<SessionSnapshot> snapshots = new ArrayList<>();
    sessions.forEach(
        (key, registration) -> {
          SessionSnapshot snapshot = registration.activity().snapshot(nowNanos);
          snapshots.add(snapshot);
          if (snapshot.endNanos().isPresent()) {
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
