package bindery.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the window of append requests. Request n carries entry n, and 2 to 9 start unanswered. */
final class AppendWindowTest {
  private long nanos;
  private long lastCall;
  private final AppendWindow window = new AppendWindow(() -> nanos);

  @BeforeEach
  void fillWindow() {
    assertThat(sendAll()).isOne();
    reply(1, AppendResult.SUCCESS);
    assertThat(sendAll()).isEqualTo(AppendWindow.REQUESTS_MAX);
  }

  @Test
  void hasRoom_requestAccepted_allowsAnother() {
    reply(2, AppendResult.SUCCESS);

    assertThat(sendAll()).isOne();
  }

  @Test
  void hasRoom_requestsRejected_resendsOnlyAfterTheLastReply() {
    for (int call = 2; call <= 9; call++) {
      assertThat(sendAll()).isZero();
      reply(call, AppendResult.INCONSISTENCY);
    }
    assertThat(sendAll()).isOne();

    reply(10, AppendResult.SUCCESS);
    assertThat(sendAll()).isEqualTo(AppendWindow.REQUESTS_MAX);
  }

  @Test
  void hasRoom_slowLine_sendsNothingAgain() {
    heartbeatReply(5);
    nanos += 10 * AppendWindow.EXTRA_REQUEST_AFTER.toNanos();

    assertThat(sendAll()).isZero();
  }

  @Test
  void hasRoom_allArrivedButNoReply_testsTheConnectionWithOneRequest() {
    heartbeatReply(10);
    assertThat(sendAll()).isZero();

    nanos += 2 * AppendWindow.EXTRA_REQUEST_AFTER.toNanos();
    assertThat(sendAll()).isOne();
    assertThat(window.hasUndeliveredEntries()).isTrue();
  }

  @Test
  void hasUndeliveredEntries_entriesWaitForTheFollowersDisk_isFalse() {
    long before = window.deliveries();
    heartbeatReply(9);
    assertThat(window.deliveries()).isGreaterThan(before);
    assertThat(window.hasUndeliveredEntries()).isTrue();

    heartbeatReply(10);
    assertThat(window.hasUndeliveredEntries()).isFalse();
  }

  @Test
  void hasUndeliveredEntries_followerFetchesACheckpoint_isFalse() {
    window.onStreamReplaced();
    window.onCheckpointNeeded();

    assertThat(window.hasUndeliveredEntries()).isFalse();
  }

  @Test
  void deliveries_onlyHeartbeatsPassOnANewStream_isUnchanged() {
    heartbeatReply(2);
    long before = window.deliveries();

    window.onStreamReplaced();
    heartbeatReply(2);

    assertThat(window.deliveries()).isEqualTo(before);
    assertThat(window.hasUndeliveredEntries()).isTrue();
    assertThat(sendAll()).isOne();
  }

  private int sendAll() {
    int sent = 0;
    for (; sent < 100 && window.hasRoom(); sent++) {
      lastCall++;
      window.onSent(lastCall, lastCall);
    }
    return sent;
  }

  private void reply(long call, AppendResult result) {
    window.onReply(
        AppendEntriesReplyProto.newBuilder()
            .setServerReply(RaftRpcReplyProto.newBuilder().setCallId(call))
            .setResult(result)
            .build());
  }

  private void heartbeatReply(long nextIndex) {
    window.onReply(
        AppendEntriesReplyProto.newBuilder().setIsHearbeat(true).setNextIndex(nextIndex).build());
  }
}
