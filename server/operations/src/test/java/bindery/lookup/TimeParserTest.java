package bindery.lookup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import bindery.lookup.TimeParser.Span;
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
        "Tue Mar 17 14:00:00 UTC 2026",
        "Tue Mar 17 15:00:00 CET 2026",
        "Tue Mar 17 11:00:00 -03 2026",
        "Tue Mar 17 02:00:00 PM UTC 2026",
        "Wed Mar 18 12:00:00 AM AEST 2026",
        "Tue 17 Mar 14:00:00 GMT 2026",
        "Tue 17 Mar 2026 02:00:00 PM UTC",
        "2026-03-17 10:00 America/New_York",
        "2026-03-17 06:00 -08:00",
        "2026-03-17 06:00:00-08:00",
        "@1773756000"
      })
  void parse_timeWithZone_isExact(String text) {
    assertThat(TimeParser.parse(text, 0).first()).isEqualTo(EXPECTED);

    String afterAddress =
        ValueWithTime.find("3fff::5 " + text, value -> false).orElseThrow().time();
    assertThat(TimeParser.parse(afterAddress, 0)).isEqualTo(TimeParser.parse(text, 0));
  }

  @ParameterizedTest
  @CsvSource({"5m ago, 300", "2 hours ago, 7200", "1h30m ago, 5400", "1 day 10 secs ago, 86410"})
  void parse_relativeTime_countsFromNow(String text, long seconds) {
    assertThat(TimeParser.parse(text, EXPECTED)).isEqualTo(Span.ofSecond(EXPECTED - seconds));
  }

  @ParameterizedTest
  @CsvSource({
    "2026-03-17 14:00:00 UTC, 0",
    "2026-03-17 14:00 UTC, 59",
    "2026-03-17 14:00-15:00 UTC, 3659",
    "2026-03-17T14:00:00-14:00:30Z, 30",
    "2026-03-17 9:00 - 10:00 -05:00, 3659",
    "17 Mar 2026 15:00 to 15:01 Europe/Berlin, 119"
  })
  void parse_minuteOrRange_coversAllItsSeconds(String text, long last) {
    assertThat(TimeParser.parse(text, 0)).isEqualTo(new Span(EXPECTED, EXPECTED + last));
  }

  @Test
  void parse_now_isTheGivenTime() {
    assertThat(TimeParser.parse("now", 17)).isEqualTo(Span.ofSecond(17));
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
    "2026-12-29 14:00-15:00, 14:00-15:00 UTC",
    "2026-12-29 04:00-05:00, 04:00 -05:00",
    "2026-12-29T04:00-05:00, could be a range",
    "2026-12-29 23:00-01:00, could be a range",
    "2026-12-29 14:00:00-15:00, could be a range",
    "2026-12-29 14:00 - 15:00, could be a range",
    "2026-12-29 14:00 -15:00, no zone has",
    "2026-12-29 04:00 -05:00 UTC, both an offset and a zone",
    "2026-12-29 23:00-01:00 UTC, ends before it starts",
    "2026-12-29 14:00 AM UTC, does not exist",
    "Tue Mar 17 14:00:00 CST 2026, ambiguous zone",
    "Tue Mar  3 14:00:00 2026, has no zone",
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
