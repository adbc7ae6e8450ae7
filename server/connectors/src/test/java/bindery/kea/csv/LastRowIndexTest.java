package bindery.kea.csv;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that the index never takes a superseded row for the last one, even when it is full. */
final class LastRowIndexTest {
  @ParameterizedTest
  @CsvSource({"2048, 1000", "256, 192"})
  void isLast_twoRowsForEachAddress_isTrueOnlyForTheSecond(int slots, int known) {
    LastRowIndex index = new LastRowIndex(slots);
    IntStream.rangeClosed(1, 2_000).forEach(row -> index.add("::" + row % 1_000, row));

    assertThat(IntStream.rangeClosed(1, 2_000).filter(row -> index.isLast("::" + row % 1_000, row)))
        .hasSize(known)
        .allMatch(row -> row > 1_000);
    assertThat(index.hasOverflowed()).isEqualTo(known < 1_000);
  }
}
