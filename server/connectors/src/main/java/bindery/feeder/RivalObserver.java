package bindery.feeder;

import bindery.feeder.NameState.Event;
import bindery.v1.CheckFeederResponse;
import bindery.v1.CheckFeederResponse.SessionState;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Turns the checks of another session of a feeder's name into the events of {@link NameState}. An
 * instance serves one wait. Times are by the monotonic clock. Not thread-safe.
 */
final class RivalObserver {
  // More real clients than an operator uses to test a copy of a server.
  private static final int CLIENTS_MIN = 10;
  private static final Duration OVERLAP_MAX = Duration.ofMinutes(1);
  private static final Duration IDLE_TIME = Duration.ofMinutes(1);
  private static final Duration REPORT_DELAY_MAX = Duration.ofSeconds(2);
  private static final Duration RECONNECT_TIME = Duration.ofSeconds(5);

  // A feeder needs 15 s to notice that its node is frozen.
  private static final Duration FAILOVER_TIME = Duration.ofSeconds(25);

  private @Nullable CheckFeederResponse last;
  private long startNanos;
  private long absentSinceNanos;
  private long idleSinceNanos;

  // A check lacks these two while the rival's node is out of reach.
  private boolean isLongRunning;
  private long lastGrant;

  /** Takes the result of a check, and returns the events that it shows, in their order. */
  Set<Event> observe(CheckFeederResponse other, long nowNanos) {
    if (last == null) {
      restartOverlap(nowNanos);
      onCheckFailed(nowNanos);
    }
    observeGrants(other, nowNanos);
    SessionState state = other.getState();
    // Unlike the state, this is also known if the other session's node is out of reach.
    boolean hasWritten =
        last != null
            && (last.getSession() != other.getSession()
                || last.getLastSequence() != other.getLastSequence());
    last = other;
    isLongRunning |= other.getLongRunning();
    boolean isPresent = state == SessionState.ACTIVE || state == SessionState.SILENT || hasWritten;
    if (isPresent) {
      absentSinceNanos = nowNanos;
    }
    long overlapNanos =
        nowNanos - TimeUnit.MILLISECONDS.toNanos(other.getSilentMillis()) - startNanos;
    Duration absence = state == SessionState.CLOSED ? RECONNECT_TIME : FAILOVER_TIME;
    boolean hasLeft = nowNanos - absentSinceNanos >= absence.toNanos();
    boolean isIdle = other.getLongRunning() && nowNanos - idleSinceNanos >= IDLE_TIME.toNanos();
    boolean mayBeLongRunning =
        other.getLongRunning() || state == SessionState.SESSION_STATE_UNSPECIFIED;

    Set<Event> events = EnumSet.allOf(Event.class);
    events.removeIf(
        event ->
            !switch (event) {
              case NAME_FREE -> state != SessionState.ACTIVE;
              case RIVAL_ANSWERS ->
                  state == SessionState.ACTIVE && overlapNanos > REPORT_DELAY_MAX.toNanos();
              case RIVAL_TOOK_OVER -> other.getTookOver();
              case RIVAL_IS_PACKAGED -> other.getInstance() != 0;
              case OVERLAP_ENDED ->
                  isPresent && mayBeLongRunning && overlapNanos > OVERLAP_MAX.toNanos();
              case CLIENTS_MOVED ->
                  (hasLeft || isIdle) && other.getGuest().getMovedClients() >= CLIENTS_MIN;
              case RIVAL_LEFT -> hasLeft;
              case OWN_SESSION, RELOADED, OPENED, OPEN_REFUSED, FENCED, CHECK_REFUSED -> false;
            });
    return events;
  }

  private void observeGrants(CheckFeederResponse other, long nowNanos) {
    long countBefore =
        last != null && last.getSession() == other.getSession() ? last.getGrants().getCount() : 0;
    if (!other.hasGrants() || other.getGrants().getCount() != countBefore) {
      idleSinceNanos = nowNanos;
    }
    lastGrant = Math.max(lastGrant, other.getGrants().getNewestCltt());
  }

  /**
   * Notes a failed check. The rival may be unable to connect too, so its absence proves nothing.
   */
  void onCheckFailed(long nowNanos) {
    idleSinceNanos = nowNanos;
    absentSinceNanos = nowNanos;
  }

  void restartOverlap(long nowNanos) {
    startNanos = nowNanos;
  }

  boolean hasObserved() {
    return last != null;
  }

  /** Returns the result of the last check; an empty one before the first. */
  CheckFeederResponse last() {
    return last == null ? CheckFeederResponse.getDefaultInstance() : last;
  }

  /** Returns whether the rival follows a server, unlike an import. */
  boolean isLongRunning() {
    return isLongRunning;
  }

  /** Returns the latest CLT that the rival has sent; empty if it is unknown. */
  Optional<Instant> lastGrant() {
    return lastGrant == 0 ? Optional.empty() : Optional.of(Instant.ofEpochSecond(lastGrant));
  }
}
