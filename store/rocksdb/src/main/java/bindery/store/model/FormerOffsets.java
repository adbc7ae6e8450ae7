package bindery.store.model;

import bindery.log.v1.FeederClock;
import bindery.log.v1.FeederClockOrBuilder;
import bindery.log.v1.FormerOffset;
import bindery.model.DhcpTime;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * Holds the offsets that a server's clock had before its recent steps. A client counts a lifetime
 * on its own clock, so a forward step of the server's clock must not shorten earlier grants.
 *
 * <p>A lease does not record which clock wrote it. So each offset applies to the range of times
 * that the clock showed while it had that offset. Where ranges overlap, the slowest clock decides.
 * Therefore no lease lasts longer than it would have without the step.
 *
 * <p>An offset is kept for a day plus the size of its step, and at most for a week. There is a
 * limit because answers must find each lease's source meanwhile. A client that has not renewed by
 * then has much more time left than the step takes away.
 *
 * <p>Part of the replicated rules. Immutable. Offsets are seconds, and times are seconds since
 * 2000, unless their name says otherwise.
 */
public final class FormerOffsets {
  public static final FormerOffsets NONE = new FormerOffsets(List.of());

  // Each entry of the source rewrites the row that lists them.
  private static final int OFFSETS_MAX = 4;

  private static final long KEEP_SECONDS_MIN = Duration.ofDays(1).toSeconds();
  private static final long KEEP_SECONDS_MAX = Duration.ofDays(7).toSeconds();

  // Batches that were delayed look like a slow clock, but they arrive together.
  private static final long REPORTED_MILLIS_MIN = 5_000;

  private final List<FormerOffset> offsets;

  private FormerOffsets(List<FormerOffset> offsets) {
    this.offsets = offsets;
  }

  /** Returns the offsets that a clock still has at this cluster time. */
  public static FormerOffsets of(FeederClockOrBuilder clock, long now) {
    return clock.getFormerOffsetsCount() == 0
        ? NONE
        : new FormerOffsets(
            clock.getFormerOffsetsList().stream()
                .filter(each -> DhcpTime.ofUnixSeconds(each.getKeptUntil()) > now)
                .toList());
  }

  /** Deletes the outdated offsets of a clock. Call it before {@link ServerClock#observe}. */
  public static void deleteOutdated(FeederClock.Builder clock, ClusterTime time) {
    // An offset from before cluster time was set back refers to the wrong cluster time.
    List<FormerOffset> kept =
        ServerClock.unconfirmedStepSeconds(clock, 0) < 0
            ? List.of()
            : of(clock, time.second()).offsets;
    clock.clearFormerOffsets().addAllFormerOffsets(kept);
    if (kept.isEmpty()) {
      clock.clearOffsetSince();
    }
  }

  /**
   * Saves the offset of a clock whose new report is a step. Call it before {@link
   * ServerClock#observe}, with the same parameters.
   */
  public static void recordStep(
      FeederClock.Builder clock, long clockMillis, long stampMillis, ClusterTime time) {
    long next = (clockMillis - time.unixMillis()) / 1_000;
    long step = next - ServerClock.secondsAhead(clock);
    boolean isClusterTimeInDoubt =
        ServerClock.unconfirmedStepSeconds(clock, 0) != 0
            || time.millisSince(stampMillis) >= REPORTED_MILLIS_MIN;
    if (step > 0 && isClusterTimeInDoubt) {
      // The nodes' clocks have more likely gone back than the server's clock forward.
      clock.clearFormerOffsets().clearOffsetSince();
      return;
    }
    // A step back is saved too, because a later one can go further forward.
    if (clock.getSampledMillis() - clock.getSteppedMillis() >= REPORTED_MILLIS_MIN) {
      long offset = ServerClock.credibleSecondsAhead(clock);
      long keep = Math.min(KEEP_SECONDS_MIN + Math.abs(step), KEEP_SECONDS_MAX);
      if (clock.getFormerOffsetsCount() == OFFSETS_MAX) {
        clock.removeFormerOffsets(0);
      }
      clock.addFormerOffsets(
          FormerOffset.newBuilder()
              .setSeconds(offset)
              .setSince(clock.getOffsetSince())
              .setUntil(time.unixSeconds() + offset + 1) // the offset is rounded
              .setKeptUntil(time.unixSeconds() + keep));
    }
    // The step happened at some time after the last report.
    clock.setOffsetSince(clock.getSampledMillis() / 1_000 + next - 1);
  }

  private boolean isEmpty() {
    return offsets.isEmpty();
  }

  /** Returns these offsets and those of another clock. */
  public FormerOffsets plus(FormerOffsets other) {
    if (isEmpty() || other.isEmpty()) {
      return isEmpty() ? other : this;
    }
    return new FormerOffsets(Stream.concat(offsets.stream(), other.offsets.stream()).toList());
  }

  /** Returns the offsets after a step of cluster time that the server may not have made. */
  public FormerOffsets lowerBy(long seconds) {
    return new FormerOffsets(
        offsets.stream()
            .map(each -> each.toBuilder().setSeconds(each.getSeconds() - seconds).build())
            .toList());
  }

  /** Returns the lowest of these offsets and the present one. */
  public long slowest(long present) {
    return offsets.stream().mapToLong(FormerOffset::getSeconds).reduce(present, Math::min);
  }

  /** Returns the offset by which a grant expires. Its time is by the server's clock. */
  public long offsetOfGrant(long granted, long present) {
    long offset = present;
    // An answer calls this for each lease, so it creates no iterator.
    for (int i = 0; i < offsets.size(); i++) {
      FormerOffset each = offsets.get(i);
      if (granted >= DhcpTime.ofUnixSeconds(each.getSince())
          && granted <= DhcpTime.ofUnixSeconds(each.getUntil())) {
        offset = Math.min(offset, each.getSeconds());
      }
    }
    return offset;
  }
}
