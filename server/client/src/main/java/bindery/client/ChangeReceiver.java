package bindery.client;

import bindery.model.HostPort;
import bindery.wire.ClientData;
import java.time.Duration;
import java.util.OptionalLong;

/**
 * Receives from a {@link ChangeFollower} first all matching bindings, then each change. The thread
 * that runs the follower calls it, and continues reading only when the call returns.
 */
public interface ChangeReceiver {
  /**
   * Reports that a server starts sending all matching bindings. Earlier data remains valid until
   * {@link #complete}.
   *
   * @param server the sending server
   */
  void begins(HostPort server);

  /**
   * Receives the current binding of one client on one link, or some of its leases. A lease with
   * lifetimes of 0 has ended.
   *
   * @param baseTime the reference time of ages and lifetimes, in seconds since 2000; empty if not
   *     sent
   */
  void clientData(OptionalLong baseTime, ClientData data);

  /**
   * Reports that all matching bindings were sent since {@link #begins}. Leases that were received
   * only before that call have ended. Changes follow.
   */
  void complete();

  /**
   * Reports that the subscription is established, even if no change arrives for a long time.
   *
   * @param server the server that sends the changes
   */
  default void follows(HostPort server) {}

  /**
   * Reports that a server cannot send some changes (DataMissing). Later changes still arrive; run a
   * bulk query to get the missing ones. Only {@link ChangeFollower#followChanges} calls this.
   */
  default void dataMissing(HostPort server) {}

  /**
   * Reports that the stream is interrupted. The data received so far remains valid.
   *
   * @param reason the failure at the server
   * @param wait the delay before the next attempt, at the same server or the next
   */
  void interrupted(String reason, Duration wait);
}
