package bindery.feed;

import bindery.log.v1.Feeder;
import bindery.peer.v1.NodeReport;
import bindery.raft.model.ReplicaStatus.MemberStatus;
import bindery.v1.CheckFeederResponse.SessionState;
import bindery.v1.FeederConnection;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Finds a feeder's latest session on this node, or in another member's heartbeat. Thread-safe. */
record SessionLocator(SessionRegistry local, Supplier<List<MemberStatus>> members) {
  // Several pings and peer heartbeats, but less than a host needs to boot after a power loss.
  private static final long SILENCE_MILLIS_MAX = 5_000;

  /** Holds a session's state and connection. The silence includes the age of its node's report. */
  record Located(SessionState state, FeederConnection connection, long silentMillis) {
    static final Located UNKNOWN =
        new Located(
            SessionState.SESSION_STATE_UNSPECIFIED, FeederConnection.getDefaultInstance(), 0);
  }

  Located locate(String source, Feeder feeder) {
    if (feeder.getSession() <= 0) {
      return Located.UNKNOWN;
    }
    return find(local.report(source, feeder.getName()), 0, feeder.getSession())
        .or(() -> findRemote(feeder.getSession()))
        .orElse(Located.UNKNOWN);
  }

  private Optional<Located> findRemote(long session) {
    return members.get().stream()
        .filter(
            member ->
                !member.self()
                    && member.lastSeenMillis() >= 0
                    && member.lastSeenMillis() < SILENCE_MILLIS_MAX)
        .flatMap(
            member ->
                member
                    .report()
                    .flatMap(report -> find(report, member.lastSeenMillis(), session))
                    .stream())
        .findFirst();
  }

  private static Optional<Located> find(NodeReport report, long ageMillis, long session) {
    for (FeederConnection closed : report.getClosedConnectionsList()) {
      if (closed.getSession() == session) {
        return Optional.of(new Located(SessionState.CLOSED, closed, 0));
      }
    }
    for (FeederConnection open : report.getConnectionsList()) {
      if (open.getSession() == session) {
        long silentMillis = open.getSilentMillis() + ageMillis;
        SessionState state =
            silentMillis < SILENCE_MILLIS_MAX ? SessionState.ACTIVE : SessionState.SILENT;
        return Optional.of(new Located(state, open, silentMillis));
      }
    }
    return Optional.empty();
  }
}
