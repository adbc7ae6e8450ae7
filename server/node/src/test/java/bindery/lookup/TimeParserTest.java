package bindery.lookup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the time formats of history requests. */
final class TimeParserTest {
  private static final long EXPECTED = Instant.parse("2026-03-17T14:00:00Z").getEpochSecond();

  @ParameterizedTest
  @ValueSource(
      strings = {
        "2026-03-17T14:00Z",
        "2026-03-17t14:00:00z",
        "2026-03-17T14:00:00.999Z",
        " 2026-03-17 14:00 utc ",
        "2026-03-17 15:00:00 +0100",
        "2026-03-17T09:00-05:00",
        "2026-03-17 15:00 UTC+1",
        "2026-03-17 15:00 Europe/Berlin",
        "Tue, 17 Mar 2026 15:00:00 +0100",
        "Date: Tue, 17 Mar 2026 07:00:00 -0700 (PDT)",
        "17 mar 2026 14:00 GMT",
        "[17/Mar/2026:09:00:00 -0500]",
        "2026/03/17 14:00:00 UTC",
        "Tue Mar 17 14:00:00.123456 2026 UTC",
        "@1773756000"
      })
  void parse_timeWithZone_isExact(String text) {
    assertThat(TimeParser.parse(text, 0)).isEqualTo(EXPECTED);
  }

  @ParameterizedTest
  @CsvSource({"5m ago, 300", "2 hours ago, 7200", "1h30m ago, 5400", "1 day 10 secs ago, 86410"})
  void parse_relativeTime_countsFromNow(String text, long seconds) {
    assertThat(TimeParser.parse(text, EXPECTED)).isEqualTo(EXPECTED - seconds);
  }

  @Test
  void parse_now_isTheGivenTime() {
    assertThat(TimeParser.parse("now", 17)).isEqualTo(17);
  }

  @ParameterizedTest
  @CsvSource({
    "2026-03-17T14:00, has no zone",
    "2026-03-17 14:00:00, has no zone",
    "2026-03-17 14:00:00.123, has no zone",
    "17/Mar/2026:14:00:00, 17/Mar/2026:14:00:00 +01:00",
    "17 Mar 2026 14:00 CST, ambiguous zone",
    "17 Mai 2026 14:00 UTC, does not exist",
    "5 months ago, is not a date",
    "5M ago, is not a date",
    "2026-03-17, is not a date with a time",
    "last tuesday, is not a date with a time",
    "2026-03-17 14:00 CET, ambiguous zone",
    "2026-03-17 14:00 Europe/Atlantis, unknown or ambiguous zone",
    "2026-03-17 14:00 +25:00, unknown or ambiguous zone",
    "2026-02-30 14:00Z, does not exist",
    "2026-03-29 02:30 Europe/Berlin, does not exist because the clocks changed",
    "2026-10-25 02:30 Europe/Berlin, occurs twice"
  })
  void parse_unclearTime_isRefused(String text, String message) {
    assertThatExceptionOfType(LookupException.class)
        .isThrownBy(() -> TimeParser.parse(text, 0))
        .withMessageContainingAll(text, message);
  }
}
