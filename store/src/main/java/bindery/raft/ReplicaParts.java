package bindery.raft;

import bindery.raft.folder.LogReach;
import bindery.store.ReadPoint;
import bindery.store.StoreView;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** The parts of a running replica, opened in the one order and closed in the other. */
record ReplicaParts(
    ReplicaOptions options,
    Fatal fatal,
    LocalParts local,
    MemberParts members,
    RowParts rows,
    LogParts log,
    ProposalParts proposing,
    ChangeParts changes,
    Closing closing) {
  /**
   * Opens everything and joins the group.
   *
   * @param patience how long a proposal is tried for
   * @param probe how the disk of a folder is tried
   * @param clock this node's wall clock
   * @throws IOException as {@link Replica#start}
   */
  static ReplicaParts start(
      ReplicaOptions options,
      Fatal fatal,
      Duration patience,
      Function<Path, DiskProbe> probe,
      InstantSource clock)
      throws IOException {
    Closing closing = new Closing(options.seat().node());
    try {
      LocalParts local = LocalParts.open(options, probe, fatal, closing);
      MemberParts members = MemberParts.open(options, local, clock, fatal, closing);
      RowParts rows = RowParts.open(options, local, members, closing);
      LogParts log = LogParts.open(options, local, members, rows, fatal, closing);
      ProposalParts proposing =
          ProposalParts.open(options, patience, local, members, rows, log, closing);
      ChangeParts changes = ChangeParts.open(options, members, log, closing);
      ReplicaParts parts =
          new ReplicaParts(options, fatal, local, members, rows, log, proposing, changes, closing);
      parts.begin();
      return parts;
    } catch (IOException | RuntimeException e) {
      fatal.disarm();
      closing.inTime();
      throw e;
    }
  }

  private void begin() throws IOException {
    Engine engine = log.engine();
    Housekeeping housekeeping = Duties.of(this);
    log.service()
        .serve(
            proposing.proposals(),
            changes.membership(),
            proposing.readIndexes(),
            members.connectivity());
    log.events().concern(proposing.proposals(), housekeeping);
    engine.start();
    members.progress().started(engine);
    local.disk().watch(engine::unforced);
    closing
        .add(
            new LogReach(
                local.folder().path(),
                options.seat().node(),
                () -> engine.log().getLastCommittedIndex()))
        .start();
    housekeeping.start();
    members.returns().start(engine::reconnect);
    closing
        .add(
            new LeaderLoss(
                members.peers(),
                members.exchange(),
                engine,
                members.progress(),
                options.seat().node()))
        .start();
  }

  /**
   * Milliseconds since a majority was last seen to go on: since the last barrier that succeeded was
   * sent, or by which the rows are behind the time that it told, if that is more, as they are where
   * no entry gets on enough disks. -1 if no barrier succeeded yet.
   */
  long barrierAgeMillis() {
    ReadPoint last = proposing.barriers().last();
    if (last == null) {
      return -1;
    }
    long age = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - last.sentNanos());
    try (StoreView view = rows.store().view()) {
      return Math.max(age, last.clusterTimeMillis() - view.clusterTimeMillis());
    } catch (IllegalStateException e) {
      return age; // closed meanwhile: the node is stopping
    }
  }

  /** Closes everything, within 15 s. */
  void close() {
    fatal.disarm();
    closing.inTime();
  }
}
