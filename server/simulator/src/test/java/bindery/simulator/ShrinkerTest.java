package bindery.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.simulator.day.Day;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

final class ShrinkerTest {
  private static final String SETTINGS =
      "setup=kea-csv clients=14 pool=64 lifetime=600 affinity=%s seconds=3600; ";

  @Test
  void shrink_faultNeedsTwoEventsAndOneValue_keepsOnlyThose() {
    Day day =
        Day.parse(
            SETTINGS.formatted(false)
                + "30 reboot 1; 60 release 2; 90 reload B; 120 vanish 3; 150 kill-feeder B 120; 180 redial 4");
    Predicate<Day> hasFault =
        candidate -> candidate.toString().matches(".*release 2.*kill-feeder B.*");

    assertThat(new Shrinker(day, hasFault).shrink())
        .hasToString(SETTINGS.formatted(true) + "60 release 2; 150 kill-feeder B 600");
  }
}
