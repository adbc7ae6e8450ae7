package bindery.deploy.outage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the generator of bad days, and that the drill accepts only the documented excuses. */
final class BadDayTest {
  @Test
  void generate_withManySeeds_usesEveryEventInRepeatableDays() {
    List<BadDay> days = LongStream.range(0, 500).mapToObj(BadDay::generate).toList();

    assertThat(days).flatMap(BadDay::events).contains(BadDayEvent.values());
    assertThat(days.stream().map(BadDay::features).distinct())
        .as("combinations of features")
        .hasSize(1 << BadDay.Feature.values().length);
    for (BadDay day : days) {
      assertThat(day.events()).hasSizeBetween(2, 3).doesNotHaveDuplicates();
      assertThat(BadDay.named(String.valueOf(day.seed()))).isEqualTo(day);
    }
  }

  @Test
  void generate_withAny20ConsecutiveSeeds_hasSeveralSpareHostsImportsAndMixedLifetimes() {
    for (long first = 0; first < 100; first++) {
      List<BadDay> days = LongStream.range(first, first + 20).mapToObj(BadDay::generate).toList();

      for (BadDayEvent event :
          List.of(
              BadDayEvent.FEEDER_OUTLIVES_KEA,
              BadDayEvent.MOVE_AFTER_LONG_OVERLAP,
              BadDayEvent.COPY_WAITS_DURING_REBOOT,
              BadDayEvent.LOAD_TEST_ON_COPY,
              BadDayEvent.SPARE_WITH_OLDER_FILE,
              BadDayEvent.MOVE_BY_ROUTERS,
              BadDayEvent.IMPORT)) {
        assertThat(days)
            .filteredOn(day -> day.events().contains(event))
            .as("days with %s", event)
            .hasSizeGreaterThanOrEqualTo(3);
      }
      assertThat(days)
          .filteredOn(day -> day.has(BadDay.Feature.MIXED_LIFETIMES))
          .filteredOn(day -> day.events().contains(BadDayEvent.LONG_FEEDER_OUTAGE))
          .hasSizeGreaterThanOrEqualTo(3);
    }
  }

  @Test
  void generate_with60Seeds_hasEachConflictWithEachFeederAndClock() {
    List<BadDay> days = LongStream.range(0, 60).mapToObj(BadDay::generate).toList();

    for (BadDayEvent event :
        Stream.of(BadDayEvent.values()).filter(BadDayEvent::hasConflictingGrants).toList()) {
      assertThat(days)
          .filteredOn(day -> day.events().contains(event))
          .extracting(BadDay::setup, BadDay::secondClockError)
          .hasSize(9)
          .doesNotHaveDuplicates();
    }
  }

  @Test
  void excuses_equalTheTableInTheGuarantees() throws IOException {
    Stream<String> documented =
        Files.readAllLines(Path.of("..", "docs", "reference", "guarantees.md")).stream()
            .dropWhile(line -> !line.startsWith("| exception |"))
            .takeWhile(line -> line.startsWith("|"))
            .skip(2)
            .map(row -> row.substring(1, row.indexOf('|', 1)).strip().toLowerCase(Locale.ROOT));

    assertThat(documented)
        .containsExactlyElementsOf(
            Stream.of(RouteExcuse.values()).map(RouteExcuse::toString).toList());
  }
}
