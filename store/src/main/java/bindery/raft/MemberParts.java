package bindery.raft;

import bindery.raft.folder.KnownMembers;
import java.io.IOException;
import java.time.InstantSource;

/**
 * What a replica has to do with the other members, beside the engine.
 *
 * @param progress what they are told of this node
 * @param exchange what they say
 */
record MemberParts(
    Peers peers,
    KnownMembers known,
    Admission admission,
    OwnProgress progress,
    MemberClocks clocks,
    ReturnWatch returns,
    PeerConnectivity connectivity,
    MemberExchange exchange) {
  /**
   * Connects to the others, and has a new folder admitted by them.
   *
   * @param clock this node's wall clock
   * @throws IOException if another member refuses this node's data folder
   */
  static MemberParts open(
      ReplicaOptions options, LocalParts local, InstantSource clock, Fatal fatal, Closing closing)
      throws IOException {
    ReplicaOptions.Seat seat = options.seat();
    Peers peers = closing.add(new Peers(seat.node(), seat.members(), options.tls()));
    KnownMembers known = KnownMembers.open(local.folder().path());
    Admission admission = new Admission(local.folder(), known, peers::isMember);
    PeerConnectivity connectivity = new PeerConnectivity(peers::otherVoters, System::nanoTime);
    OwnProgress progress =
        new OwnProgress(options.store().levelSupported(), local.disk()::isUnfit, connectivity);
    MemberClocks clocks = new MemberClocks(clock, System::nanoTime, peers::otherVoters);
    ReturnWatch returns = closing.add(new ReturnWatch(seat.node()));
    MemberExchange exchange =
        new MemberExchange(
            peers, admission, local.folder(), progress, clocks, returns, connectivity, fatal);
    if (!admission.admitted()) {
      exchange.introduce();
    }
    return new MemberParts(
        peers, known, admission, progress, clocks, returns, connectivity, exchange);
  }
}
