package bindery.console;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.store.scan.BindingCensus;
import bindery.store.scan.BindingSelector;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests for which queries the size of an answer is estimated. */
final class AnswerSizeEstimatorTest {
  private static final Duid RELAY = Duid.parse("0003000102005e1000aa");

  private static BindingCensus census(boolean isPartial) {
    return new BindingCensus(
        9, 60, 60, 0, 60, isPartial, Map.of(0, 10L, 1, 20L, 2, 30L), Map.of(RELAY, 25L), Map.of());
  }

  @Test
  void estimate_byLinkOrRelay_usesTheCensus() {
    assertThat(
            AnswerSizeEstimator.estimate(
                new BindingSelector.ByLink(List.of(1, 2, 7)), census(false)))
        .hasValue(50);
    assertThat(
            AnswerSizeEstimator.estimate(
                new BindingSelector.ByRelay(RELAY, List.of()), census(false)))
        .hasValue(25);
    assertThat(
            AnswerSizeEstimator.estimate(
                new BindingSelector.ByRelay(Duid.parse("0003000102005e1000bb"), List.of()),
                census(false)))
        .hasValue(0);
  }

  @Test
  void estimate_notCoveredByTheCensus_isEmpty() {
    assertThat(
            AnswerSizeEstimator.estimate(
                new BindingSelector.ByRelay(RELAY, List.of(1)), census(false)))
        .isEmpty();
    assertThat(
            AnswerSizeEstimator.estimate(
                new BindingSelector.ByClient(RELAY, List.of()), census(false)))
        .isEmpty();
    assertThat(
            AnswerSizeEstimator.estimate(
                new BindingSelector.ByAddress(Ipv6Address.parse("2001:db8::1"), List.of()),
                census(false)))
        .isEmpty();
    assertThat(AnswerSizeEstimator.estimate(new BindingSelector.ByLink(List.of(1)), census(true)))
        .isEmpty();
  }
}
