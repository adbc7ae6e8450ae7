package bindery.store.model;

import bindery.log.v1.FeederClockOrBuilder;
import bindery.log.v1.FormerOffset;
import bindery.model.DhcpTime;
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
 * <p>{@link ServerClock} stores them. Part of the replicated rules. Immutable. Offsets are seconds,
 * and times are seconds since 2000, unless their name says otherwise.
 */
public final class FormerOffsets {
  public static final FormerOffsets NONE = new FormerOffsets(List.of());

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

  List<FormerOffset> toList() {
    return offsets;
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
