package bindery.store.source;

import bindery.log.v1.Feeder;
import bindery.log.v1.Source;
import bindery.log.v1.SourceGap;
import bindery.model.DhcpTime;
import bindery.store.model.Guests;
import bindery.store.model.SourceMode;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Describes when a source was in use. Times are seconds since 2000, and {@link Long#MAX_VALUE}
 * means never.
 *
 * @param followedFrom when its first long-running feeder started
 * @param lastContact when one of its feeders last sent anything
 */
public record SourceActivity(long followedFrom, long lastContact, long removedAt) {
  /**
   * Derives the times from a source and its stored gaps.
   *
   * @param source null if it was removed
   */
  public static SourceActivity of(@Nullable Source source, List<SourceGap> gaps) {
    LongStream.Builder followed = LongStream.builder();
    SourceGap removal = SourceGap.getDefaultInstance();
    for (SourceGap gap : gaps) {
      switch (gap.getReason()) {
        case REMOVED -> removal = gap;
        case NOT_FED, ABSENT -> followed.add(gap.getUntil() + 1);
        case SILENT, MISSED, REASON_UNSPECIFIED, UNRECOGNIZED -> followed.add(gap.getSince());
      }
    }
    if (source == null) {
      long lastContact = removal.getLastItem() == 0 ? removal.getUntil() : removal.getLastItem();
      return new SourceActivity(
          earliest(followed),
          DhcpTime.ofUnixSeconds(lastContact),
          DhcpTime.ofUnixSeconds(removal.getUntil()));
    }
    for (Feeder feeder : source.getFeedersList()) {
      LongStream.of(feeder.getLiveSince(), feeder.getCoverage().getAccountedUntil())
          .filter(time -> time != 0)
          .forEach(followed);
    }
    boolean isFollowed = SourceMode.isLongRunning(source) || SourceMode.hasFollowingFeeder(source);
    return new SourceActivity(
        isFollowed ? earliest(followed) : Long.MAX_VALUE,
        DhcpTime.ofUnixMillis(lastContactMillis(source)),
        Long.MAX_VALUE);
  }

  private static long earliest(LongStream.Builder unixSeconds) {
    return unixSeconds.build().map(DhcpTime::ofUnixSeconds).min().orElse(Long.MAX_VALUE);
  }

  /** Returns the time of the last contact in milliseconds since 1970. A confirmation counts. */
  public static long lastContactMillis(Source source) {
    return Guests.excludeFrom(source).stream()
        .mapToLong(Feeder::getLastItemMillis)
        .reduce(source.getLastItemMillis(), Math::max);
  }

  /** Returns the last second in which a grant that the source has reported can be valid. */
  public long holdsUntil(long lifetime) {
    return Math.min(removedAt, lastContact + lifetime);
  }
}
