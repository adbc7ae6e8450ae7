package bindery.feeder;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests the feed stream's timeouts and retry deadline with explicit times. */
final class FeedRetryPolicyTest {
  private static final long SECOND = 1_000_000_000L;
  private static final String ERROR = "Connection refused";

  private static FeedRetryPolicy createPolicy(int giveUpSeconds, int servers) {
    return new FeedRetryPolicy(
        FeedOptions.DEFAULT.withGiveUpAfter(Duration.ofSeconds(giveUpSeconds)), servers);
  }

  @Test
  void timeout_deadlineBelowOpenTimeout_usesDeadline() {
    FeedRetryPolicy policy = createPolicy(5, 1);
    policy.startWaiting(0);

    assertThat(policy.timeoutMessage(false, 5 * SECOND)).isNull();
    assertThat(policy.timeoutMessage(false, 5 * SECOND + 1))
        .isEqualTo("no feed session opened within 5000 ms");
    assertThat(policy.recordFailure(ERROR, true, 5 * SECOND + 1)).isFalse();
  }

  @Test
  void timeout_slowDnsLookup_startsAfterIt() {
    FeedRetryPolicy policy = createPolicy(60, 1);
    policy.startWaiting(0);

    assertThat(policy.lookupTimeoutMessage(15 * SECOND)).isNull();
    assertThat(policy.timeoutMessage(false, 25 * SECOND)).isNull();
    assertThat(policy.timeoutMessage(false, 25 * SECOND + 1)).isNotNull();

    policy.startWaiting(30 * SECOND);
    assertThat(policy.timeoutMessage(false, 40 * SECOND + 1)).isNotNull();
  }

  @Test
  void lookupTimeout_endsAtItsLimitOrTheShareOfTheServer() {
    assertThat(createPolicy(60, 1).lookupTimeoutMessage(20 * SECOND)).isNull();
    assertThat(createPolicy(60, 1).lookupTimeoutMessage(21 * SECOND)).contains("DNS lookup");
    assertThat(createPolicy(6, 3).lookupTimeoutMessage(3 * SECOND)).contains("DNS lookup");
  }

  @Test
  void lookupTimeout_withAnotherServer_isThatOfASession() {
    assertThat(createPolicy(600, 3).lookupTimeoutMessage(10 * SECOND)).isNull();
    assertThat(createPolicy(600, 3).lookupTimeoutMessage(11 * SECOND)).contains("DNS lookup");
  }

  // Nodes close TLS connections after about an hour, which needs no warning.
  @Test
  void hasFailedRepeatedly_secondConsecutiveFailure_isTrue() {
    FeedRetryPolicy policy = createPolicy(60, 1);
    assertThat(policy.recordFailure(ERROR, false, SECOND)).isTrue();
    assertThat(policy.hasFailedRepeatedly()).isFalse();
    assertThat(policy.recordFailure(ERROR, false, 2 * SECOND)).isTrue();
    assertThat(policy.hasFailedRepeatedly()).isTrue();
    policy.recordProgress();
    assertThat(policy.recordFailure(ERROR, false, 3 * SECOND)).isTrue();
    assertThat(policy.hasFailedRepeatedly()).isFalse();
  }

  @Test
  void timeout_severalServers_getEqualShares() {
    FeedRetryPolicy policy = createPolicy(6, 3);
    policy.startWaiting(0);

    assertThat(policy.timeoutMessage(true, 2 * SECOND + 1))
        .startsWith("no acknowledgement for 2000");
    assertThat(policy.recordFailure(ERROR, true, 2 * SECOND + 1)).isTrue();
    policy.startWaiting(3 * SECOND);
    assertThat(policy.timeoutMessage(false, 5 * SECOND)).isNull();
    assertThat(policy.recordFailure(ERROR, true, 6 * SECOND)).isTrue();
    policy.startWaiting(6 * SECOND);
    assertThat(policy.timeoutMessage(false, 6 * SECOND)).isNull();
    assertThat(policy.timeoutMessage(false, 6 * SECOND + 1))
        .as("the overall deadline has passed, although this server's share has not")
        .isEqualTo("no feed session opened within 0 ms; earlier error: " + ERROR);
  }

  @Test
  void timeout_longDeadline_usesOpenAndAckTimeouts() {
    FeedRetryPolicy policy = createPolicy(60, 1);
    policy.startWaiting(0);

    assertThat(policy.timeoutMessage(false, 10 * SECOND)).isNull();
    assertThat(policy.timeoutMessage(false, 10 * SECOND + 1)).isNotNull();
    assertThat(policy.timeoutMessage(true, 30 * SECOND)).isNull();
    assertThat(policy.timeoutMessage(true, 30 * SECOND + 1)).isNotNull();
  }

  @Test
  void recordFailure_whileIdle_startsDeadlineAtFailure() {
    FeedRetryPolicy policy = createPolicy(5, 1);
    policy.startWaiting(0);

    assertThat(policy.recordFailure(ERROR, false, 100 * SECOND)).isTrue();
    assertThat(policy.recordFailure(ERROR, true, 105 * SECOND)).isTrue();
    assertThat(policy.recordFailure(ERROR, true, 105 * SECOND + 1)).isFalse();
    policy.recordProgress();
    policy.startWaiting(200 * SECOND);
    assertThat(policy.recordFailure(ERROR, true, 205 * SECOND)).isTrue();
  }
}
