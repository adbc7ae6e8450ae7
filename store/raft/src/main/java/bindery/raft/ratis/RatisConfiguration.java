package bindery.raft.ratis;

import static bindery.raft.ratis.RatisInternals.SERVER_STATE;
import static bindery.raft.ratis.RatisInternals.SET_CONFIGURATION;
import static bindery.raft.ratis.RatisInternals.SET_ROLE;
import static bindery.raft.ratis.RatisInternals.START_AS_PEER;

import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.util.LifeCycle;

/**
 * Corrects the configuration and the role of a running Ratis server, for which Ratis has no API.
 * Takes the server's lock.
 */
public final class RatisConfiguration {
  private RatisConfiguration() {}

  /** Makes Ratis use a committed configuration. Returns false if it has that or a newer one. */
  public static boolean restore(RaftServer.Division division, LogEntryProto entry) {
    synchronized (division) {
      if (division.getRaftConf().getLogEntryIndex() >= entry.getIndex()) {
        return false;
      }
      SET_CONFIGURATION.run(SERVER_STATE.read(division), LogProtoUtils.toRaftConfiguration(entry));
      return true;
    }
  }

  /**
   * Gives this node the role that its configuration names.
   *
   * <p>Ratis promotes a learner only when the second entry of the change arrives. If the leader
   * fails between the two, the other voters can need this node as their candidate. If the change is
   * undone, a follower that is listed as a learner would shut down at its next election.
   */
  public static void alignRole(RaftServer.Division division) {
    synchronized (division) {
      RaftConfiguration configuration = division.getRaftConf();
      DivisionInfo info = division.getInfo();
      LifeCycle.State state = info.getLifeCycleState();
      if (lists(configuration, division.getId(), RaftPeerRole.FOLLOWER)) {
        if (state == LifeCycle.State.STARTING) { // after a restart between the two entries
          START_AS_PEER.run(division, RaftPeerRole.FOLLOWER);
        } else if (info.isListener()) {
          SET_ROLE.run(division, RaftPeerRole.FOLLOWER, "listed as a voter");
        }
      } else if (lists(configuration, division.getId(), RaftPeerRole.LISTENER)
          && state == LifeCycle.State.RUNNING
          && info.isFollower()) {
        SET_ROLE.run(division, RaftPeerRole.LISTENER, "listed as a learner");
        RatisLearners.preventPromotionDeadlock(division);
      }
    }
  }

  /** Returns whether a member has that role. Of a joint configuration, only the new part counts. */
  static boolean lists(RaftConfiguration configuration, RaftPeerId member, RaftPeerRole role) {
    return configuration.getCurrentPeers(role).stream()
        .anyMatch(peer -> peer.getId().equals(member));
  }
}
