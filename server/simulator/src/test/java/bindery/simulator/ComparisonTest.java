package bindery.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ComparisonTest {
  private static Comparison compare(String before, String after) {
    return new Comparison(
        List.of(DayResult.parse("7\tkea-csv\tasked=100" + before)),
        List.of(DayResult.parse("7\tkea-csv\tasked=100" + after)));
  }

  @ParameterizedTest
  @CsvSource({
    "lost-warned, missing or wrong routes",
    "double, missing or wrong routes",
    "wrong-unfed, wrong history",
    "refused, refused queries",
    "needless-warning, warnings while no route is missing"
  })
  void findRegressions_halfAMinuteMore_namesTheSeedAndTheCommand(String score, String measure) {
    assertThat(compare(" " + score + "=1.0", " " + score + "=1.5").findRegressions())
        .containsExactly(
            "seed 7 has 1.5 minutes of "
                + measure
                + " (expected at most 1.0); run deploy/simulate tell 7");
  }

  @Test
  void findRegressions_sameRoutesMissing_acceptsANewWarningButNotALostOne() {
    assertThat(compare(" lost-silent=9.0!", " lost-warned=9.0!").findRegressions()).isEmpty();
    assertThat(compare(" lost-warned=9.0!", " lost-silent=9.0!").findRegressions())
        .singleElement()
        .asString()
        .contains("without a warning");
  }

  @ParameterizedTest
  @ValueSource(strings = {" noise=0.5", " crash=3.0!"})
  void findRegressions_recordedCalmWarningOrCrash_stillFails(String scores) {
    assertThat(compare(scores, scores).findRegressions()).hasSize(1);
  }

  @Test
  void moreSurplusAndUnknownHistory_isOnlyReported() {
    Comparison comparison = compare("", " surplus=2.0 unknown=30.0!");

    assertThat(comparison.findRegressions()).isEmpty();
    assertThat(comparison.hasWorseDay()).isTrue();
    assertThat(comparison.describe())
        .contains(
            "surplus routes: 0 to 2 minutes; 0 better, 1 worse 7:+2.0",
            "unknown history: 0 to 30 minutes; 0 better, 1 worse 7:+30.0");
  }

  @Test
  void findOtherDays_otherLeasesWereAsked_namesTheSeed() {
    assertThat(compare("", " surplus=2.0").findOtherDays()).isEmpty();
    assertThat(compare("", "0").findOtherDays()).containsExactly("7");
  }

  @Test
  void summarize_countsDaysFromTwoLeaseMinutes() {
    List<DayResult> days =
        Stream.of(
                " lost-silent=1.0 unfed-silent=1.0",
                " lost-silent=1.5 lost-warned=9.0",
                " wrong-holder=1.0 wrong-nobody=1.0",
                " wrong-unfed=9.0")
            .map(scores -> DayResult.parse("1\tkea-ha\tasked=1" + scores))
            .toList();

    assertThat(DayResult.summarize(days)).isEqualTo("4 days, 1 silent, 1 wrong");
  }
}
