package bindery.admin.health;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.base.LocalUsers.Port;
import bindery.base.LocalUsers.Refusal;
import bindery.v1.Problem;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when a refused local user is a note, and when a warning. */
final class RefusedUserTrackerTest {
  private long seconds;
  private final RefusedUserTracker tracker =
      new RefusedUserTracker("n1", () -> TimeUnit.SECONDS.toNanos(seconds));

  private void refuse(String user, int count, int intervalSeconds, boolean canCostRoutes) {
    for (int i = 0; i < count; i++) {
      seconds += intervalSeconds;
      tracker.record(
          new Refusal(Port.API, Optional.of(user), user + " may not", "use root"), canCostRoutes);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "one command, 1, 0, true, false",
    "one command with many calls, 50, 0, true, false",
    "an operator who tries again, 3, 40, true, false",
    "an hourly script, 10, 3600, true, false",
    "a script that reads the status, 10, 10, false, false",
    "a feeder, 10, 10, true, true"
  })
  void problems_warnOnlyAboutAProgramThatKeepsTrying(
      String name, int count, int intervalSeconds, boolean canCostRoutes, boolean isWarning) {
    refuse("alice", count, intervalSeconds, canCostRoutes);

    assertThat(tracker.problems()).as(name).hasSize(1);
    Problem problem = tracker.problems().get(0);
    assertThat(problem.getCanCostRoutes()).as(name).isEqualTo(isWarning);
    assertThat(HealthCheck.describe(problem)).contains("node n1", "alice may not. Use root");
  }

  @Test
  void problems_afterTheLastRefusal_becomeANoteAndEnd() {
    refuse("alice", 1, 0, false);
    refuse("alice", 10, 10, true);
    assertThat(tracker.problems()).extracting(Problem::getCanCostRoutes).containsExactly(true);

    seconds += 121;
    assertThat(tracker.problems()).extracting(Problem::getCanCostRoutes).containsExactly(false);
    seconds += 15 * 60;
    assertThat(tracker.problems()).isEmpty();
  }

  @Test
  void problems_unidentifiedClient_onlyIfItKeepsTrying() {
    Refusal closed = new Refusal(Port.API, Optional.empty(), "its socket is closed", "try again");
    for (int i = 0; i < 10; i++) {
      tracker.record(closed, true);
    }
    assertThat(tracker.problems()).isEmpty();

    seconds += 60;
    tracker.record(closed, true);
    assertThat(tracker.problems()).extracting(Problem::getCanCostRoutes).containsExactly(true);
  }

  @Test
  void problems_manyUsers_keepTheWarningFirst() {
    for (int i = 0; i < 200; i++) {
      refuse("user" + i, 1, 0, true);
    }
    refuse("feeder", 10, 10, true);

    assertThat(tracker.problems()).hasSize(3);
    assertThat(tracker.problems().get(0).getCause()).contains("feeder");
  }
}
