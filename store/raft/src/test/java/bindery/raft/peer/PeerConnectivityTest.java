package bindery.raft.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class PeerConnectivityTest {
  private static final long START = 7;

  private final AtomicLong nanos = new AtomicLong();
  private final PeerConnectivity connectivity =
      new PeerConnectivity(() -> List.of("n2", "n3"), nanos::get);

  private void connect(String member) {
    connectivity.replyReceived(member, START);
    connectivity.requestReceived(member, START);
  }

  @Test
  void connectedVoters_eitherDirectionFallsSilent_omitsTheVoter() {
    connect("n2");
    connect("n3");
    nanos.addAndGet(PeerConnectivity.HEARTBEAT_AGE_MAX.toNanos());
    connectivity.replyReceived("n2", START);
    connectivity.requestReceived("n3", START);
    assertThat(connectivity.connectedVoters()).containsExactly("n2", "n3");

    nanos.incrementAndGet();
    assertThat(connectivity.connectedVoters()).isEmpty();

    connectivity.requestReceived("n2", START);
    assertThat(connectivity.connectedVoters()).containsExactly("n2");
  }

  @Test
  void connectedVoters_copyOfVoterSendsRequests_countsOnlyTheOriginal() {
    connect("n2");
    connectivity.requestReceived("n2", START + 1);
    connectivity.replyReceived("n3", START);
    connectivity.requestReceived("n3", START + 1);

    assertThat(connectivity.connectedVoters()).containsExactly("n2");
  }

  @Test
  void connectedVoters_memberDoesNotVote_omitsIt() {
    connect("learner");
    assertThat(connectivity.connectedVoters()).isEmpty();
  }
}
