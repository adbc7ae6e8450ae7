package bindery.raft.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.base.TimeoutQueue;
import bindery.peer.v1.ReadIndexReply;
import bindery.peer.v1.ReadIndexRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests the read index stream of a peer client against a scripted member. */
final class ReadIndexSenderTest {
  private static final Duration LONG = Duration.ofMinutes(1);

  @AutoClose private final ScriptedMember member = new ScriptedMember();

  @AutoClose
  private final PeerClient client = new PeerClient(member.address(), PeerSecurity.PLAINTEXT);

  ReadIndexSenderTest() throws IOException {}

  private static CompletableFuture<ReadIndexReply> send(PeerClient sender, Duration timeout) {
    return sender.readIndex(ReadIndexRequest.getDefaultInstance(), new TimeoutQueue(timeout));
  }

  private static ReadIndexReply term(long term) {
    return ReadIndexReply.newBuilder().setTerm(term).build();
  }

  private static void assertTerm(CompletableFuture<ReadIndexReply> reply, long term) {
    assertThat(reply).succeedsWithin(LONG).extracting(ReadIndexReply::getTerm).isEqualTo(term);
  }

  @Test
  void send_severalInFlight_shareOneStreamAndGetTheirOwnReplies() {
    CompletableFuture<ReadIndexReply> first = send(client, LONG);
    CompletableFuture<ReadIndexReply> second = send(client, LONG);
    ScriptedMember.Received earlier = member.next();
    ScriptedMember.Received later = member.next();

    earlier.reply(term(1));
    earlier.reply(term(1));
    later.reply(term(2));

    assertTerm(first, 1);
    assertTerm(second, 2);
    assertThat(member.streams()).isOne();
  }

  @Test
  void send_streamStalls_replacesIt() {
    CompletableFuture<ReadIndexReply> patient = send(client, LONG);
    var unused = member.next();

    assertThat(send(client, Duration.ofMillis(20))).failsWithin(LONG);

    assertThat(patient).failsWithin(LONG.dividedBy(2));
    await().until(() -> member.cancelledStreams() == 1);
    CompletableFuture<ReadIndexReply> next = send(client, LONG);
    await().until(member::next, received -> received.request().getCall() == 3).reply(term(3));
    assertTerm(next, 3);
    assertThat(member.streams()).isEqualTo(2);
  }

  @Test
  void send_memberClosesTheStream_failsAtOnceAndOpensAnother() {
    CompletableFuture<ReadIndexReply> first = send(client, LONG);
    member.next().replies().onCompleted();
    assertThat(first)
        .failsWithin(LONG.dividedBy(2))
        .withThrowableThat()
        .withMessageContaining("closed the stream");

    CompletableFuture<ReadIndexReply> second = send(client, LONG);
    member.next().reply(term(2));

    assertTerm(second, 2);
  }

  // Peers closes the client of a member that was removed.
  @Test
  void close_requestInFlight_endsTheStream() {
    CompletableFuture<ReadIndexReply> reply = send(client, LONG);
    var unused = member.next();

    client.close();

    assertThat(reply).failsWithin(LONG.dividedBy(2));
    await().until(() -> member.cancelledStreams() == 1);
  }
}
