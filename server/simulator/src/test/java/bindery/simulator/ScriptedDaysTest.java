package bindery.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.simulator.day.Day;
import bindery.simulator.day.DayRunner;
import bindery.simulator.judge.Score;
import bindery.simulator.judge.Scores;
import bindery.simulator.judge.Story;
import bindery.store.BindingStore;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks on small days that the events reach the product, and that the judge counts what it should.
 */
@Tag("slow")
final class ScriptedDaysTest {
  private final Story story = new Story();

  private Scores play(String setup, String events) {
    return play(setup, 14, events);
  }

  private Scores play(String setup, int clients, String events) {
    return play(
        Day.parse(
            "setup=%s clients=%s pool=64 lifetime=600 affinity=true seconds=1200; %s"
                .formatted(setup, clients, events)));
  }

  @SuppressWarnings("try") // closing the log is its only use
  private Scores play(Day day) {
    try (ProductLog unused = ProductLog.into(story)) {
      Scores scores = DayRunner.run(day, story);
      assertThat(scores.minutes(Score.CRASH)).as(text()).isZero();
      return scores;
    }
  }

  private String text() {
    return String.join("\n", story.lines());
  }

  @ParameterizedTest
  @ValueSource(strings = {"kea-csv", "kea-ha", "kea-ha-pair"})
  void calmDay_hasOnlyRightAnswersAndNoWarning(String setup) {
    Scores scores =
        play(setup, "120 release 3; 180 change-port 4; 240 arrive 30; 300 new-subnet all-hosts");

    assertThat(scores.minutes().keySet()).as(text()).isSubsetOf(Score.UNKNOWN);
    // Each of the 28 customers, the newcomer and the 14 on the new link has a prefix for 20
    // minutes.
    assertThat(scores.askedMinutes()).isEqualTo(43 * 20);
  }

  @Test
  void importOfALabsFile_besideTheFeeder_isRefused() {
    Scores scores = play("kea-csv", "120 import foreign 600");

    assertThat(text()).contains("The import fails: REFUSED");
    assertThat(scores.minutes().keySet()).as(text()).isSubsetOf(Score.UNKNOWN);
  }

  @Test
  void deadFeeder_losesRoutesWithAWarning_whichIsNeedlessUntilALeaseExpires() {
    Scores scores = play("kea-csv", "120 kill-feeder A 99999");

    assertThat(scores.faults()).contains(Score.UNFED_WARNED, Score.NEEDLESS_WARNING);
    assertThat(scores.minutes(Score.NEEDLESS_WARNING)).isBetween(3.0, 6.0);
    assertThat(scores.isSilent()).isFalse();
  }

  @Test
  void routersMoveToAServerWithoutAFeeder_warnsInTime_althoughTheNodeHasForgottenTheTimer() {
    Scores scores =
        play(
            Day.parse(
                "setup=kea-csv clients=50 pool=64 lifetime=3600 affinity=true seconds=5400; 2400 move"
                    + " 1 at-t1; 2400 move 2 at-t1; 2400 kill-feeder B 99999; 2460 restore 120"));

    assertThat(scores.faults()).as(text()).contains(Score.UNFED_WARNED);
    assertThat(scores.isSilent()).as(text()).isFalse();
  }

  @Test
  void takeoverOnSmallLinks_neverSaysThatNobodyHeldALeaseOfTheFormerHost() {
    Scores scores =
        play(
            Day.parse(
                "setup=kea-csv clients=2 pool=64 lifetime=600 affinity=true seconds=1800; 60"
                    + " kill-feeder A 1200; 120 move 1 at-t1; 600 redial 3; 660 redial 4; 690 redial"
                    + " 1; 780 release 2; 810 release 4"));

    assertThat(scores.minutes(Score.WRONG_NOBODY)).as(text()).isZero();
  }

  @Test
  void warningThatCannotCostRoutes_doesNotEndSilence() {
    Scores scores = play("kea-ha", "30 clock A 60 99999; 120 lose-updates A 120; 150 arrive 30");

    assertThat(text()).contains("(clock)").doesNotContain("The warning clock ends");
    // The route is missing until the feeder has found the lease in Kea's file.
    assertThat(scores.minutes(Score.UNFED_SILENT)).isPositive();
    assertThat(scores.minutes(Score.UNFED_WARNED)).isZero();
    assertThat(scores.minutes(Score.NEEDLESS_WARNING)).isZero();
  }

  @Test
  void rejectedUpdates_arriveThroughTheLeaseFile_withAWarningThatCannotCostRoutes() {
    Scores scores = play("kea-ha", "120 lose-updates A 600; 150 arrive 30");

    assertThat(text()).contains("fails the check update-path", "The warning server-check ends");
    assertThat(scores.faults()).as(text()).isSubsetOf(Score.UNKNOWN);
    assertThat(scores.minutes(Score.NEEDLESS_WARNING)).isZero();
  }

  @Test
  void leaseThatKeaHasLost_countsAsDropped() {
    Scores scores = play("kea-csv", 5, "60 lose-file A"); // too few leases for a hold

    assertThat(scores.minutes(Score.DROPPED_SILENT) + scores.minutes(Score.DROPPED_WARNED))
        .as(text())
        .isPositive();
    assertThat(scores.minutes().keySet()).doesNotContain(Score.LOST_SILENT, Score.LOST_WARNED);
  }

  @ParameterizedTest
  @CsvSource({
    "kea-csv, 120 power-cut newcomers A 30 10, has lost its last rows",
    "kea-ha, 120 power-cut newcomers A 30 10, Kea has restarted without",
    "kea-ha, 120 snapshot A 120; 150 arrive 30, a return to a snapshot",
    "kea-csv, 120 snapshot A 120; 150 arrive 30; 300 reload A, a return to a snapshot",
    "kea-ha, 120 snapshot A 120; 150 arrive 30; 180 stop-feeder A 30, a return to a snapshot"
  })
  void leasesThatKeaHasLost_stayOnHold_untilTheyAreRenewed(
      String setup, String events, String evidence) {
    Scores scores = play(setup, events);

    assertThat(text())
        .containsSubsequence(
            "event=server_went_back", evidence, "(sweep-held)", "The warning sweep-held ends")
        .doesNotContain("stopped-guest", "kea_reconcile_broken");
    assertThat(scores.minutes().keySet())
        .as(text())
        .isSubsetOf(Score.UNKNOWN, Score.FORGOTTEN, Score.NEEDLESS_WARNING);
  }

  @ParameterizedTest
  @ValueSource(strings = {"kea-csv", "kea-ha"})
  void crashesThatLoseNoRow_causeNoHold(String setup) {
    var unused =
        play(
            setup,
            "120 power-off A 120; 360 kill-feeder A 120; 390 release 3; 420 restart-kea A; 600 reload A");

    assertThat(text()).doesNotContain("server_went_back", "sweep-held");
  }

  @ParameterizedTest
  @CsvSource({
    "kea-ha, 120 node-down 300; 450 kill-feeder A 30",
    "kea-csv, 120 restore 120; 480 kill-feeder A 30",
    "kea-csv, 120 failover power-off at-t1 no-reload; 600 failover power-off at-t1 no-reload"
  })
  void outageRestoreOrFailback_isNoSnapshot(String setup, String events) {
    var unused = play(setup, events);

    assertThat(text()).doesNotContain("a return to a snapshot");
  }

  // The loss is known before the cluster can store it, and the feeder restarts meanwhile.
  @ParameterizedTest
  @ValueSource(strings = {"kea-csv", "kea-ha"})
  void powerCutThatAlsoStopsTheCluster_stillHoldsTheLeases(String setup) {
    var unused =
        play(setup, "120 power-cut newcomers A 30 30; 150 node-down 180; 270 stop-feeder A 30");

    assertThat(text()).containsSubsequence("The cluster is up again", "(sweep-held)");
  }

  @Test
  void guestThatHasLostRows_takesOverAtTheFirstAttempt() {
    var unused =
        play(
            "kea-ha",
            "60 spare copy warm; 120 move 1 rebind; 210 power-cut storm B 30 30; 390 move 2 rebind");

    assertThat(text()).contains("event=server_went_back").containsOnlyOnce("feeder_takes_over");
  }

  @ParameterizedTest
  @CsvSource({"10, 2", "30, 6"})
  void powerCut_losesItsShareOfTheLastRows(int seconds, int rows) {
    var unused = play("kea-csv", "120 power-cut newcomers A 30 " + seconds);

    // Three customers renew in that tick, and three arrive.
    assertThat(text()).contains("Host A loses power, and " + rows + " rows");
  }

  @ParameterizedTest
  @CsvSource({
    "kea-ha, 120 loop 3 600, 28",
    "kea-csv, 120 two-timers at-once, 28",
    "kea-csv, 120 empty-link 5 release, 33",
    "kea-csv, 120 renumber 2, 42"
  })
  void ordinaryLife_losesNoRoute_andRaisesNoWarning(String setup, String event, int prefixes) {
    Scores scores = play(setup, event);

    assertThat(scores.minutes().keySet()).as(text()).isSubsetOf(Score.UNKNOWN);
    assertThat(scores.askedMinutes()).isEqualTo(prefixes * 20);
  }

  @ParameterizedTest
  @CsvSource({
    "kea-csv, 120 move-host 30 at-t1, gets no updates from the former host",
    "kea-csv, 30 empty-link 1 vanish; 300 move-host 30 at-t1, The warning stopped-guest ends",
    "kea-csv, 30 empty-link 5 vanish; 300 move-host 30 at-t1, removes the former owner",
    "kea-csv, 120 reinstall 120, starts a full resync",
    "kea-ha-pair, 120 reinstall 120, Host B has a new machine ID",
    "kea-ha, 120 try-spare 3 release 300, The warning duplicate-feeder ends"
  })
  void plannedJob_losesNoRoute(String setup, String event, String reaction) {
    Scores scores = play(setup, event);

    assertThat(text()).contains(reaction).doesNotContain("The cluster refuses");
    assertThat(scores.minutes().keySet())
        .as(text())
        .isSubsetOf(Score.UNKNOWN, Score.FORGOTTEN, Score.NEEDLESS_WARNING);
  }

  @Test
  void warningThatOutlastsAPlannedJobByALifetime_isNoise() {
    // All three customers of link 1 leave, and the operator omits the manual's last step.
    Scores scores =
        play("kea-csv", 3, "30 vanish 2; 30 vanish 4; 30 vanish 6; 120 move-host 30 at-t1");

    assertThat(text()).doesNotContain("The warning stopped-guest ends");
    assertThat(scores.minutes(Score.NOISE)).isEqualTo((1_200 + 30 - 750) / 60.0);
  }

  @Test
  void overflow_fillsTheQueue_andAReconciliationRepairsIt() {
    Scores scores = play("kea-ha", "120 overflow A 120; 210 arrive 30");

    assertThat(text()).containsSubsequence("can reach the cluster again", "event=kea_gap_closed");
    // The queue has lost the third storm, and the newcomer.
    assertThat(text())
        .containsSubsequence("can reach the cluster again", "event=kea_corrected updated=29");
    assertThat(scores.faults()).doesNotContain(Score.LOST_SILENT, Score.LOST_WARNED);
  }

  @Test
  void failoverOfAPair_withKeaHa_losesNoRoute() {
    Scores scores = play("kea-ha-pair", "120 pair-failover kea-crash 99999; 300 arrive 30");

    assertThat(scores.askedMinutes()).isEqualTo(29 * 20);
    assertThat(scores.minutes().keySet())
        .as(text())
        .doesNotContain(
            Score.UNFED_SILENT, Score.UNFED_WARNED, Score.LOST_SILENT, Score.LOST_WARNED);
  }

  @Test
  void movedLeaseFile_isFollowed_andTheSpareStaysAGuest() {
    Scores scores = play("kea-csv", "60 spare copy warm; 120 move-file A 99999; 300 arrive 30");

    assertThat(scores.faults())
        .as(text())
        .doesNotContain(
            Score.UNFED_SILENT, Score.UNFED_WARNED, Score.LOST_SILENT, Score.LOST_WARNED);
    assertThat(text())
        .containsSubsequence("in another directory", "host A starts a full resync")
        .doesNotContain("feeder_takes_over", "server_went_back");
  }

  @Test
  void feederThatCannotSeeTheLeases_leavesThemUnfed() {
    Scores scores = play("kea-csv-pair", "120 pair-failover kea-crash 99999");

    assertThat(scores.faults()).containsAnyOf(Score.UNFED_SILENT, Score.UNFED_WARNED);
  }

  @Test
  void restore_makesTheFeederResync() {
    var unused = play("kea-csv", "120 restore 120");

    assertThat(text())
        .containsSubsequence(
            "restores its snapshot", "event=cluster_restored", "starts a full resync");
  }

  @Test
  void crashInResync_leavesTheResyncUnfinished_soTheRestartRepeatsIt() {
    var unused = play("kea-csv", "120 crash-in-resync A 10 feeder 30");

    assertThat(text())
        .containsSubsequence(
            "reloads the feeder",
            "starts a full resync",
            "The feeder starts on host A",
            "starts a full resync");
  }

  @Test
  void guestName_isTheOneThatTheNodeOffers() {
    var unused = play("kea-csv", "120 spare copy warm; 600 retire remove-guest");

    assertThat(text())
        .contains("is the guest kea-csv.guest-")
        .doesNotContain("The cluster refuses");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "60 kill-feeder A 99999; 120 move 1 at-t1",
        "60 move 1 rebind; 600 stop-feeder A 99999",
        "60 move 1 rebind; 600 stop-feeder B 99999",
        "60 spare copy warm; 240 kill-feeder A 99999; 300 stop-feeder B 30"
      })
  void hostThatServesWithoutAFeeder_isWarnedAbout(String events) {
    Scores scores = play("kea-csv", events + "; 660 arrive 30; 660 arrive 31");

    assertThat(scores.faults()).as(text()).contains(Score.UNFED_WARNED);
    assertThat(scores.isSilent()).as(text()).isFalse();
  }

  @Test
  void failover_warnsOnlyUntilTheNewHostHasServedEachLink() {
    var unused = play("kea-csv", "120 failover power-off at-t1 no-reload");

    assertThat(text()).containsSubsequence("(stopped-guest)", "The warning stopped-guest ends");
  }

  @Test
  void finalize_raisesTheLevelWithoutAWarning() {
    Scores scores = play("kea-csv", "0 finalize 600");

    assertThat(text())
        .contains(
            "from level %s to level %s"
                .formatted(BindingStore.LEVEL_MIN, BindingStore.LEVEL_SUPPORTED));
    assertThat(scores.minutes().keySet()).as(text()).isSubsetOf(Score.UNKNOWN);
  }

  @ParameterizedTest
  @ValueSource(strings = {"kea-csv", "kea-ha"})
  void sameDayTwice_hasTheSameStory(String setup) {
    String events =
        "60 spare copy warm; 120 move 1 rebind; 300 node-down 30; 450 failover power-off new-ports reload";
    Scores first = play(setup, events);
    List<String> firstStory = story.lines();

    assertThat(play(setup, events)).isEqualTo(first);
    assertThat(story.lines().subList(firstStory.size(), story.lines().size()))
        .isEqualTo(firstStory);
  }
}
