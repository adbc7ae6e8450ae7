package bindery.raft;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * How a replica proposes, and proves that it has applied what was acknowledged.
 *
 * @param readIndexes what this node answers others that ask for a barrier, while it leads
 */
record ProposalParts(
    Proposals proposals,
    Barriers barriers,
    ReadIndexAnswers readIndexes,
    ApplyLagTracker applyLag) {
  /**
   * At whichever node leads.
   *
   * @param patience how long a proposal is tried for
   */
  static ProposalParts open(
      ReplicaOptions options,
      Duration patience,
      LocalParts local,
      MemberParts members,
      RowParts rows,
      LogParts log,
      Closing closing) {
    Engine engine = log.engine();
    TimedLeadership leadership = new TimedLeadership(engine, members.clocks());
    LongSupplier appliedIndex = () -> rows.store().applied().index();
    // The leader gives up first, so that the proposer learns that overload is the cause.
    Duration waitMax = patience.multipliedBy(4).dividedBy(5);
    Proposals proposals =
        closing.add(
            new Proposals(
                new FlowControl(
                    new LocalLog(engine.server(), engine.group()),
                    leadership,
                    members.peers(),
                    members.exchange(),
                    appliedIndex,
                    waitMax,
                    local.timer()),
                leadership,
                members.peers(),
                local.timer(),
                local.answers(),
                patience,
                new CommandLimits(rows.store().levelSupported())));
    closing.add(local.timer()::shutdownNow); // before the proposals that it tries again
    ReadIndexAnswers readIndexes =
        new ReadIndexAnswers(engine, members.clocks(), log.leaderClock(), log.prompt());
    Barriers barriers =
        new Barriers(
            proposals,
            new ReadIndex(
                members.admission().identity(),
                readIndexes,
                engine,
                members.peers(),
                options.timing().barrier().dividedBy(2)),
            rows.waits(),
            options.timing().barrier(),
            orHere(local.answers()));
    ApplyLagTracker applyLag =
        new ApplyLagTracker(
            () -> knownCommitIndex(engine, members, barriers), appliedIndex, System::nanoTime);
    long interval = ApplyLagTracker.SAMPLE_INTERVAL.toMillis();
    var unused =
        local
            .timer()
            .scheduleWithFixedDelay(applyLag::lag, interval, interval, TimeUnit.MILLISECONDS);
    return new ProposalParts(proposals, barriers, readIndexes, applyLag);
  }

  private static long knownCommitIndex(Engine engine, MemberParts members, Barriers barriers) {
    long own = engine.isRunning() ? engine.log().getLastCommittedIndex() : -1;
    return ApplyLagTracker.commitIndex(
        Math.max(own, barriers.confirmedIndex()),
        members.peers().others().stream()
            .flatMap(name -> members.exchange().heard(name).stream())
            .map(MemberExchange.Heard::progress)
            .toList());
  }

  // Whoever waits is told also after the executor has ended.
  private static Executor orHere(Executor answers) {
    return task -> {
      try {
        answers.execute(task);
      } catch (RejectedExecutionException e) {
        task.run();
      }
    };
  }
}
