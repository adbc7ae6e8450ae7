package bindery.admin.health;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.admin.health.HealthCheck.CheckType;
import bindery.admin.health.HealthCheck.Verdict;
import bindery.base.Member;
import bindery.log.v1.BeginSync;
import bindery.log.v1.EndSync;
import bindery.log.v1.Exchange;
import bindery.log.v1.Item;
import bindery.log.v1.Lease;
import bindery.peer.v1.NodeReport;
import bindery.query.QueryStoreFixture;
import bindery.raft.model.ApplyLag;
import bindery.raft.model.ReplicaStatus;
import bindery.raft.model.ReplicaStatus.Disk;
import bindery.raft.model.ReplicaStatus.MemberStatus;
import bindery.raft.model.ReplicaStatus.Role;
import bindery.store.StoreView;
import bindery.store.model.AppliedIndex;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the verdict and the text of each replica health check. */
final class ReplicaHealthChecksTest {
  private String leader = "n2";
  private ApplyLag lag = ApplyLag.NONE;
  private long barrierAge = 20;
  private long clockOffset = 3;
  private long lastSeenMillis = 500;
  private String diskError = "";
  private boolean isWaitingToJoin;
  private AppliedIndex applied = new AppliedIndex(7, 100);
  private Optional<NodeReport> otherReports = Optional.empty();

  private ReplicaStatus status() {
    return new ReplicaStatus(
        Role.FOLLOWER,
        7,
        leader,
        applied,
        100 + lag.entries(),
        lag,
        50,
        1,
        4_096,
        barrierAge,
        clockOffset,
        new Disk(4, 3L << 30, diskError),
        List.of(
            member("n1", 0, true),
            member("n2", lastSeenMillis, false),
            member("n3", lastSeenMillis, false)),
        isWaitingToJoin);
  }

  private MemberStatus member(String name, long heardMillis, boolean isSelf) {
    return new MemberStatus(
        new Member(name, "10.0.0.1:5471"),
        0,
        100,
        heardMillis,
        OptionalLong.empty(),
        isSelf,
        isSelf ? Optional.empty() : otherReports);
  }

  private HealthCheck check(CheckType type) {
    return ReplicaHealthChecks.readinessChecks(status()).stream()
        .filter(check -> check.type() == type)
        .findFirst()
        .orElseThrow();
  }

  private HealthCheck advisoryCheck(CheckType type, Path directory) {
    return advisoryCheck(type, QueryStoreFixture.open(directory));
  }

  private HealthCheck advisoryCheck(CheckType type, QueryStoreFixture store) {
    try (store;
        StoreView view = store.view()) {
      FeederActivity activity = new FeederActivity(NodeReport.getDefaultInstance());
      return Stream.of(
              ReplicaHealthChecks.disk(status()),
              ReplicaHealthChecks.feed(
                  status(), view, SourceDiagnostics.warningsFor(view, activity)),
              ReplicaHealthChecks.clock(
                  status(), view, new FeederActivity(NodeReport.getDefaultInstance())))
          .filter(check -> check.type() == type)
          .findFirst()
          .orElseThrow();
    }
  }

  @Test
  void nodeWithoutData_saysThatItWaitsToJoin_andDoesNotBlameTheNetwork() {
    leader = "";
    barrierAge = -1;
    isWaitingToJoin = true;

    assertThat(check(CheckType.QUORUM).text())
        .contains("has no data, and waits to join", "mount its disk", "bindery node --init")
        .doesNotContain("voters seen", "network");
    assertThat(check(CheckType.READ_BARRIER).text()).contains("joined").doesNotContain("network");
  }

  @Test
  void quorum_othersWaitToJoin_namesInitOnlyForANewCluster() {
    leader = "";
    otherReports = Optional.of(NodeReport.newBuilder().setWaitingToJoin(true).build());
    assertThat(check(CheckType.QUORUM).text())
        .contains("n2 has no data", "mount the missing disks", "do not run bindery node --init")
        .doesNotContain("network");

    applied = AppliedIndex.NONE;
    assertThat(check(CheckType.QUORUM).text())
        .contains("n3 has no data", "for a new cluster, run bindery node --init")
        .doesNotContain("network");
  }

  @Test
  void readinessChecks_healthy_areOkWithDetails() {
    assertThat(ReplicaHealthChecks.readinessChecks(status()).stream().map(HealthCheck::toLine))
        .containsExactly(
            "[+]quorum ok: the leader is n2; 3 of 3 voters seen in the last 10 s",
            "[+]read-barrier ok: a quorum confirmed 20 ms ago that this node's data is current",
            "[+]apply-lag ok: all committed entries are applied");
  }

  @Test
  void quorum_noLeader_failsWithTheVoterCount() {
    leader = "";
    lastSeenMillis = 10_001;

    assertThat(check(CheckType.QUORUM).verdict()).isEqualTo(Verdict.FAILED);
    assertThat(check(CheckType.QUORUM).text())
        .contains("no leader is known; 1 of 3 voters seen")
        .contains("expected at least 2");
  }

  @Test
  void readBarrier_noneYetOrTooOld_fails() {
    barrierAge = -1;
    assertThat(check(CheckType.READ_BARRIER).text())
        .startsWith("no quorum has confirmed that this node's data is current since startup;");
    barrierAge = 15_001;
    assertThat(check(CheckType.READ_BARRIER).verdict()).isEqualTo(Verdict.FAILED);
    barrierAge = 15_000;
    assertThat(check(CheckType.READ_BARRIER).verdict()).isEqualTo(Verdict.OK);
  }

  @Test
  void applyLag_moreEntriesThanTheLimit_fails() {
    lag = new ApplyLag(ReplicaHealthChecks.LAG_ENTRIES_MAX, 0, false);
    assertThat(check(CheckType.APPLY_LAG).verdict()).isEqualTo(Verdict.OK);
    lag = new ApplyLag(ReplicaHealthChecks.LAG_ENTRIES_MAX + 1, 0, false);
    assertThat(check(CheckType.APPLY_LAG).verdict()).isEqualTo(Verdict.FAILED);
  }

  @Test
  void readinessChecks_nodeLags_reportLagInsteadOfLostMajority() {
    lag = new ApplyLag(400, 21_500, true);
    barrierAge = 20_000;

    assertThat(check(CheckType.APPLY_LAG).verdict()).isEqualTo(Verdict.FAILED);
    assertThat(check(CheckType.APPLY_LAG).text())
        .startsWith("this node is 21.5 s (400 entries) behind");
    assertThat(check(CheckType.READ_BARRIER).text())
        .isEqualTo(
            "this node has not confirmed that its data is current for 20000 ms, because it is behind"
                + " in applying the log");
  }

  @Test
  void clock_clusterTimeAheadOfTheMembers_advisesOnlyTheMissingStep(@TempDir Path directory) {
    QueryStoreFixture store =
        QueryStoreFixture.open(directory).at(System.currentTimeMillis() / 1_000 + 3_600).tick();

    assertThat(advisoryCheck(CheckType.CLOCK, store).text())
        .endsWith("if they are right, start a feeder that reports its server's clock");
  }

  @Test
  void feed_resyncLeftALeaseDifferent_countsAndNamesIt(@TempDir Path directory) {
    Lease lease = QueryStoreFixture.address("2001:db8:a::1", 600, 600);
    Exchange.Builder backdated =
        QueryStoreFixture.exchange(2, "a")
            .addLeases(lease)
            .setCltt(QueryStoreFixture.NOW - 60)
            .setCurrent(true);
    QueryStoreFixture store =
        QueryStoreFixture.open(directory)
            .link("a", List.of("2001:db8:a::/64"), List.of())
            .addPartnerFeeder()
            .feed(QueryStoreFixture.exchange(1, "a").addLeases(lease))
            .at(QueryStoreFixture.NOW + 20)
            .send(
                List.of(
                    Item.newBuilder().setBeginSync(BeginSync.getDefaultInstance()).build(),
                    Item.newBuilder().setExchange(backdated).build(),
                    Item.newBuilder().setEndSync(EndSync.getDefaultInstance()).build()));

    assertThat(advisoryCheck(CheckType.FEED, store).text())
        .contains("1 lease", "differ", "2001:db8:a::1");
  }

  @Test
  void advisoryChecks_clockAndDisk_warnAndNeverFail(@TempDir Path directory) {
    clockOffset = -2_500;
    diskError = "12.0 MiB are free";

    assertThat(advisoryCheck(CheckType.CLOCK, directory.resolve("a")).toLine())
        .startsWith("[!]clock warning: this node's clock is 2.5s behind");
    assertThat(advisoryCheck(CheckType.DISK, directory.resolve("b")).toLine())
        .isEqualTo("[!]disk warning: 12.0 MiB are free");
    assertThat(advisoryCheck(CheckType.FEED, directory.resolve("c")).verdict())
        .isEqualTo(Verdict.OK);
  }

  @Test
  void quorum_leaderWithoutAMajority_failsOnceBarriersFailToo() {
    lastSeenMillis = 10_001;
    assertThat(check(CheckType.QUORUM).verdict()).isEqualTo(Verdict.OK);

    barrierAge = 15_001;
    assertThat(check(CheckType.QUORUM).verdict()).isEqualTo(Verdict.FAILED);
  }
}
