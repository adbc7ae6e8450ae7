package bindery.raft.ratis;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/**
 * Makes Ratis use {@link FollowerAppender}, and holds the appenders that run while this node leads.
 * Thread-safe.
 */
public final class FollowerAppenders {
  private static final String PARAMETER = "bindery.appenders";

  private final Set<FollowerAppender> running = ConcurrentHashMap.newKeySet();
  private final CommitIndexNotifier commitNotifier = new CommitIndexNotifier(running);
  private volatile long suspendedUntilNanos = System.nanoTime();

  /**
   * Describes the progress of a follower that has undelivered log entries.
   *
   * @param deliveries changes whenever entries reach it, even if its disk has not stored them yet
   * @param answersHeartbeats whether it has replied within the maximum election timeout
   */
  public record Delivery(long deliveries, boolean answersHeartbeats) {}

  public CommitIndexNotifier commitNotifier() {
    return commitNotifier;
  }

  /** Returns the followers that entries are on their way to, by name. */
  public Map<String, Delivery> pendingDeliveries() {
    Map<String, Delivery> pending = new HashMap<>();
    for (FollowerAppender appender : running) {
      appender
          .pendingDelivery()
          .ifPresent(delivery -> pending.put(appender.getFollowerId().toString(), delivery));
    }
    return pending;
  }

  /**
   * Sends neither entries nor heartbeats for that long, even in a later term. The followers then
   * elect another leader.
   *
   * <p>Ratis's own ways to step down fail if entries do not arrive. A transfer needs a successor
   * with the whole log. Without a successor, this node has the longest log and can win again.
   */
  public void suspend(Duration duration) {
    suspendedUntilNanos = System.nanoTime() + duration.toNanos();
  }

  /** Runs {@link RatisLearners#checkIfJoining} for each follower. Call it regularly. */
  public void checkJoiningMembers() {
    running.forEach(FollowerAppender::checkIfJoining);
  }

  List<FollowerInfo> followers() {
    return running.stream().map(FollowerAppender::getFollower).toList();
  }

  boolean isSuspended() {
    return System.nanoTime() - suspendedUntilNanos < 0;
  }

  void add(FollowerAppender appender) {
    running.add(appender);
  }

  void remove(FollowerAppender appender) {
    running.remove(appender);
  }

  /** Makes a server that is built with these settings use this object. */
  void attach(RaftProperties settings, Parameters parameters) {
    settings.set("raft.rpc.type", Type.class.getName());
    parameters.put(PARAMETER, this, FollowerAppenders.class);
  }

  /** Ratis's gRPC transport with custom log appenders. Ratis instantiates it by class name. */
  static final class Type implements RpcType {
    @Override
    public String name() {
      return Type.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
      return new Factory(parameters);
    }
  }

  private static final class Factory extends GrpcFactory {
    private final FollowerAppenders appenders;

    Factory(Parameters parameters) {
      super(parameters);
      appenders = parameters.get(PARAMETER, FollowerAppenders.class);
    }

    @Override
    public LogAppender newLogAppender(
        RaftServer.Division server, LeaderState state, FollowerInfo follower) {
      return new FollowerAppender(
          appenders, new AppendWindow(System::nanoTime), server, state, follower);
    }
  }
}
