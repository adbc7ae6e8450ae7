package bindery.raft.propose;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.base.Member;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs an unlimited feed against a simulated cluster, on a simulated clock of milliseconds. */
final class ProposalQuotaTest {
  private static final int ENTRY_BYTES = 96 << 10;
  private static final int APPLY_MILLIS = 10;
  private static final double FULL_RATE = 1_000.0 / APPLY_MILLIS;
  private static final long MILLI = 1_000_000;
  private static final int WAIT_MILLIS_MAX = 300;

  private final ProposalQuota quota = new ProposalQuota(0, 0);
  private final Node leader = new Node("n1");
  private final Node n2 = new Node("n2");
  private final Node n3 = new Node("n3");
  private final List<Long> appendedAt = new ArrayList<>();
  private int roundTripMillis = 1;
  private int committed;
  private long now;

  private record Report(long dueMillis, int index) {}

  private final class Node {
    final String name;
    final Deque<Report> reports = new ArrayDeque<>();
    int applyMillis = APPLY_MILLIS;
    boolean isUp = true;
    int applied;
    int workedMillis;
    long nextPollMillis;
    long longestWaitMillis;

    Node(String name) {
      this.name = name;
    }

    boolean applyForAMillisecond() {
      longestWaitMillis = Math.max(longestWaitMillis, (long) (committed - applied) * applyMillis);
      if (!isUp || applied == committed || ++workedMillis < applyMillis) {
        return false;
      }
      workedMillis = 0;
      applied++;
      return true;
    }

    void answerPolls() {
      if (!reports.isEmpty() && reports.element().dueMillis() <= now) {
        quota.report(name, reports.remove().index(), roundTripMillis * MILLI, now * MILLI);
      }
      if (now >= nextPollMillis && reports.isEmpty() && quota.needsReport(name)) {
        nextPollMillis = now + FollowerPoller.INTERVAL.toMillis();
        if (isUp) {
          reports.add(new Report(now + roundTripMillis, applied));
        } else {
          quota.reportUnavailable(name);
        }
      }
    }
  }

  ProposalQuotaTest() {
    quota.setFollowers(List.of(new Member("n2", "b:1"), new Member("n3", "c:1")));
  }

  /** Feeds for that long. Returns the entries per second, and restarts the longest waits. */
  private double feed(int seconds) {
    List<Node> nodes = List.of(leader, n2, n3);
    nodes.forEach(node -> node.longestWaitMillis = 0);
    int before = leader.applied;
    for (long end = now + 1_000L * seconds; now < end; now++) {
      while (quota.hasCapacity(now * MILLI)) {
        quota.acquire(ENTRY_BYTES, now * MILLI);
        appendedAt.add(now);
      }
      while (committed < appendedAt.size() && appendedAt.get(committed) + roundTripMillis <= now) {
        committed++;
      }
      if (leader.applyForAMillisecond()) {
        quota.applied(ENTRY_BYTES, leader.applied, now * MILLI);
      }
      for (Node follower : List.of(n2, n3)) {
        follower.applyForAMillisecond();
        follower.answerPolls();
      }
    }
    return (double) (leader.applied - before) / seconds;
  }

  private void assertShortWaits(Node... nodes) {
    for (Node node : nodes) {
      assertThat(node.longestWaitMillis).as(node.name).isLessThan(WAIT_MILLIS_MAX);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 10, 40})
  void equalNodes_runAtFullSpeedWithShortWaitsOnFastAndSlowMachines(int applyMillis) {
    List.of(leader, n2, n3).forEach(node -> node.applyMillis = applyMillis);
    feed(5);

    assertThat(feed(20)).isGreaterThan(0.9 * 1_000 / applyMillis);
    assertShortWaits(leader, n2, n3);
    assertThat(quota.tooSlow(now * MILLI)).isEmpty();
  }

  @Test
  void distantFollowers_doNotShrinkTheWindow() {
    roundTripMillis = 200;
    feed(15);

    assertThat(feed(20)).isGreaterThan(0.9 * FULL_RATE);
    assertThat(quota.tooSlow(now * MILLI)).isEmpty();
  }

  @Test
  void somewhatSlowerFollower_setsThePace() {
    n3.applyMillis = 2 * APPLY_MILLIS;
    feed(5);

    assertThat(feed(30)).isBetween(0.45 * FULL_RATE, 0.51 * FULL_RATE);
    assertShortWaits(leader, n2, n3);
  }

  @Test
  void tenfoldSlowerFollower_isLeftBehindAndCountsAgainOnceItIsFast() {
    feed(7);
    n3.applyMillis = 10 * APPLY_MILLIS;
    feed(12);

    assertThat(feed(30)).isGreaterThan(0.9 * FULL_RATE);
    assertShortWaits(leader, n2);
    assertThat(quota.tooSlow(now * MILLI)).containsExactly("n3");

    n3.applyMillis = APPLY_MILLIS;
    feed(90);
    assertThat(feed(10)).isGreaterThan(0.9 * FULL_RATE);
    assertShortWaits(n3);
    assertThat(quota.tooSlow(now * MILLI)).isEmpty();
  }

  @Test
  void bothFollowersSlow_theBestStillCounts() {
    n2.applyMillis = 5 * APPLY_MILLIS;
    n3.applyMillis = 20 * APPLY_MILLIS;
    feed(15);

    assertThat(feed(30)).isBetween(0.18 * FULL_RATE, 0.21 * FULL_RATE);
    assertShortWaits(n2);
    assertThat(quota.tooSlow(now * MILLI)).containsExactly("n3");
  }

  @Test
  void learner_isNeverTheBestFollower() {
    quota.setFollowers(List.of(new Member("n2", "b:1"), new Member("n3", "c:1", true)));
    n2.applyMillis = 5 * APPLY_MILLIS;
    feed(15);

    assertThat(feed(10)).isLessThan(0.21 * FULL_RATE);
    assertShortWaits(n2);
  }

  @Test
  void followerThatWasDown_costsNothingMeanwhileAndGetsHeadroomToCatchUp() {
    feed(5);
    n3.isUp = false;
    assertThat(feed(20)).isGreaterThan(0.9 * FULL_RATE);

    n3.isUp = true;
    for (int second = 0; second < 35; second++) {
      assertThat(feed(1)).as("the feed continues").isGreaterThan(0.4 * FULL_RATE);
    }
    feed(10);
    assertThat(feed(10)).isGreaterThan(0.9 * FULL_RATE);
    assertShortWaits(n3);
  }

  @Test
  void followerThatAnswersButAppliesNothing_stopsTheFeedOnlyBriefly() {
    feed(5);
    n3.applyMillis = Integer.MAX_VALUE;
    feed(1);

    assertThat(feed(1)).isGreaterThan(0.8 * FULL_RATE);
  }

  @Test
  void bestFollowerAppliesNothing_stopsTheFeed() {
    n2.isUp = false;
    feed(5);
    n3.applyMillis = Integer.MAX_VALUE;
    feed(1);

    assertThat(feed(30)).isZero();
  }

  @Test
  void newLeader_pacesAFollowerThatIsBehindFromBeforeItsTerm() {
    ProposalQuota later = new ProposalQuota(10_000, 0);
    later.setFollowers(List.of(new Member("n2", "b:1")));
    later.report("n2", 4_000, MILLI, MILLI);
    assertThat(later.hasCapacity(MILLI)).isFalse();

    later.report("n2", 4_010, MILLI, 2 * MILLI);
    assertThat(later.hasCapacity(2 * MILLI)).isTrue();
  }
}
