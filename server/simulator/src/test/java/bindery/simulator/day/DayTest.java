package bindery.simulator.day;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DayTest {
  private static final List<Day> DAYS = LongStream.rangeClosed(1, 1_000).mapToObj(Day::of).toList();
  private static final List<Day> WITH_HA_DAYS =
      Stream.concat(
              DAYS.stream(), LongStream.range(0, 100).mapToObj(i -> Day.of(Day.FIRST_HA_SEED + i)))
          .toList();
  private static final String SETTINGS =
      "setup=kea-csv clients=14 pool=64 lifetime=600 affinity=true seconds=3600";

  @Test
  void parse_textOfADrawnDay_givesTheSameDay() {
    assertThat(WITH_HA_DAYS)
        .allSatisfy(day -> assertThat(Day.parse(day.toString())).isEqualTo(day));
  }

  @Test
  void of_theTestedSeeds_drawEveryKindInEachOfItsSetups() {
    for (Setup setup : Setup.values()) {
      assertThat(
              WITH_HA_DAYS.stream()
                  .filter(day -> day.setup() == setup)
                  .flatMap(day -> day.events().stream())
                  .map(Event::kind)
                  .distinct())
          .as(setup.label())
          .containsExactlyInAnyOrderElementsOf(
              Stream.of(EventKind.values()).filter(kind -> kind.canHappenIn(setup)).toList());
    }
  }

  @Test
  void of_theRatchetsSeeds_drawLargeDaysAndCalmDays() {
    assertThat(DAYS).filteredOn(day -> day.clientsPerLink() >= 50).hasSizeGreaterThan(400);
    assertThat(DAYS).filteredOn(Day::isCalm).hasSizeGreaterThan(50);
  }

  @Test
  void of_maintenanceDays_haveOneJob_andOutlastItByALifetime() {
    List<Day> withJob =
        DAYS.stream()
            .filter(day -> day.events().stream().anyMatch(event -> event.kind().isJob()))
            .toList();

    assertThat(withJob).hasSizeGreaterThan(80).allMatch(Day::isMaintenance).noneMatch(Day::isCalm);
    for (Day day : withJob) {
      assertThat(day.events())
          .filteredOn(event -> event.kind().isJob())
          .singleElement()
          .matches(job -> job.endTime() + day.lifetime() < day.seconds());
    }
  }

  @Test
  void maintenanceEnd_isALifetimeAfterTheJob() {
    assertThat(Day.parse(SETTINGS + "; 600 reinstall 120").maintenanceEnd()).hasValue(1_320);
    assertThat(Day.parse(SETTINGS + "; 600 reload A").maintenanceEnd()).isEmpty();
  }

  @Test
  void isMaintenance_jobBesideAMishap_isFalse() {
    assertThat(Day.parse(SETTINGS + "; 600 reinstall 120; 900 reload A").isMaintenance()).isFalse();
  }

  @Test
  void of_mostSeeds_lastUntilEveryClientHasRenewedAfterTheLastEvent() {
    assertThat(DAYS)
        .filteredOn(
            day ->
                day.events().stream()
                    .allMatch(event -> event.endTime() + day.lifetime() / 2 < day.seconds()))
        .hasSizeGreaterThan(600);
  }

  @Test
  void isCalm_pairWithOneFeederOrAMovedFile_isFalse() {
    assertThat(Day.parse(SETTINGS + "; 600 reload A").isCalm()).isTrue();
    assertThat(Day.parse(SETTINGS + "; 600 renumber 1").isCalm()).isTrue();
    assertThat(Day.parse(SETTINGS + "; 600 move-file A 120").isCalm()).isFalse();
    assertThat(Day.parse(SETTINGS.replace("kea-csv", "kea-csv-pair")).isCalm()).isFalse();
  }

  @Test
  void describe_everyDrawnEvent_isASentenceWithAllItsWords() {
    assertThat(WITH_HA_DAYS.stream().flatMap(day -> day.events().stream()).map(Event::describe))
        .allSatisfy(sentence -> assertThat(sentence).doesNotContain("null", "%", "="));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '#',
      value = {
        "600 explode A # unknown event \"explode\" (expected one of arrive,",
        "600 reload C # (expected TIME reload A|B)",
        "600 kill-feeder A # (expected TIME kill-feeder A|B 600|30|120|99999)",
        "601 reload A # expected a multiple of 30 seconds",
        "7200 reload A # expected a time within the day",
        "600 lose-updates A 120 # expected one that can happen with the setup kea-csv"
      })
  void parse_invalidEvent_saysWhatWasExpected(String event, String message) {
    assertThatThrownBy(() -> Day.parse(SETTINGS + "; " + event))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(message);
  }
}
