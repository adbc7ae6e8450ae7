package bindery.raft.propose;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.base.Member;
import bindery.peer.v1.Identity;
import bindery.peer.v1.ReadIndexReply;
import bindery.raft.model.Leadership;
import bindery.raft.peer.Peers;
import bindery.raft.peer.ScriptedMember;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests a follower's read index requests over a real connection to a scripted leader. */
final class ReadIndexTest {
  private static final ReadIndexReply TERM_1 = ReadIndexReply.newBuilder().setTerm(1).build();
  private static final ReadIndexReply LEADS_TERM_1 =
      TERM_1.toBuilder()
          .setLeads(true)
          .setCommittedIndex(7)
          .addAllVoters(List.of("n1", "n2", "n3"))
          .build();
  private static final ReadIndexReply DEPOSED = ReadIndexReply.newBuilder().setTerm(2).build();

  @AutoClose private final ScriptedMember leader = new ScriptedMember();

  @AutoClose
  private final Peers peers =
      new Peers(
          "n1",
          List.of(
              new Member("n1", "127.0.0.1:1"),
              new Member("n2", leader.address()),
              new Member("n3", "127.0.0.1:2")),
          Optional.empty());

  // This follower has not heard of the election, so it asks only n2.
  private final ReadIndex readIndex =
      new ReadIndex(
          Identity.newBuilder().setCluster("test").setNode("n1").build(),
          () -> Optional.of(TERM_1),
          new FollowsN2(),
          peers,
          ReadIndex.TIMEOUT_MAX);

  ReadIndexTest() throws IOException {}

  private static final class FollowsN2 implements Leadership {
    @Override
    public boolean isLeader() {
      return false;
    }

    @Override
    public Optional<String> leader() {
      return Optional.of("n2");
    }
  }

  // A request can time out on a busy machine, so it is repeated until a reply has decided it.
  private CompletableFuture<ReadIndexReply> requestUntil(
      Predicate<CompletableFuture<ReadIndexReply>> isDecided,
      Consumer<ScriptedMember.Received> script) {
    return await()
        .until(
            () -> {
              CompletableFuture<ReadIndexReply> request = readIndex.request();
              leader.nextUnlessDone(request).ifPresent(script);
              request.exceptionally(failure -> DEPOSED).join();
              return request;
            },
            isDecided);
  }

  @Test
  void request_deposedLeaderRepliesLate_isNotConfirmedByThatReply() {
    assertThat(
            requestUntil(
                    request -> !request.isCompletedExceptionally(),
                    received -> received.reply(LEADS_TERM_1))
                .join()
                .getCommittedIndex())
        .isEqualTo(7);
    // The reply to one request is delayed. Meanwhile n3 is elected and commits entries after 7.
    List<ScriptedMember.Received> delayed = new CopyOnWriteArrayList<>();
    assertThat(requestUntil(request -> !delayed.isEmpty(), delayed::add))
        .isCompletedExceptionally();
    ReadIndexReply late =
        LEADS_TERM_1.toBuilder().setCall(delayed.get(0).request().getCall()).build();

    AtomicInteger replies = new AtomicInteger();
    CompletableFuture<ReadIndexReply> later =
        requestUntil(
            request -> replies.get() == 5 || !request.isCompletedExceptionally(),
            received -> {
              received.replies().onNext(late);
              received.reply(DEPOSED);
              replies.incrementAndGet();
            });

    assertThat(later)
        .as("a read at index 7 would miss the new leader's entries")
        .isCompletedExceptionally();
  }
}
