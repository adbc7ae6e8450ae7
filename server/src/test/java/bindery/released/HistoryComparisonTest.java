package bindery.released;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.v1.LeaseHistoryResponse;
import com.google.protobuf.TextFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that the comparison with the reference finds each kind of wrong history. */
final class HistoryComparisonTest {
  private static final String REFERENCE =
      """
      periods { holder { client: "a" } since: 10 until: 50 }
      unknown { from: 10 until: 19 }
      vacant { from: 51 until: 90 }
      """;

  private static LeaseHistoryResponse history(String text) throws TextFormat.ParseException {
    return TextFormat.parse("address: '::1' from: 10 to: 90 " + text, LeaseHistoryResponse.class);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          periods { holder { client: "a" } since: 10 until: 50 } unknown { from: 10 until: 18 } | 19
          periods { holder { client: "b" } since: 10 until: 50 } unknown { from: 10 until: 19 } | 20
          periods { holder { client: "a" } since: 10 until: 49 } unknown { from: 10 until: 19 } | 50
          periods { holder { client: "a" } since: 10 } unknown { from: 10 until: 19 }           | 51
          unknown { from: 10 until: 29 }                                                        | 30
          """)
  void findContradiction_otherCertainAnswer_namesItsFirstSecond(String actual, long second)
      throws Exception {
    assertThat(HistoryComparison.findContradiction(history(actual), history(REFERENCE)))
        .hasValueSatisfying(found -> assertThat(found).startsWith("::1 at " + second + ":"));
  }

  @Test
  void findContradiction_equalOrMoreDoubt_findsNone() throws Exception {
    LeaseHistoryResponse reference = history(REFERENCE);
    LeaseHistoryResponse doubtful =
        history(
            "periods { holder { client: 'b' } since: 10 until: 55 } unknown { from: 10 until: 60 }");

    assertThat(HistoryComparison.findContradiction(reference, reference)).isEmpty();
    assertThat(HistoryComparison.findContradiction(doubtful, reference)).isEmpty();
  }

  @Test
  void withIntervalsUntil_keepsThePeriodsAndCutsTheIntervals() throws Exception {
    assertThat(HistoryComparison.withIntervalsUntil(history(REFERENCE), 15))
        .isEqualTo(
            history(
                "periods { holder { client: 'a' } since: 10 until: 50 } unknown { from: 10 until: 15 }"));
  }
}
