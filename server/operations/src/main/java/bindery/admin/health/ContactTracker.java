package bindery.admin.health;

import bindery.peer.v1.SourceReport;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/**
 * Tracks when any node last had contact with a long-running feeder of one source. Times are by the
 * monotonic clock. Not thread-safe.
 *
 * <p>A member's new report replaces its previous one, even with an earlier time: a node learns only
 * from a keepalive timeout that an open session has been dead for a while. A member that is
 * unreachable or has restarted keeps its last reported time.
 */
final class ContactTracker {
  private final Map<String, Long> directNanos = new HashMap<>();
  private final Map<String, Long> relayedNanos = new HashMap<>();
  private OptionalLong endedNanos = OptionalLong.empty();
  private OptionalLong openNanos = OptionalLong.empty();

  /** Records a session on this node; {@code endNanos} is empty if it is open. */
  void addLocal(OptionalLong endNanos, long nowNanos) {
    if (endNanos.isEmpty()) {
      openNanos = OptionalLong.of(nowNanos);
      return;
    }
    if (endedNanos.isEmpty() || endNanos.getAsLong() - endedNanos.getAsLong() > 0) {
      endedNanos = endNanos;
    }
    if (!openNanos.equals(OptionalLong.of(nowNanos))) { // unless another session is still open
      openNanos = OptionalLong.empty();
    }
  }

  void addMember(String member, SourceReport report, long receivedNanos) {
    if (report.hasIdleMillis()) {
      directNanos.put(
          member, receivedNanos - TimeUnit.MILLISECONDS.toNanos(report.getIdleMillis()));
    }
    if (report.hasRelayedIdleMillis()) {
      relayedNanos.put(
          member, receivedNanos - TimeUnit.MILLISECONDS.toNanos(report.getRelayedIdleMillis()));
    }
  }

  boolean hasContactWithin(Duration duration, long nowNanos) {
    LongStream all =
        LongStream.concat(local(), LongStream.concat(times(directNanos), times(relayedNanos)));
    return all.anyMatch(nanos -> nowNanos - nanos < duration.toNanos());
  }

  void describe(SourceReport.Builder report, long nowNanos) {
    idleMillis(local(), nowNanos).ifPresent(report::setIdleMillis);
    idleMillis(times(directNanos), nowNanos).ifPresent(report::setRelayedIdleMillis);
  }

  private LongStream local() {
    return LongStream.concat(openNanos.stream(), endedNanos.stream());
  }

  private static LongStream times(Map<String, Long> byMember) {
    return byMember.values().stream().mapToLong(Long::longValue);
  }

  private static OptionalLong idleMillis(LongStream contacts, long nowNanos) {
    return contacts
        .map(nanos -> Math.max(0, TimeUnit.NANOSECONDS.toMillis(nowNanos - nanos)))
        .min();
  }
}
