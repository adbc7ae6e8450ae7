package bindery.client;

import bindery.model.HostPort;
import bindery.wire.ClientData;
import java.time.Duration;
import java.util.OptionalLong;

/**
 * Takes what a {@link ChangeFollower} is told: first all that is held, then each change. Called by
 * the thread that follows, which reads on only when the call returns.
 */
public interface ChangeReceiver {
  /**
   * A server begins to tell all that is held. What was told before holds until {@link #complete}.
   *
   * @param server which one
   */
  void begins(HostPort server);

  /**
   * One client on one link as it is now, or a part of its leases there. A lease whose lifetimes are
   * 0 is over.
   *
   * @param baseTime seconds since 2000 that ages and lifetimes count from; empty if not sent
   */
  void clientData(OptionalLong baseTime, ClientData data);

  /**
   * All that is held has been told since {@link #begins}: what was told before and not since is
   * over. From now on each change is told.
   */
  void complete();

  /**
   * A server tells of each change from now on, however long there may be none.
   *
   * @param server which one
   */
  default void follows(HostPort server) {}

  /**
   * Reports that a server cannot send some changes (DataMissing). Later changes still arrive; run a
   * bulk query to get the missing ones. Only {@link ChangeFollower#followChanges} calls this.
   */
  default void dataMissing(HostPort server) {}

  /**
   * Nothing is told for now. What was told holds on.
   *
   * @param reason what the server said or did
   * @param wait after which the next server is asked, or the same again
   */
  void interrupted(String reason, Duration wait);
}
