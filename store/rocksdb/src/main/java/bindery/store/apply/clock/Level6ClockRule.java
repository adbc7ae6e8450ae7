package bindery.store.apply.clock;

import static bindery.store.apply.clock.ClockGuard.PLAUSIBLE_FROM;
import static bindery.store.apply.clock.ClockGuard.anySourceClock;
import static bindery.store.apply.clock.ClockGuard.extend;
import static bindery.store.apply.clock.ClockGuard.lastJump;

import bindery.log.v1.ClockJump;
import bindery.log.v1.ClockJump.Verdict;
import bindery.log.v1.Command;
import bindery.store.model.ClusterTime;
import bindery.store.model.LevelRules;
import bindery.store.rocks.MetaRowCodec;
import bindery.store.rocks.RowBatch;
import bindery.store.rocks.RowReader;
import bindery.store.row.MetaKey;
import bindery.store.source.ForcedResync;
import bindery.store.source.SourceRecord;
import bindery.store.source.SourceTable;
import java.time.Duration;

/**
 * Derives each entry's cluster time at level 6. These rules are frozen; {@link ClockGuard} has the
 * current ones. Times are milliseconds since 1970.
 */
final class Level6ClockRule {

  private static final long WAIT_MILLIS_MAX = Duration.ofHours(1).toMillis();

  private final long jumpMillis;

  Level6ClockRule(Duration jumpMin) {
    jumpMillis = jumpMin.toMillis();
  }

  ClusterTime advance(
      RowReader reader,
      LevelRules rules,
      RowBatch batch,
      long index,
      Command command,
      Runnable writeBatch) {
    long before = MetaRowCodec.readNumber(reader, MetaKey.CLUSTER_TIME);
    long stamp = command.getProposedAtMillis();
    ClockJump jump = lastJump(reader);
    if (stamp < before - jumpMillis && shouldRewind(jump, before, command)) {
      ClusterTime time = new ClusterTime(stamp);
      SourceTable sources = new SourceTable(reader, rules, time);
      sources.all().forEach(SourceRecord::forgetClocks);
      ClockRewind.apply(
          reader,
          batch,
          sources,
          time,
          isExplained(jump, stamp) ? new ClusterTime(Math.min(jump.getFromMillis(), stamp)) : time);
      if (jump.getHoldMillis() == 0
          || !isExplained(jump, stamp)) { // the purge may have deleted live leases
        ForcedResync.apply(batch, sources, ForcedResync.incarnationOf(index, stamp));
      }
      sources.writeTo(batch);
      batch.delete(MetaKey.CLOCK_JUMP);
      batch.put(MetaKey.CLUSTER_TIME, stamp);
      writeBatch.run();
      return time;
    }
    long now = Math.max(before, stamp);
    boolean isJump = now - before > jumpMillis;
    if (isJump || jump.getHoldMillis() > 0) {
      ClockJump.Builder next = isJump ? extend(jump, before, now) : countDown(jump, now - before);
      judge(next, now, command);
      batch.put(MetaKey.CLOCK_JUMP, next.build());
      batch.put(MetaKey.CLUSTER_TIME, now);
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

  private static ClockJump.Builder countDown(ClockJump jump, long step) {
    return jump.getVerdict() == Verdict.CONTRADICTED
        ? jump.toBuilder()
        : jump.toBuilder().setHoldMillis(Math.max(0, jump.getHoldMillis() - step));
  }

  // A source's clock confirms the jump if it is near the new time, and contradicts it if it is near
  // the time without the jump. A clock that is near neither is wrong, and is ignored.
  private void judge(ClockJump.Builder jump, long now, Command command) {
    long unjumped = now - jump.getAheadMillis();
    if (anySourceClock(command, clock -> Math.abs(clock - now) <= jumpMillis)) {
      jump.setVerdict(Verdict.CONFIRMED);
    } else if (jump.getVerdict() == Verdict.UNCONFIRMED
        && anySourceClock(command, clock -> Math.abs(clock - unjumped) <= jumpMillis)) {
      jump.setVerdict(Verdict.CONTRADICTED);
    }
  }
}
