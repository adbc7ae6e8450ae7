package bindery.raft.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.raft.ReplicaParts;
import bindery.raft.TestCluster;
import bindery.raft.model.MemberChangeRefusedException;
import bindery.raft.ratis.RatisServer;
import bindery.raft.ratis.RatisTransferClient;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests leadership transfers to a dead member, and the workarounds for Ratis's transfer handling.
 */
@Tag("slow")
class LeadershipTransferTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  @Test
  void transferTo_memberJustDied_isRefused(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3).startAll()) {
      String leader = cluster.leader();
      String dead = cluster.follower();
      long term = cluster.get(leader).status().term();
      cluster.crash(dead);
      assertThatThrownBy(
              () -> ReplicaParts.of(cluster.get(leader)).leadershipTransfer.transferTo(dead))
          .isInstanceOf(MemberChangeRefusedException.class)
          .hasMessageContaining(dead);
      assertThat(cluster.get(leader).status().term()).isEqualTo(term);
    }
  }

  @Test
  void transferTo_ratisKeepsFailedTransferPending_writesResume(@TempDir Path directory)
      throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3).withShortTimeouts().startAll()) {
      RatisServer leader = ReplicaParts.of(cluster.get(cluster.leader())).ratis;
      String successor = cluster.follower();
      injectStuckTransfer(leader, successor);
      assertThat(new RatisTransferClient(leader).transferTo(successor, TIMEOUT))
          .failsWithin(TestCluster.TIMEOUT);
      assertThat(TestCluster.propose(cluster.get(cluster.leader()), TestCluster.link("after")))
          .isNotNull();
      cluster.makeLeader(successor);
      assertThat(cluster.failures()).isEmpty();
    }
  }

  @Test
  void transferTo_earlierRequestTimerFires_succeeds(@TempDir Path directory) throws Exception {
    assertSucceedsAfter("TIMED_OUT", directory);
  }

  @Test
  void transferTo_oldLeaderWinsElection_succeeds(@TempDir Path directory) throws Exception {
    assertSucceedsAfter("DIFFERENT_LEADER", directory);
  }

  /** Ends a running transfer with a result of this type, as Ratis does. */
  private static void assertSucceedsAfter(String resultType, Path directory) throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3).startAll()) {
      RatisServer leader = ReplicaParts.of(cluster.get(cluster.leader())).ratis;
      String successor = cluster.follower();
      Object transfer = transfer(leader);
      Object result = result(transfer, resultType);
      Method complete =
          accessible(transfer.getClass().getDeclaredMethod("complete", result.getClass()));
      CompletableFuture<String> transferResult =
          new RatisTransferClient(leader).transferTo(successor, TestCluster.TIMEOUT);
      complete.invoke(transfer, result);
      assertThat(transferResult).succeedsWithin(TestCluster.TIMEOUT).isEqualTo(successor);
    }
  }

  private static Object result(Object transfer, String name) throws ReflectiveOperationException {
    Class<?> result = Class.forName(transfer.getClass().getName() + "$Result");
    Class<?> type = Class.forName(result.getName() + "$Type");
    return accessible(result.getDeclaredConstructor(type, String.class))
        .newInstance(accessible(type.getDeclaredField(name)).get(null), "injected");
  }

  // A call to the successor that fails immediately leaves Ratis in this state. The window is
  // microseconds, so a test cannot provoke it from outside.
  private static void injectStuckTransfer(RatisServer leader, String successor)
      throws ReflectiveOperationException {
    Object transfer = transfer(leader);
    Constructor<?> request =
        accessible(
            Class.forName(transfer.getClass().getName() + "$PendingRequest")
                .getDeclaredConstructors()[0]);
    Object stuckRequest =
        request.newInstance(
            transfer,
            new TransferLeadershipRequest(
                ClientId.randomId(),
                leader.server().getId(),
                leader.group(),
                1,
                RaftPeerId.valueOf(successor),
                TIMEOUT.toMillis()));
    Field result =
        accessible(
            Class.forName(transfer.getClass().getName() + "$Result")
                .getDeclaredField("NULL_LOG_APPENDER"));
    accessible(stuckRequest.getClass().getDeclaredMethod("complete", result.getType()))
        .invoke(stuckRequest, result.get(null));
    pending(transfer).set(stuckRequest);
  }

  private static Object transfer(RatisServer leader) throws ReflectiveOperationException {
    Object division = leader.division();
    Method getter = accessible(division.getClass().getDeclaredMethod("getTransferLeadership"));
    return getter.invoke(division);
  }

  @SuppressWarnings("unchecked")
  private static AtomicReference<Object> pending(Object transfer)
      throws ReflectiveOperationException {
    Field pending = accessible(transfer.getClass().getDeclaredField("pending"));
    return (AtomicReference<Object>) pending.get(transfer);
  }

  private static <T extends AccessibleObject> T accessible(T member) {
    member.setAccessible(true);
    return member;
  }
}
