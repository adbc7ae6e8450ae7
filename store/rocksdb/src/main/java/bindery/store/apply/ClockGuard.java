package bindery.store.apply;

import bindery.log.v1.ClockJump;
import bindery.log.v1.ClockJump.Verdict;
import bindery.log.v1.Command;
import bindery.log.v1.Group;
import bindery.log.v1.Source;
import bindery.store.model.ClusterTime;
import bindery.store.rocks.MetaRowCodec;
import bindery.store.rocks.RowBatch;
import bindery.store.rocks.RowReader;
import bindery.store.row.ColumnFamily;
import bindery.store.row.MetaKey;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.LongPredicate;

/**
 * Derives each entry's cluster time from its timestamp, so that wrong clocks destroy nothing.
 *
 * <p>A running cluster logs an entry every few seconds. A larger step forward is a jump: an outage
 * or a wrong clock, which look the same. Cluster time follows it, but the purge ignores it for a
 * day of small steps. Cluster time goes back only to undo a jump, or if a source's clock agrees
 * with the members' clocks. Otherwise it waits for them. Times are milliseconds since 1970.
 */
public final class ClockGuard {
  /** The smallest jump. Part of the replicated rules. */
  public static final Duration JUMP_MIN = Duration.ofMinutes(5);

  private static final long HOLD_MILLIS = Duration.ofDays(1).toMillis();
  private static final long WAIT_MILLIS_MAX = Duration.ofHours(1).toMillis();
  // Machines without a battery all boot with the same early time.
  private static final long PLAUSIBLE_FROM = Instant.parse("2025-01-01T00:00:00Z").toEpochMilli();

  private final long jumpMillis;

  public ClockGuard(Duration jumpMin) {
    jumpMillis = jumpMin.toMillis();
  }

  /** Returns the last jump; the default instance if there is none. */
  public static ClockJump lastJump(RowReader reader) {
    byte[] row = reader.get(MetaKey.CLOCK_JUMP);
    return row == null
        ? ClockJump.getDefaultInstance()
        : MetaRowCodec.parse("meta row clock-jump", ClockJump.parser(), row);
  }

  /** Returns cluster time without a jump that is not trusted yet. */
  public static ClusterTime withoutJump(RowReader reader, ClusterTime time) {
    ClockJump jump = lastJump(reader);
    return jump.getHoldMillis() == 0
        ? time
        : new ClusterTime(time.unixMillis() - jump.getAheadMillis());
  }

  /**
   * Returns the time of an entry.
   *
   * @param writeBatch is run after a jump or its undoing, which the entry's command must see. If
   *     the entry is then replayed, the stored time shows that this is done
   */
  ClusterTime advance(
      RowReader reader, RowBatch batch, long index, Command command, Runnable writeBatch) {
    long before = MetaRowCodec.readNumber(reader, MetaKey.CLUSTER_TIME);
    long stamp = command.getProposedAtMillis();
    ClockJump jump = lastJump(reader);
    if (stamp < before - jumpMillis && shouldRewind(jump, before, command)) {
      ClusterTime time = new ClusterTime(stamp);
      List<Source.Builder> sources =
          FeederSessions.readSources(reader).stream().map(Source::toBuilder).toList();
      ClockRewind.apply(
          reader,
          batch,
          sources,
          time,
          isExplained(jump, stamp) ? Math.min(jump.getFromMillis(), stamp) : stamp);
      if (jump.getHoldMillis() == 0
          || !isExplained(jump, stamp)) { // the purge has trusted the time
        ForcedResync.apply(reader, batch, sources, ForcedResync.incarnationOf(index, stamp), time);
      }
      sources.forEach(source -> FeederSessions.write(batch, source));
      batch.delete(ColumnFamily.META, MetaKey.CLOCK_JUMP.toBytes());
      putTime(batch, stamp);
      writeBatch.run();
      return time;
    }
    long now = Math.max(before, stamp);
    boolean isJump = now - before > jumpMillis;
    if (isJump || jump.getHoldMillis() > 0) {
      ClockJump.Builder next = isJump ? extend(jump, before, now) : countDown(jump, now - before);
      judge(next, now, command);
      batch.put(
          ColumnFamily.META,
          MetaKey.CLOCK_JUMP.toBytes(),
          MetaRowCodec.encodeMessage(next.build()));
      putTime(batch, now);
    }
    if (isJump) {
      writeBatch.run();
    }
    return new ClusterTime(now);
  }

  private boolean isExplained(ClockJump jump, long stamp) {
    return jump.getAheadMillis() > 0 && stamp >= jump.getFromMillis() - jumpMillis;
  }

  private boolean shouldRewind(ClockJump jump, long before, Command command) {
    long stamp = command.getProposedAtMillis();
    if (stamp < PLAUSIBLE_FROM) {
      return false;
    }
    boolean hasWitness = anySourceClock(command, clock -> Math.abs(clock - stamp) <= jumpMillis);
    return isExplained(jump, stamp)
        ? hasWitness || (jump.getHoldMillis() > 0 && jump.getVerdict() != Verdict.CONFIRMED)
        : hasWitness && before - stamp > WAIT_MILLIS_MAX;
  }

  private static ClockJump.Builder extend(ClockJump jump, long before, long now) {
    boolean isHeld = jump.getHoldMillis() > 0;
    return ClockJump.newBuilder()
        .setFromMillis(isHeld ? jump.getFromMillis() : before)
        .setAheadMillis((isHeld ? jump.getAheadMillis() : 0) + now - before)
        .setHoldMillis(HOLD_MILLIS);
  }

  private static ClockJump.Builder countDown(ClockJump jump, long step) {
    return jump.getVerdict() == Verdict.CONTRADICTED
        ? jump.toBuilder()
        : jump.toBuilder().setHoldMillis(Math.max(0, jump.getHoldMillis() - step));
  }

  // A source whose clock matches neither time is wrong itself.
  private void judge(ClockJump.Builder jump, long now, Command command) {
    long unjumped = now - jump.getAheadMillis();
    if (anySourceClock(command, clock -> Math.abs(clock - now) <= jumpMillis)) {
      jump.setVerdict(Verdict.CONFIRMED);
    } else if (jump.getVerdict() == Verdict.UNCONFIRMED
        && anySourceClock(command, clock -> Math.abs(clock - unjumped) <= jumpMillis)) {
      jump.setVerdict(Verdict.CONTRADICTED);
    }
  }

  private static boolean anySourceClock(Command command, LongPredicate condition) {
    return command.getApply().getGroupsList().stream()
        .mapToLong(Group::getSourceClockMillis)
        .anyMatch(clock -> clock != 0 && condition.test(clock));
  }

  static void putTime(RowBatch batch, long millis) {
    batch.put(ColumnFamily.META, MetaKey.CLUSTER_TIME.toBytes(), MetaRowCodec.encodeNumber(millis));
  }
}
