package bindery.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What becomes of a cluster whose leader is to have another member lead. */
class HandOverTest {
  private static final Duration MOST = Duration.ofSeconds(5);

  @Test
  void to_memberThatHasJustEnded_isRefused(@TempDir Path folder) throws Exception {
    try (TestCluster cluster = new TestCluster(folder, 3).startAll()) {
      String leader = cluster.leader();
      String dead = cluster.follower();
      long term = cluster.get(leader).status().term();
      cluster.die(dead);
      assertThatThrownBy(() -> cluster.get(leader).parts().handOver.to(dead))
          .isInstanceOf(ChangeRefusedException.class)
          .hasMessageContaining(dead);
      assertThat(cluster.get(leader).status().term()).isEqualTo(term);
    }
  }

  @Test
  void handOver_engineHangsOnToOneThatFailed_updatesGoOn(@TempDir Path folder) throws Exception {
    try (TestCluster cluster = new TestCluster(folder, 3).impatient().startAll()) {
      Engine leader = cluster.get(cluster.leader()).parts().engine;
      String successor = cluster.follower();
      hangOnTo(leader, successor);
      assertThat(new TransferRequests(leader).make(successor, MOST))
          .failsWithin(TestCluster.PATIENCE);
      assertThat(TestCluster.propose(cluster.get(cluster.leader()), TestCluster.link("after")))
          .isNotNull();
      cluster.lead(successor);
      assertThat(cluster.failures()).isEmpty();
    }
  }

  @Test
  void handOver_timeOfAnEarlierOneIsOver_comesAbout(@TempDir Path folder) throws Exception {
    try (TestCluster cluster = new TestCluster(folder, 3).startAll()) {
      Engine leader = cluster.get(cluster.leader()).parts().engine;
      String successor = cluster.follower();
      // What the engine's timer does when the time of a request is over that was answered before.
      Object transfer = transfer(leader);
      Object timedOut = timedOut(transfer);
      Method end = open(transfer.getClass().getDeclaredMethod("complete", timedOut.getClass()));
      CompletableFuture<String> underWay = new TransferRequests(leader).make(successor, MOST);
      end.invoke(transfer, timedOut);
      assertThat(underWay).succeedsWithin(TestCluster.PATIENCE).isEqualTo(successor);
    }
  }

  private static Object timedOut(Object transfer) throws ReflectiveOperationException {
    Class<?> result = Class.forName(transfer.getClass().getName() + "$Result");
    Class<?> type = Class.forName(result.getName() + "$Type");
    return open(result.getDeclaredConstructor(type, String.class))
        .newInstance(open(type.getDeclaredField("TIMED_OUT")).get(null), "5s");
  }

  // A call to the successor that fails at once leaves the engine so. That is a matter of
  // microseconds, and no test can bring it about from outside.
  private static void hangOnTo(Engine leader, String successor)
      throws ReflectiveOperationException {
    Object transfer = transfer(leader);
    Constructor<?> request =
        open(
            Class.forName(transfer.getClass().getName() + "$PendingRequest")
                .getDeclaredConstructors()[0]);
    Object hanging =
        request.newInstance(
            transfer,
            new TransferLeadershipRequest(
                ClientId.randomId(),
                leader.server().getId(),
                leader.group(),
                1,
                RaftPeerId.valueOf(successor),
                MOST.toMillis()));
    Field result =
        open(
            Class.forName(transfer.getClass().getName() + "$Result")
                .getDeclaredField("NULL_LOG_APPENDER"));
    open(hanging.getClass().getDeclaredMethod("complete", result.getType()))
        .invoke(hanging, result.get(null));
    pending(transfer).set(hanging);
  }

  private static Object transfer(Engine leader) throws ReflectiveOperationException {
    Object division = leader.division();
    Method getter = open(division.getClass().getDeclaredMethod("getTransferLeadership"));
    return getter.invoke(division);
  }

  @SuppressWarnings("unchecked")
  private static AtomicReference<Object> pending(Object transfer)
      throws ReflectiveOperationException {
    Field pending = open(transfer.getClass().getDeclaredField("pending"));
    return (AtomicReference<Object>) pending.get(transfer);
  }

  private static <T extends AccessibleObject> T open(T member) {
    member.setAccessible(true);
    return member;
  }
}
