package bindery.routes;

import bindery.wire.ClientData;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serializes access to the {@link DelegationTable}, logs prefixes without a route, and tracks
 * whether a server answers. Any thread.
 */
final class Delegations implements DelegationReceiver {
  private static final Logger LOG = LoggerFactory.getLogger(Delegations.class);
  private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final long RECOMPUTE_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final RoutePlan plan;
  private final Runnable wake;
  private final LongSupplier nanos;

  @GuardedBy("this") private final DelegationTable table;

  @GuardedBy("this") private String awayReason = "no server has answered yet";

  @GuardedBy("this") private int recoveries;

  @GuardedBy("this") private int heldBack;

  @GuardedBy("this") private long completedNanos;

  @GuardedBy("this") private long reportedNanos;

  @GuardedBy("this") private long recomputedNanos;

  /**
   * Creates one that has received nothing.
   *
   * @param wake runs when the plan may have changed
   * @param nanos a monotonic clock
   */
  Delegations(RoutePlan plan, DelegationTable table, Runnable wake, LongSupplier nanos) {
    this.plan = plan;
    this.table = table;
    this.wake = wake;
    this.nanos = nanos;
    completedNanos = nanos.getAsLong();
    recomputedNanos = completedNanos;
    reportedNanos = completedNanos - REPORT_NANOS;
  }

  @Override
  public synchronized void retain(Set<Subject> subjects) {
    table.retain(subjects);
    wake.run();
  }

  @Override
  public synchronized void beginRound() {
    table.beginRound();
  }

  @Override
  public synchronized void answered(Subject subject, ClientData data) {
    table.answered(subject, data);
    wake.run();
  }

  @Override
  public synchronized boolean endRound(Set<Subject> complete, Set<Subject> unanswered) {
    return table.endRound(complete, unanswered);
  }

  @Override
  public synchronized void complete(Predicate<String> isCovered, boolean isWholeScope) {
    int held = plan.complete(isCovered);
    if (held > 0 && held != heldBack) {
      LOG.warn(
          "event=routes_held_back {} of {} routes are not in the answer, which is more than"
              + " --remove-limit allows; they stay until their leases expire. If the server is"
              + " right, start once with --remove-limit 100%",
          held, plan.figures().wanted());
    }
    heldBack = held;
    reportLeftOut();
    if (isWholeScope) {
      completedNanos = nanos.getAsLong();
    }
    if (!awayReason.isEmpty()) {
      awayReason = "";
      recoveries++;
    }
    wake.run();
  }

  @Override
  public synchronized void changed(Subject subject, ClientData data) {
    table.changed(subject, data);
    wake.run();
  }

  @Override
  public synchronized void changedAnywhere(Optional<Subject> subject, ClientData data) {
    if (table.changedAnywhere(subject, data)) {
      wake.run();
    }
  }

  @Override
  public synchronized Set<Subject> takeDoubtful() {
    return table.takeDoubtful();
  }

  @Override
  public synchronized void away(String reason) {
    if (!reason.equals(awayReason)) {
      LOG.warn("event=delegations_unknown no server answers; keeping existing routes: {}", reason);
    }
    awayReason = reason;
  }

  /** Does the periodic work. Call it about once a second, and after the interfaces changed. */
  synchronized void maintain(boolean haveInterfacesChanged) {
    long now = nanos.getAsLong();
    if (haveInterfacesChanged || now - recomputedNanos >= RECOMPUTE_NANOS) {
      table.recompute();
      recomputedNanos = now;
    }
    if (recoveries > 0 && now - reportedNanos >= REPORT_NANOS) {
      reportLeftOut();
    }
  }

  @GuardedBy("this") private void reportLeftOut() {
    List<String> named = table.takeUnreported();
    if (!named.isEmpty()) {
      reportedNanos = nanos.getAsLong();
      LOG.warn(
          "event=prefixes_without_route {} delegated prefixes have no route: {}",
          table.leftOut(),
          String.join("; ", named));
    }
  }

  /** Returns how many delegated prefixes get no route. */
  synchronized int leftOut() {
    return table.leftOut();
  }

  /** Returns why no server answers; empty if one does. */
  synchronized String awayReason() {
    return awayReason;
  }

  /** Returns how often a complete answer followed the start or a time without answers. */
  synchronized int recoveries() {
    return recoveries;
  }

  /** Returns the time since all subjects were last queried, or since the start. */
  synchronized double ageSeconds() {
    return (nanos.getAsLong() - completedNanos) / 1e9;
  }
}
