package bindery.raft;

import bindery.store.BindingStore;
import java.util.List;

/** What a replica does by itself, in the order in which it is done. */
final class Duties {
  private Duties() {}

  /** Of a replica whose parts are all open. */
  static Housekeeping of(ReplicaParts parts) {
    ReplicaOptions options = parts.options();
    LocalParts local = parts.local();
    MemberParts members = parts.members();
    RowParts rows = parts.rows();
    BindingStore store = rows.store();
    Engine engine = parts.log().engine();
    MemberExchange exchange = members.exchange();
    Proposals proposals = parts.proposing().proposals();

    StepDown stepDown = new StepDown(parts.changes().handOver(), engine);
    StandstillWatch standstill = new StandstillWatch(exchange::heard, options.timing().election());
    OwnMembership membership =
        new OwnMembership(
            options.seat().node(), local.folder(), members, rows, engine, parts.fatal());
    RegularBarrier barrier = new RegularBarrier(engine, store, parts.proposing().barriers());
    ClockWatch clock = new ClockWatch();
    Founding founding =
        new Founding(
            store,
            proposals,
            options.seat().cluster(),
            options.initialSettings(),
            () ->
                LevelUpgrade.first(
                    store.levelSupported(), members.peers().others(), exchange::heard));
    JobDriver jobs = new JobDriver(store, proposals, engine::isLeaderReady, local.answers());

    List<Duty> eachSecond =
        List.of(
            exchange::keepUp,
            // Before what may have to wait for that disk.
            new DiskVerdict(
                local.folder().path(),
                local.disk(),
                engine,
                members.peers(),
                stepDown,
                parts.fatal()),
            parts.log().files().engine(),
            membership::note,
            new CopyMark(local.folder(), engine),
            membership::endIfRemoved,
            rows.checkpoints()::sweep,
            new CheckpointInstallTask(rows.catchUp(), engine),
            () -> rows.catchUp().forgetUnused(store.applied().index()),
            barrier,
            () -> clock.look(members.clocks(), engine.isLeaderReady()),
            new OwnStandstill(standstill, membership, members.peers(), rows, parts.fatal()),
            new MemberStandstill(standstill, engine, members.peers(), stepDown),
            new PartitionTask(engine, members, stepDown));
    List<Duty> eachBeat =
        List.of(
            membership::follow,
            exchange::introduceAgain,
            new EachSecond(eachSecond),
            () -> {
              if (engine.isLeaderReady()) {
                founding.ensure();
              }
            },
            new RegularSnapshot(
                options,
                local.folder().path(),
                store,
                rows.checkpoints(),
                parts.log().machine(),
                engine),
            jobs::beat);
    return new Housekeeping(
        local, engine, membership, barrier::hasSucceeded, eachBeat, parts.fatal());
  }
}
